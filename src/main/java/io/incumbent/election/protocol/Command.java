package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import java.time.Duration;
import java.util.Optional;

/** An action that the election requests. {@code CommandExecutor} runs it and reports an {@link Event}. */
public sealed interface Command {

    /**
     * Acquires the lease if it is free, or extends it if this bid holds it, and stores the term alongside it.
     *
     * @param record the leader record to store, or empty while the candidate has no term
     */
    record AcquireLease(Bid bid, Optional<LeaderRecord> record, Duration timeout) implements Command {}

    /**
     * Queries the lease without acquiring it. Ineligible instances send this instead of {@link AcquireLease}, and
     * receive the same type of response.
     */
    record ProbeLease(Bid bid, Duration timeout) implements Command {}

    /** Reads the lease holder. It never extends the lease, so a lost response is harmless. */
    record ReadLease(Bid bid, Duration timeout) implements Command {}

    /** Claims a new term in PostgreSQL that is greater than {@code highestTerm}. */
    record ClaimTerm(Bid bid, Term highestTerm, Continuity continuity, Duration timeout) implements Command {}

    /** Reads the term holder from PostgreSQL. It never extends the term, so a lost response is harmless. */
    record ReadTerm(Bid bid, Duration timeout) implements Command {}

    /**
     * Extends the term in PostgreSQL.
     *
     * @param sinceExtension how long ago the term was last extended, by PostgreSQL or by consent. If empty, the stored
     *     expiry shows whether there was a gap in the leadership.
     */
    record RenewTerm(Bid bid, Term term, Optional<Duration> sinceExtension, Continuity continuity, Duration timeout)
            implements Command {}

    /**
     * Attaches a request to the lease and notifies the group. Then reads the replies of the standbys, and whether the
     * Redis replicas have acknowledged the request.
     */
    record RequestConsent(ConsentRequest request, Duration timeout) implements Command {}

    /** Reads the term holder on a new connection to the PostgreSQL primary. */
    record Verify(Bid bid, Duration timeout) implements Command {}

    /** Waits for fenced work in progress to finish. */
    record Drain(Bid bid, Duration timeout) implements Command {}

    /**
     * Releases the term that this bid holds in PostgreSQL, if any, and closes its history entry.
     *
     * @param successor the instance for which the next term is reserved during {@link Timing#reservation()}
     */
    record ReleaseTerm(Bid bid, EndReason reason, Optional<String> successor, Duration timeout) implements Command {}

    /**
     * Deletes the lease in Redis if this bid holds it, and publishes a release notification.
     *
     * @param successor the instance for which the lease is reserved during {@link Timing#reservation()}
     */
    record ReleaseLease(Bid bid, Optional<String> successor, Duration timeout) implements Command {}
}
