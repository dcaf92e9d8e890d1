package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An input to the election. Each store response identifies its bid, and may arrive late, twice, out of order, or not at
 * all. {@code sentAt} is the reading of the monotonic clock just before the request was sent.
 */
public sealed interface Event {

    /**
     * A timer tick, which makes the election check its deadlines.
     *
     * @param eligible whether this instance may be elected. If not, it only queries the current leader.
     */
    record Tick(boolean eligible) implements Event {

        public Tick() {
            this(true);
        }
    }

    /**
     * A notification reported that the lease is free. This is only a hint, because notifications can be wrong or lost.
     *
     * @param isSuccessor whether the lease is reserved for this instance
     * @param released the bid that was released, if the notification names one and no successor
     */
    record ReleaseNotified(boolean isSuccessor, Optional<Bid> released) implements Event {

        public ReleaseNotified(boolean isSuccessor) {
            this(isSuccessor, Optional.empty());
        }

        public ReleaseNotified(Bid released) {
            this(false, Optional.of(released));
        }
    }

    /** Returns the event that makes a standby bid without waiting, as it would after a release. */
    static Event bidNow() {
        return new ReleaseNotified(/* isSuccessor= */ false);
    }

    record LeaseResponded(Bid bid, long sentAt, LeaseResponse response) implements Event {}

    record TermResponded(Bid bid, long sentAt, TermResponse response) implements Event {}

    /** The response to {@link Command.ReadLease}. */
    record LeaseRead(Bid bid, ReadResponse response) implements Event {}

    /** The response to {@link Command.ReadTerm}. */
    record TermRead(Bid bid, ReadResponse response) implements Event {}

    /** The response to {@link Command.Verify}. */
    record Verified(Bid bid, VerifyResponse response) implements Event {}

    /** The fenced work of this bid has finished, or the drain timed out. */
    record Drained(Bid bid) implements Event {}

    /** The attempt to release the term has completed, successfully or not. */
    record TermReleased(Bid bid) implements Event {}

    /** The attempt to release the lease has completed, successfully or not. */
    record LeaseReleased(Bid bid) implements Event {}

    /**
     * Reports that PostgreSQL no longer lists this bid as the term holder, although this instance still considered
     * itself the leader.
     *
     * @param holder the holder according to PostgreSQL, or empty if there is none
     */
    record HolderMismatch(Bid bid, Optional<LeaderRecord> holder) implements Event {}

    /**
     * The wall clock jumped ahead of the monotonic clock by more than a threshold. The process may have been suspended
     * for a period that the monotonic clock did not count, so earlier grants may have expired.
     */
    record ClockJumped() implements Event {}

    /**
     * A request to step down as the leader or withdraw as a candidate. The instance may bid again later.
     *
     * @param term the term that the request applies to, or empty for any term
     * @param successor the instance to reserve leadership for, or empty for an open election
     */
    record StepDownRequested(EndReason reason, Optional<Term> term, Optional<String> successor) implements Event {}

    /**
     * A request to leave the election permanently. A leader steps down, and a candidate withdraws.
     *
     * @param successor the instance to reserve leadership for, or empty for an open election
     */
    record StopRequested(Optional<String> successor) implements Event {

        public StopRequested() {
            this(Optional.empty());
        }
    }

    /** An event that matters only for riding through a PostgreSQL outage. */
    sealed interface ConsentEvent extends Event {}

    /** The leader with this bid has read the other instances from PostgreSQL. */
    record MembersPolled(Bid bid, long sentAt, List<Member> members) implements ConsentEvent {}

    /** The response to {@link Command.RequestConsent}. The mailbox has no request if the bid has lost the lease. */
    record RepliesRead(ConsentRequest request, long sentAt, ConsentMailbox mailbox, Acknowledgment acknowledgment)
            implements ConsentEvent {}

    /** A notification reported that the leader is asking for consent. This is only a hint. */
    record ConsentRequested() implements ConsentEvent {}

    /** A standby has looked for the leader's request. The mailbox is empty if Redis did not respond. */
    record RequestRead(Optional<ConsentMailbox> mailbox) implements ConsentEvent {}

    /** A standby has tested whether PostgreSQL would let it take over. */
    record TakeoverTested(long sentAt, TakeoverResult result) implements ConsentEvent {}

    /** Redis and the PostgreSQL primary both report that another instance is the leader in this term. */
    record StoresAgreed(Term term) implements ConsentEvent {}

    /** A promise not to bid has ended while the lease is free. */
    record PromiseEnded() implements ConsentEvent {}

    /** The result of a standby's test of everything that a takeover needs from PostgreSQL. */
    enum TakeoverResult {
        POSSIBLE,
        /** The standby can commit durably and log in, but a claim would have to wait for the group's row. */
        ROW_LOCKED,
        FAILED
    }

    /**
     * Another instance of the group, as the leader has read it from PostgreSQL.
     *
     * @param heartbeat changes with every heartbeat. It is never compared with a clock.
     * @param silenceLimit how long the instance must send no heartbeat before it counts as gone
     * @param stopped whether its shutdown, or its release after a crash, has been recorded
     */
    record Member(String instance, String heartbeat, Duration silenceLimit, boolean stopped) {}
}
