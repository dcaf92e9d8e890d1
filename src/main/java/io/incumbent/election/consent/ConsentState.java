package io.incumbent.election.consent;

import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * The state of the {@link ConsentMachine}. A request is a leader's request to ride through a PostgreSQL outage.
 *
 * @param highestTerm the highest term that this instance has led or read from Redis. Requests of lower terms are
 *     ignored.
 * @param received the latest request, unless its bid has been released
 * @param reply the latest reply of this instance
 * @param promisedUntil when this instance may bid again, or empty if it may bid now
 */
record ConsentState(
        Term highestTerm,
        Optional<Received> received,
        Optional<ConsentReply> reply,
        Optional<Deadline> promisedUntil,
        CommitStreak commits,
        ReadSchedule reads) {

    /**
     * @param firstReadAt when this instance first read the request with this bid and number
     * @param open whether Redis still had a request at the latest read
     */
    record Received(ConsentRequest request, long firstReadAt, boolean open) {

        /** Returns the time by which any validity period that the leader gained from this request has ended. */
        Deadline expiresAt() {
            return Deadline.after(request.ttl(), firstReadAt);
        }
    }

    static ConsentState initial(long now) {
        return new ConsentState(
                Term.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                CommitStreak.none(now),
                ReadSchedule.initial(now));
    }

    /** Returns the latest request, unless it is too old to matter. */
    Optional<Received> recentRequest(long now) {
        return received.filter(it -> !it.expiresAt().hasPassed(now));
    }

    /** Returns the recent request if Redis still had it at the latest read. */
    Optional<Received> openRequest(long now) {
        return recentRequest(now).filter(Received::open);
    }

    ConsentState withTermSeen(Term term) {
        return term.isGreaterThan(highestTerm)
                ? new ConsentState(term, received, reply, promisedUntil, commits, reads)
                : this;
    }

    /**
     * Lowers the highest term to one that both stores agree on. If the Redis and PostgreSQL primaries fail together, as
     * in a zone outage, both stores can lose the latest terms. Without this method, this instance would ignore the new
     * leader's requests as too old. Nothing changes during a promise, because the release of the lower term could
     * otherwise end a promise that was made for a higher one.
     */
    ConsentState withAgreedTerm(Term term) {
        return promisedUntil.isEmpty() && highestTerm.isGreaterThan(term)
                ? new ConsentState(term, Optional.empty(), reply, promisedUntil, commits, reads)
                : this;
    }

    ConsentState withReceived(Optional<Received> next) {
        return new ConsentState(highestTerm, next, reply, promisedUntil, commits, reads);
    }

    ConsentState withReply(ConsentReply next) {
        return new ConsentState(highestTerm, received, Optional.of(next), promisedUntil, commits, reads);
    }

    ConsentState withPromise(Optional<Deadline> until) {
        return new ConsentState(highestTerm, received, reply, until, commits, reads);
    }

    ConsentState withCommits(CommitStreak next) {
        return new ConsentState(highestTerm, received, reply, promisedUntil, next, reads);
    }

    ConsentState withReads(ReadSchedule next) {
        return new ConsentState(highestTerm, received, reply, promisedUntil, commits, next);
    }
}
