package io.incumbent.platform.time;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the occurrences of a cron expression in a time zone. It is written by hand instead of using a cron library,
 * because it is small and has to follow cronie's rules for daylight saving time exactly.
 *
 * @param requiresBothDayFields whether a date must match both the day of month and the day of week, rather than either
 *     one. This is the case if one of the two fields starts with {@code *}.
 * @param hasWildcardTime whether the minute or hour field starts with {@code *}. Such an expression fires whenever the
 *     local time matches. Any other expression fires only once if a clock change repeats its time, and immediately
 *     after the change if its time is skipped.
 */
public record CronTimes(
        BitSet minutes,
        BitSet hours,
        BitSet daysOfMonth,
        BitSet months,
        BitSet daysOfWeek,
        boolean requiresBothDayFields,
        boolean hasWildcardTime,
        ZoneId zone) {

    private static final Map<String, String> MACROS = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");

    /** The Gregorian calendar, including the days of the week, repeats after this many years. */
    private static final long GREGORIAN_CYCLE_YEARS = 400;

    private static final int MINUTES_PER_DAY = 24 * 60;
    private static final int FORWARD = 1;
    private static final int BACKWARD = -1;

    /** Returns the shortcuts, such as {@code @daily}, in alphabetical order. */
    public static SortedSet<String> shortcuts() {
        return new TreeSet<>(MACROS.keySet());
    }

    /** @throws IllegalArgumentException if the expression is invalid or never matches */
    public static CronTimes parse(String expression, ZoneId zone) {
        return parse(expression, zone, /* allowsLongSteps= */ false);
    }

    /** Like {@link #parse}, but a step may exceed its field, as cron allows. It then selects only the first value. */
    public static CronTimes parseCrontab(String expression, ZoneId zone) {
        return parse(expression, zone, /* allowsLongSteps= */ true);
    }

    private static CronTimes parse(String expression, ZoneId zone, boolean allowsLongSteps) {
        var text = expression.strip();
        var fields = MACROS.getOrDefault(text, text).split("\\s+", -1);
        if (fields.length != 5) {
            throw new IllegalArgumentException("expected five fields or one of " + String.join(", ", shortcuts()));
        }

        var minute = fields[0];
        var hour = fields[1];
        var dayOfMonth = fields[2].replace('?', '*');
        var month = fields[3];
        var dayOfWeek = fields[4].replace('?', '*');
        var times = new CronTimes(
                CronField.MINUTE.parse(minute, allowsLongSteps),
                CronField.HOUR.parse(hour, allowsLongSteps),
                CronField.DAY_OF_MONTH.parse(dayOfMonth, allowsLongSteps),
                CronField.MONTH.parse(month, allowsLongSteps),
                CronField.DAY_OF_WEEK.parse(dayOfWeek, allowsLongSteps),
                dayOfMonth.startsWith("*") || dayOfWeek.startsWith("*"),
                minute.startsWith("*") || hour.startsWith("*"),
                zone);
        if (times.next(Instant.EPOCH).isEmpty()) {
            throw new IllegalArgumentException("the expression does not match any date");
        }
        return times;
    }

    /** Returns the first occurrence after the given time, or empty if there is none. */
    public Optional<Instant> next(Instant after) {
        return occurrences(after, FORWARD, Comparator.naturalOrder())
                .filter(time -> time.isAfter(after))
                .findFirst();
    }

    /** Returns the occurrences up to and including the given time, most recent first. */
    public Stream<Instant> occurrencesUpTo(Instant last) {
        return occurrences(last, BACKWARD, Comparator.reverseOrder()).filter(time -> !time.isAfter(last));
    }

    private Stream<Instant> occurrences(Instant from, int direction, Comparator<Instant> order) {
        var day = LocalDate.ofInstant(from, zone);
        return day.datesUntil(day.plusYears(direction * GREGORIAN_CYCLE_YEARS), Period.ofDays(direction))
                .filter(this::matches)
                .flatMap(date -> hasClockChange(date)
                        ? occurrencesOn(date).sorted(order)
                        : occurrencesOnRegularDay(date, from, direction))
                .distinct();
    }

    private boolean matches(LocalDate day) {
        int weekday = day.getDayOfWeek().getValue();
        boolean dayOfMonthMatches = daysOfMonth.get(day.getDayOfMonth());
        // Sunday can be written as either 7 or 0.
        boolean dayOfWeekMatches = daysOfWeek.get(weekday) || daysOfWeek.get(weekday % 7);
        boolean dayMatches =
                requiresBothDayFields ? dayOfMonthMatches && dayOfWeekMatches : dayOfMonthMatches || dayOfWeekMatches;
        return months.get(day.getMonthValue()) && dayMatches;
    }

    /** Also returns true for the neighbors of such a day, because a change can skip or repeat midnight. */
    private boolean hasClockChange(LocalDate day) {
        var start = day.atStartOfDay(ZoneOffset.UTC).toInstant();
        var change = zone.getRules().nextTransition(start.minus(Duration.ofDays(2)));
        return change != null && change.getInstant().isBefore(start.plus(Duration.ofDays(3)));
    }

    /** Produces the times lazily and in order, so that finding the next one does not compute the whole day. */
    private Stream<Instant> occurrencesOnRegularDay(LocalDate day, Instant from, int direction) {
        var midnight = day.atStartOfDay(zone).toInstant();
        int first = Math.clamp(Duration.between(midnight, from).toMinutes(), 0, MINUTES_PER_DAY - 1);
        return IntStream.iterate(first, minute -> minute >= 0 && minute < MINUTES_PER_DAY, minute -> minute + direction)
                .filter(minute -> hours.get(minute / 60) && minutes.get(minute % 60))
                .mapToObj(minute -> midnight.plusSeconds(60L * minute));
    }

    private Stream<Instant> occurrencesOn(LocalDate day) {
        return hours.stream()
                .boxed()
                .flatMap(hour -> minutes.stream().mapToObj(minute -> day.atTime(hour, minute)))
                .flatMap(this::toInstants);
    }

    /** Resolves a local time to instants. Because of clock changes, it can occur once, twice or not at all. */
    private Stream<Instant> toInstants(LocalDateTime time) {
        var rules = zone.getRules();
        var offsets = rules.getValidOffsets(time);
        if (offsets.isEmpty() && !hasWildcardTime) {
            return Stream.of(rules.getTransition(time).getInstant());
        }
        return offsets.stream().limit(hasWildcardTime ? 2 : 1).map(time::toInstant);
    }
}
