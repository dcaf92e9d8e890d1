package io.incumbent.platform.logging;

import java.time.Duration;

/** Formats durations for human-readable messages. Log fields and JSON fields use plain numbers instead. */
public final class DurationText {

    private static final Duration FRACTION_THRESHOLD = Duration.ofSeconds(10);

    private DurationText() {}

    /**
     * Formats a non-negative duration with at most two units, rounding down. Examples are {@code 180 ms},
     * {@code 2.5 s}, {@code 41 s}, {@code 6 min 41 s}, {@code 3 h} and {@code 2 d 4 h}.
     */
    public static String of(Duration duration) {
        if (duration.toDays() > 0) {
            return of(duration.toDays(), "d", duration.toHoursPart(), "h");
        }
        if (duration.toHours() > 0) {
            return of(duration.toHours(), "h", duration.toMinutesPart(), "min");
        }
        if (duration.toMinutes() > 0) {
            return of(duration.toMinutes(), "min", duration.toSecondsPart(), "s");
        }
        if (duration.toSeconds() == 0) {
            return duration.toMillis() + " ms";
        }
        int tenths = duration.toMillisPart() / 100;
        boolean showsTenths = tenths > 0 && duration.compareTo(FRACTION_THRESHOLD) < 0;
        return duration.toSeconds() + (showsTenths ? "." + tenths : "") + " s";
    }

    /**
     * Rounds a duration below one minute up to a tenth of a second, so that a failover time such as 10.5 s is not
     * understated. A longer duration is rounded down, as in {@link #of(Duration)}.
     */
    public static String roundedUp(Duration duration) {
        long tenths = Math.ceilDiv(duration.toMillis(), 100);
        return duration.toMinutes() > 0 ? of(duration) : tenths / 10 + "." + tenths % 10 + " s";
    }

    private static String of(long count, String unit, int remainder, String remainderUnit) {
        return count + " " + unit + (remainder > 0 ? " " + remainder + " " + remainderUnit : "");
    }
}
