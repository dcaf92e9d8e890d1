package io.incumbent.platform.time;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * Parses one field of a cron expression.
 *
 * @param name the name of the field, for error messages
 * @param names the names of the values, starting at {@code min}. The days of the week begin and end with SUN, so that
 *     both SUN-THU and FRI-SUN are valid ranges.
 */
public record CronField(String name, int min, int max, List<String> names) {

    private static final List<String> MONTHS =
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");

    private static final List<String> DAYS = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT", "SUN");

    public static final CronField MINUTE = new CronField("minute", 0, 59, List.of());
    public static final CronField HOUR = new CronField("hour", 0, 23, List.of());
    public static final CronField DAY_OF_MONTH = new CronField("day of month", 1, 31, List.of());
    public static final CronField MONTH = new CronField("month", 1, 12, MONTHS);
    public static final CronField DAY_OF_WEEK = new CronField("day of week", 0, 7, DAYS);

    private static final int INVALID = -1;
    private static final int MAX_STEP = 9999;

    /**
     * Parses a comma-separated list of values, ranges and steps, and returns the matching values.
     *
     * @throws IllegalArgumentException if the text is invalid. The message lists the allowed values.
     */
    public BitSet parse(String text, boolean allowsLongSteps) {
        var values = new BitSet();
        for (var part : text.split(",", -1)) {
            var rangeAndStep = part.split("/", 2);
            var range = rangeAndStep[0].equals("*") ? min + "-" + max : rangeAndStep[0];
            var bounds = range.split("-", 2);
            boolean hasStep = rangeAndStep.length > 1;

            int first = parseValue(bounds[0], min);
            int impliedLast = hasStep ? max : first; // "5/10" stands for "5-max/10".
            int last = bounds.length > 1 ? parseValue(bounds[1], first) : impliedLast;
            int step = hasStep ? parseStep(rangeAndStep[1], allowsLongSteps ? MAX_STEP : max) : 1;

            for (int value = first; value <= last; value += step) {
                values.set(value);
            }
        }
        return values;
    }

    private static int parseStep(String text, int maxStep) {
        return new CronField("step", 1, maxStep, List.of()).parseValue(text, 1);
    }

    /** Parses a number or a name whose value is from {@code from} to the maximum of the field. */
    private int parseValue(String text, int from) {
        var allowed = names.stream().skip(from - min).toList();
        int nameIndex = allowed.indexOf(text.toUpperCase(Locale.ROOT));
        int number = text.matches("\\d{1,4}") ? Integer.parseInt(text) : INVALID;
        int value = nameIndex >= 0 ? from + nameIndex : number;
        if (value < from || value > max) {
            var namesHint = allowed.isEmpty() ? "" : " or one of " + String.join(", ", allowed);
            throw new IllegalArgumentException(
                    "the %s is '%s', but it must be from %d to %d%s".formatted(name, text, from, max, namesHint));
        }
        return value;
    }
}
