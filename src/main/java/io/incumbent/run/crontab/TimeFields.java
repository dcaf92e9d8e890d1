package io.incumbent.run.crontab;

import io.incumbent.platform.time.CronField;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Validates the time fields of a job, and converts them to an expression that means the same on every host. */
final class TimeFields {

    private static final List<CronField> FIELDS =
            List.of(CronField.MINUTE, CronField.HOUR, CronField.DAY_OF_MONTH, CronField.MONTH, CronField.DAY_OF_WEEK);

    private static final int MAX_LENGTH = 200;
    private static final int DAYS_IN_EVERY_MONTH = 28;
    private static final int DAYS_PER_WEEK = 7;

    private static final Pattern RANDOM_RANGE = Pattern.compile("(\\w*)~(\\w*)");
    private static final Pattern STEP = Pattern.compile("/(\\d+)");
    private static final Pattern RANGE_TO_SUNDAY = Pattern.compile("(?i)(?<!sun|0)-sun");

    private TimeFields() {}

    static String expressionOf(JobLine line, Consumer<String> warnings) throws LineException {
        if (line.schedule().size() == 1) {
            return line.schedule().getFirst();
        }
        var seed = line.digest().hex();
        var expression = new ArrayList<String>();
        for (int i = 0; i < FIELDS.size(); i++) {
            var field = FIELDS.get(i);
            var text = resolve(field, line.schedule().get(i), seed);
            warnAboutStep(field, text, warnings);
            expression.add(text);
        }
        if (RANGE_TO_SUNDAY.matcher(expression.getLast()).find()) {
            warnings.accept("Debian's cron ignores a range that ends with SUN, but here the job runs on those days."
                    + " Write 7 instead of SUN.");
        }
        return String.join(" ", expression);
    }

    private static String resolve(CronField field, String text, String seed) throws LineException {
        if (text.length() > MAX_LENGTH) {
            throw invalid(field);
        }
        boolean isDay = field.equals(CronField.DAY_OF_MONTH) || field.equals(CronField.DAY_OF_WEEK);
        try {
            var parts = new ArrayList<String>();
            for (var part : (isDay ? text.replace('?', '*') : text).split(",", -1)) {
                var range = RANDOM_RANGE.matcher(part);
                var choice = Digest.of(seed, field.name(), String.valueOf(parts.size()));
                parts.add(range.matches() ? choose(field, range.group(1), range.group(2), choice) : part);
            }
            var resolved = String.join(",", parts);
            var _ = field.parse(resolved, /* allowsLongSteps= */ true);
            return resolved;
        } catch (IllegalArgumentException _) {
            throw invalid(field);
        }
    }

    /** Resolves a random range of cronie. Without an upper bound, it chooses a day that every month has. */
    private static String choose(CronField field, String from, String to, Digest choice) {
        var first = from.isEmpty() ? String.valueOf(field.min()) : from;
        var last = to.isEmpty() ? String.valueOf(field.max()) : to;
        var values = field.parse(first + "-" + last, /* allowsLongSteps= */ false);
        if (to.isEmpty() && field.equals(CronField.DAY_OF_MONTH) && values.get(DAYS_IN_EVERY_MONTH)) {
            values.clear(DAYS_IN_EVERY_MONTH + 1, field.max() + 1);
        }
        return String.valueOf(values.nextSetBit(0) + choice.below(values.cardinality()));
    }

    /** A step of exactly the field's length, such as 60 minutes, does what its author expects. */
    private static void warnAboutStep(CronField field, String text, Consumer<String> warnings) {
        int length = field.equals(CronField.DAY_OF_WEEK) ? DAYS_PER_WEEK : field.max() - field.min() + 1;
        if (STEP.matcher(text).results().anyMatch(step -> Integer.parseInt(step.group(1)) > length)) {
            warnings.accept(("the step of the %s exceeds %d, so it selects only the first value, as in cron. For a"
                            + " longer interval, list the times, on several lines if necessary.")
                    .formatted(field.name(), length));
        }
    }

    /** Does not quote the field, which is the start of the command if the line has too few fields. */
    private static LineException invalid(CronField field) {
        var names = field.names().isEmpty()
                ? ""
                : " or names such as " + field.names().get(1);
        return new LineException(
                "the %s is invalid. Specify *, values from %d to %d%s, ascending ranges, steps, or a list of these."
                        .formatted(field.name(), field.min(), field.max(), names));
    }
}
