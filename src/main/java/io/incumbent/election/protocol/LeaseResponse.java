package io.incumbent.election.protocol;

import io.incumbent.election.Term;
import java.time.Duration;
import java.util.Optional;

/** The response from Redis to {@link Command.AcquireLease}. */
public sealed interface LeaseResponse {

    /**
     * The bid holds the lease for one TTL, starting at some point after the request was sent.
     *
     * @param highestTerm the highest term known to Redis, including the one in the request
     * @param witness identifies this Redis primary and its data. Two grants have the same witness only if Redis has
     *     seen every leader in between; see {@link Continuity}. The witness is empty if Redis cannot guarantee that.
     */
    record Granted(Term highestTerm, Optional<String> witness) implements LeaseResponse {

        public Granted(Term highestTerm) {
            this(highestTerm, Optional.empty());
        }
    }

    /**
     * Another bid holds the lease, or Redis has stored a higher term.
     *
     * @param holder the lease holder, which is the requesting bid itself if the higher term was the only reason
     * @param highestTerm the highest term known to Redis
     * @param remaining the time until the lease expires unless it is renewed
     * @param rawValue the raw value of the lease, which changes with every grant
     */
    record Rejected(LeaseHolder holder, Term highestTerm, Duration remaining, String rawValue)
            implements LeaseResponse {}

    /**
     * The lease is free but reserved for another instance for the remaining time. {@link Command.ProbeLease} gets this
     * response whenever the lease is free, even without a reservation. Renewals never get it, because reservations do
     * not apply to an instance that holds a term.
     */
    record Reserved(Duration remaining) implements LeaseResponse {}

    /** There was no usable response. The request may still have taken effect. */
    record Failed() implements LeaseResponse {}
}
