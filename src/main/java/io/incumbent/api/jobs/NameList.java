package io.incumbent.api.jobs;

import io.incumbent.platform.logging.LogText;
import java.util.ArrayList;
import java.util.List;

/** Lists names in a sentence that stays short, however many there are. */
final class NameList {

    private static final int MAX_LISTED = 3;

    private NameList() {}

    /** Returns a text such as "a", "a and b", or "a, b, c and 2 more". There must be at least one name. */
    static String of(List<String> names) {
        var parts = shortened(names);
        var last = parts.removeLast();
        return parts.isEmpty() ? last : String.join(", ", parts) + " and " + last;
    }

    /** Like {@link #of}, for items that are lists themselves. */
    static String separated(List<String> items) {
        return String.join("; ", shortened(items));
    }

    private static List<String> shortened(List<String> items) {
        var parts = new ArrayList<>(
                items.stream().limit(MAX_LISTED).map(LogText::excerpt).toList());
        if (items.size() > MAX_LISTED) {
            parts.add((items.size() - MAX_LISTED) + " more");
        }
        return parts;
    }

    /** Returns the subject and the verb of a sentence, such as "Job a is" or "Jobs a and b are". */
    static String subject(String noun, List<String> names, String singularVerb, String pluralVerb) {
        return names.size() == 1
                ? "%s %s %s".formatted(noun, of(names), singularVerb)
                : "%ss %s %s".formatted(noun, of(names), pluralVerb);
    }
}
