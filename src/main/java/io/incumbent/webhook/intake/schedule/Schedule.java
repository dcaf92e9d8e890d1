package io.incumbent.webhook.intake.schedule;

import io.incumbent.platform.time.CronTimes;
import io.incumbent.webhook.intake.schedule.SchedulesConfig.Concurrency;
import io.incumbent.webhook.intake.schedule.SchedulesConfig.Missed;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * A configured cron schedule. Callers pass in the current time, so this class never reads a clock.
 *
 * @param expression the cron expression followed by the time zone
 */
record Schedule(String name, String expression, Missed missed, Concurrency concurrency, CronTimes times) {

    /** The maximum number of missed occurrences to fire. Older ones are skipped. */
    static final int MAX_MISSED = 1000;

    /** @throws ConfigurationException if the cron expression or the time zone is invalid */
    static Schedule of(String name, SchedulesConfig.Entry config) {
        var zone = parseZone(name, config.zone());
        try {
            return new Schedule(
                    name,
                    config.cron() + " " + config.zone(),
                    config.missed(),
                    config.concurrency(),
                    CronTimes.parse(config.cron(), zone));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    ("incumbent.schedules.%s.cron is '%s', which is not a valid cron"
                                    + " expression: %s. The fields are minute, hour, day of month,"
                                    + " month and day of week, for example 0 6 * * MON-FRI.")
                            .formatted(name, config.cron(), e.getMessage()),
                    e);
        }
    }

    private static ZoneId parseZone(String name, String text) {
        try {
            return ZoneId.of(text);
        } catch (DateTimeException e) {
            throw new ConfigurationException(
                    "incumbent.schedules.%s.zone is '%s', but it must be a time zone name, for example Europe/Berlin"
                            .formatted(name, text),
                    e);
        }
    }

    /**
     * Returns the occurrences that should be fired now, oldest first.
     *
     * @param firedUntil the last occurrence that was fired, or the time at which the schedule was created or changed
     * @param electedAt the start of the current term
     */
    List<Instant> dueTimes(Instant firedUntil, Instant electedAt, Instant now) {
        return switch (missed) {
            case SKIP -> latestOccurrences(1, ComparableUtils.max(firedUntil, electedAt), now);
            case ONCE -> latestOccurrences(1, firedUntil, now);
            case ALL -> latestOccurrences(MAX_MISSED, firedUntil, now);
        };
    }

    Duration timeUntilNext(Instant now) {
        return Duration.between(now, times.next(now).orElseThrow());
    }

    private List<Instant> latestOccurrences(int limit, Instant after, Instant until) {
        return times.occurrencesUpTo(until)
                .takeWhile(time -> time.isAfter(after))
                .limit(limit)
                .toList()
                .reversed();
    }
}
