package io.incumbent.election.protocol;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * How many replicas of Redis have the lease. An isolated primary keeps granting the lease, so it excludes the instances
 * that the leader does not know only if every replica that could be promoted has it.
 *
 * @param expected the number of replicas, or empty if it is unknown
 * @param leaseRemaining how long the acknowledged lease still lasted when the request reached Redis
 */
public record Acknowledgment(OptionalInt expected, int received, Duration leaseRemaining) {

    public boolean isComplete() {
        return expected.isPresent() && received >= expected.getAsInt();
    }

    /** Limits a validity period to the acknowledged grant. After a failover of Redis, that may be an earlier one. */
    Deadline limit(Deadline trust, long sentAt, Duration margin) {
        return expected.equals(OptionalInt.of(0))
                ? trust
                : trust.earlier(Deadline.after(leaseRemaining.minus(margin), sentAt));
    }
}
