package io.incumbent.run.lifecycle;

import io.incumbent.platform.time.ScheduledTime;
import java.time.Duration;
import java.time.Instant;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * The earliest and the latest time, on the database's clock, at which an {@code incumbent run} process can have
 * started. The hosts' wall clocks are never used, because they may disagree.
 */
public record InvocationTime(Instant earliest, Instant latest) {

    /**
     * Subtracts the age of the process from a reading of the database's clock. The process may be paused at any point,
     * so it samples its age both before and after the query.
     */
    public static InvocationTime of(Duration ageBefore, Instant databaseTime, Duration ageAfter) {
        return new InvocationTime(databaseTime.minus(ageAfter), databaseTime.minus(ageBefore));
    }

    public Duration uncertainty() {
        return Duration.between(earliest, latest);
    }

    /** Returns whether the two invocations can have started at most {@code window} apart. */
    boolean isWithin(Duration window, InvocationTime other) {
        return !other.latest.isBefore(earliest.minus(window)) && !other.earliest.isAfter(latest.plus(window));
    }

    /** Returns the longest time that can lie between the two invocations. */
    Duration maxDistance(InvocationTime other) {
        return ComparableUtils.max(Duration.between(earliest, other.latest), Duration.between(other.earliest, latest));
    }

    /** Returns whether the invocation certainly belongs to the scheduled time. */
    boolean isCoveredBy(ScheduledTime scheduled) {
        return scheduled.covers(earliest) && scheduled.covers(latest);
    }
}
