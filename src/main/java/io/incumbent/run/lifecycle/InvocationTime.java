package io.incumbent.run.lifecycle;

import java.time.Duration;
import java.time.Instant;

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
}
