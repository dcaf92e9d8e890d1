package io.incumbent.election.session;

import io.incumbent.election.StopLimit;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;

/**
 * The progress of a session's stop, from the request or the announcement until the work has ended.
 *
 * @param timeoutAt the end of the stop timeout
 * @param told whether the session has been sent {@link Response.Stop}
 */
record Stop(Deadline timeoutAt, StopLimit limit, boolean told) {

    /** The limit of a stop never becomes more lenient, because the reason for the stricter one still applies. */
    Stop atLeast(StopLimit other) {
        return other.compareTo(limit) > 0 ? new Stop(timeoutAt, other, told) : this;
    }

    Stop asTold() {
        return new Stop(timeoutAt, limit, /* told= */ true);
    }

    /** Returns whether the stop timeout has passed, but the session's deadline is still extended. */
    boolean isOverdue(long now) {
        return limit != StopLimit.ENFORCE && timeoutAt.hasPassed(now);
    }

    /** Returns whether the session's deadline is no longer extended. */
    boolean hasExpired(long now) {
        return limit == StopLimit.ENFORCE && timeoutAt.hasPassed(now);
    }

    /** With an enforced limit, the client interrupts the work without being asked, just before its last deadline. */
    boolean interrupts(Duration period, long now) {
        return limit == StopLimit.INTERRUPT && timeoutAt.hasPassed(now - period.toNanos());
    }
}
