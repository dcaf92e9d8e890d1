package io.incumbent.platform.time;

import java.time.Duration;
import java.time.Instant;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * One occurrence of a cron expression, with its neighbors. It covers the period until shortly before the next
 * occurrence, because a host whose clock is ahead starts its jobs early.
 */
public record ScheduledTime(Instant previous, Instant at, Instant next) {

    private static final int LEAD_DIVISOR = 10;
    private static final Duration MIN_LEAD = Duration.ofSeconds(30);
    private static final Duration MAX_LEAD = Duration.ofMinutes(10);

    /** Returns the occurrence that covers the given time. */
    public static ScheduledTime covering(Instant time, Recurrence.Cron cron) {
        var latest = latestUpTo(time, cron);
        var next = cron.next(time);
        return time.isAfter(boundary(latest, next))
                ? new ScheduledTime(latest, next, cron.next(next))
                : new ScheduledTime(latestUpTo(latest.minusNanos(1), cron), latest, next);
    }

    /** Returns when the covered period begins, exclusively. */
    public Instant coversFrom() {
        return boundary(previous, at);
    }

    public boolean covers(Instant time) {
        return time.isAfter(coversFrom()) && !time.isAfter(boundary(at, next));
    }

    /** Returns the time to the nearer neighbor. */
    public Duration shorterGap() {
        return ComparableUtils.min(Duration.between(previous, at), Duration.between(at, next));
    }

    private static Instant latestUpTo(Instant time, Recurrence.Cron cron) {
        return cron.times().occurrencesUpTo(time).findFirst().orElseThrow();
    }

    private static Instant boundary(Instant earlier, Instant later) {
        var lead = Duration.between(earlier, later).dividedBy(LEAD_DIVISOR);
        return later.minus(ComparableUtils.min(ComparableUtils.max(lead, MIN_LEAD), MAX_LEAD));
    }
}
