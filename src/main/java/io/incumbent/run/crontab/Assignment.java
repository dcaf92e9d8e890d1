package io.incumbent.run.crontab;

import java.util.Optional;
import java.util.regex.Pattern;

/** A line that sets a variable. Cron expands nothing in the value, and a {@code #} is part of it. */
record Assignment(String name, String value) {

    private static final Pattern LINE =
            Pattern.compile("(?s)(\"[^\"=]++\"|'[^'=]++'|[^\\s=\"'][^\\s=]*+)\\s*+=\\s*+(.*)");

    private static final Pattern QUOTED = Pattern.compile("(\"[^\"]*+\"|'[^']*+')\\s*+");

    /** Returns empty if the line, which has no leading spaces, is not an assignment. */
    static Optional<Assignment> parse(String line) throws LineException {
        var match = LINE.matcher(line);
        if (!match.matches()) {
            return Optional.empty();
        }
        var name = match.group(1);
        return Optional.of(new Assignment(startsWithQuote(name) ? unquote(name) : name, valueOf(match.group(2))));
    }

    private static String valueOf(String text) throws LineException {
        if (!startsWithQuote(text)) {
            return text.trim();
        }
        var quoted = QUOTED.matcher(text);
        if (!quoted.matches()) {
            throw new LineException("the value starts with a quote, so the line must end with the next such quote."
                    + " Close the quote, and move any comment to its own line.");
        }
        return unquote(quoted.group(1));
    }

    private static boolean startsWithQuote(String text) {
        return text.startsWith("\"") || text.startsWith("'");
    }

    private static String unquote(String text) {
        return text.substring(1, text.length() - 1);
    }
}
