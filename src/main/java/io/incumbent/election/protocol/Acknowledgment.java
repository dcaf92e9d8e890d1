package io.incumbent.election.protocol;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * How many replicas of Redis have acknowledged the lease. A primary that is partitioned from its replicas keeps
 * granting the lease, while a promoted replica may grant it to an instance that the leader does not know. Holding the
 * lease therefore keeps other instances from acquiring it only if every replica has received the lease.
 *
 * @param expected the number of replicas, or empty if it is unknown
 * @param leaseRemaining the remaining time to live of the acknowledged lease when the request reached Redis
 */
public record Acknowledgment(OptionalInt expected, int received, Duration leaseRemaining) {

    public boolean isComplete() {
        return expected.isPresent() && received >= expected.getAsInt();
    }

    /**
     * Shortens a validity period so that it ends before the acknowledged lease expires. After a failover of Redis,
     * that lease can be older than the grant that started the period. Without replicas, the period is unchanged.
     */
    Deadline limit(Deadline trust, long sentAt, Duration margin) {
        return expected.equals(OptionalInt.of(0))
                ? trust
                : trust.earlier(Deadline.after(leaseRemaining.minus(margin), sentAt));
    }
}
