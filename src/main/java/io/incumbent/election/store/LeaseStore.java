package io.incumbent.election.store;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * The store that holds the lease. A rejection is a normal return value. If the store does not respond in time, the call
 * throws a {@link RuntimeException} but may still have taken effect.
 */
public interface LeaseStore {

    /**
     * Acquires or renews the lease for one TTL, and stores the term of {@code record} alongside it. If the request is
     * rejected and the existing lease would last longer than its holder's TTL, the lease is capped to that TTL.
     */
    LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record, Duration timeout);

    /**
     * Releases the lease if {@code bid} holds it.
     *
     * @param successor the instance to reserve the lease for briefly, or empty for an open election
     * @return whether the lease was released
     */
    boolean release(Bid bid, Optional<String> successor, Duration timeout);

    /**
     * Publishes a notification to all instances in the group. An instance that does not recognize it treats it as a
     * release and bids immediately.
     */
    void publish(Notification notification, Duration timeout);

    /**
     * Queries the lease without acquiring it. Returns {@link LeaseResponse.Rejected} if the lease is held, or
     * {@link LeaseResponse.Reserved} if it is free. Like {@link #acquire}, this caps a lease that would outlast its
     * holder's TTL.
     */
    LeaseResponse probe(Duration timeout);

    /**
     * Tests whether this instance could acquire and renew a free lease, even if it had to reconnect first, and throws
     * if not. It neither acquires nor changes the lease.
     */
    void checkAccess(Duration timeout);

    /** Returns the lease holder, using {@link #probe}. */
    default Optional<LeaseHolder> holder(Duration timeout) {
        return probe(timeout) instanceof LeaseResponse.Rejected rejection
                ? Optional.of(rejection.holder())
                : Optional.empty();
    }
}
