package io.incumbent.schedule;

import io.incumbent.platform.time.CronTimes;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * A cron expression in a time zone.
 *
 * @param expression five fields or a shortcut, which mean the same on every host
 */
public record CronSchedule(String expression, CronTimes times) {

    /** Parses the result of {@link #text}. Returns empty if only a later release understands it. */
    public static Optional<CronSchedule> ofStored(String text) {
        int separator = text.lastIndexOf(' ');
        var expression = text.substring(0, Math.max(0, separator));
        try {
            var zone = ZoneId.of(text.substring(separator + 1));
            return Optional.of(new CronSchedule(expression, CronTimes.parseCrontab(expression, zone)));
        } catch (IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }

    /** Returns the form that the table {@code schedules} stores. */
    public String text() {
        return expression + " " + times.zone().getId();
    }

    public Instant next(Instant after) {
        return times.next(after).orElseThrow();
    }

    /** Returns the latest scheduled times after {@code after}, up to and including {@code until}, oldest first. */
    List<Instant> latest(int limit, Instant after, Instant until) {
        return times.occurrencesUpTo(until)
                .takeWhile(time -> time.isAfter(after))
                .limit(limit)
                .toList()
                .reversed();
    }
}
