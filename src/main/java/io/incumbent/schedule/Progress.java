package io.incumbent.schedule;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What PostgreSQL has stored about a task.
 *
 * @param schedule the {@link CronSchedule#text} that {@code firedUntil} refers to
 * @param firedUntil every scheduled time up to this one has been handled
 * @param pending the runs that an operator has requested, or that an instance recorded but did not start
 */
record Progress(
        String schedule,
        Instant firedUntil,
        String definition,
        Instant suspendedAt,
        Instant suspendedUntil,
        Optional<String> suspendedReason,
        List<DueRun> pending) {

    record DueRun(Instant dueAt, boolean manual) {}

    boolean isSuspendedAt(Instant time) {
        return !time.isBefore(suspendedAt) && time.isBefore(suspendedUntil);
    }
}
