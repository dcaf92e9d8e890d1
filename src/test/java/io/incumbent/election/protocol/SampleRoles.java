package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Claiming;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Role.StepDownPhase;
import io.incumbent.election.protocol.Role.SteppingDown;
import io.incumbent.election.protocol.Role.Stopped;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.TestTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Sample roles and events as of {@link #NOW}. They use a TTL of 10 seconds instead of the default, to keep the
 * arithmetic simple.
 */
public final class SampleRoles {

    public static final Timing TIMING = timing(RedisOutage.STEP_DOWN);
    static final Election ELECTION = new Election(TIMING, new SplittableRandom(1));
    static final Election RIDE_THROUGH_ELECTION =
            new Election(timing(RedisOutage.RIDE_THROUGH), new SplittableRandom(1));

    /** A monotonic clock value just before overflow, so that the sample deadlines also cover wraparound. */
    public static final long NOW = new TestTicker().nanos();

    static final Bid OLD_BID = new Bid("ours", 2);
    static final Bid OUR_BID = new Bid("ours", 3);
    static final Bid OTHER_BID = new Bid("theirs", 9);
    static final LeaderRecord OUR_RECORD = record(OUR_BID, 7);
    static final LeaderRecord HIGHER_TERM_RECORD = record(OTHER_BID, 8);

    public static final Standby STANDBY =
            new Standby(OUR_BID, deadlineIn("3s"), new Deadline(NOW), Optional.empty(), 0);
    static final Standby COOLING_DOWN = new Standby(OUR_BID, deadlineIn("3s"), deadlineIn("3s"), Optional.empty(), 0);
    public static final Bidding BIDDING =
            new Bidding(OUR_BID, deadlineIn("1s"), Optional.empty(), false, new Deadline(NOW), 0);
    static final Claiming CLAIMING = new Claiming(
            OUR_BID, new Term(6), deadlineIn("9s"), deadlineIn("1s"), Optional.empty(), false, 0, Continuity.NONE);
    static final Claiming RETRYING_CLAIM = new Claiming(
            OUR_BID,
            new Term(6),
            deadlineIn("9s"),
            deadlineIn("9s"),
            Optional.of(deadlineIn("0.5s")),
            false,
            0,
            Continuity.NONE);
    static final Verifying CLAIMED = new Verifying(
            OUR_BID,
            OUR_RECORD,
            deadlineIn("9s"),
            deadlineIn("9s"),
            false,
            false,
            deadlineIn("0.1s"),
            deadlineIn("1s"),
            Optional.empty(),
            0,
            Optional.empty());
    static final Verifying STORING = CLAIMED.withVerified();
    static final Verifying VERIFYING = CLAIMED.withStored(deadlineIn("9s"), Optional.empty());
    static final Verifying RETRYING_VERIFICATION = VERIFYING.withRetryAt(Optional.of(deadlineIn("0.01s")));
    public static final Leader LEADER = leader(
            OUR_BID,
            OUR_RECORD,
            deadlineIn("9s"),
            deadlineIn("9s"),
            deadlineIn("9s"),
            deadlineIn("3s"),
            new Deadline(NOW),
            Renewals.GRANTED,
            Optional.empty());
    static final SteppingDown DRAINING = steppingDown(StepDownPhase.DRAINING, false);
    static final SteppingDown RELEASING_TERM = steppingDown(StepDownPhase.RELEASING_TERM, false);
    static final SteppingDown RELEASING_LEASE = steppingDown(StepDownPhase.RELEASING_LEASE, false);
    static final SteppingDown STOPPING = steppingDown(StepDownPhase.RELEASING_LEASE, true);
    public static final Stopped STOPPED = new Stopped(OUR_BID);

    private SampleRoles() {}

    /** Creates a leader that has not polled for the other instances yet. */
    public static Leader leader(
            Bid bid,
            LeaderRecord record,
            Deadline leaseTrust,
            Deadline termTrust,
            Deadline trustedUntil,
            Deadline renewAt,
            Deadline notBefore,
            Renewals renewals,
            Optional<Deadline> jumpedAt) {
        return new Leader(
                bid,
                record,
                leaseTrust,
                termTrust,
                trustedUntil,
                renewAt,
                notBefore,
                renewals,
                jumpedAt,
                RideThrough.initial(termTrust),
                Continuity.NONE);
    }

    static Timing timing(RedisOutage outage) {
        return new Timing(duration("10s"), duration("3s"), duration("1s"), duration("1s"), duration("2s"), outage);
    }

    static Duration duration(String seconds) {
        return Duration.parse("PT" + seconds);
    }

    static Deadline deadlineIn(String delay) {
        return Deadline.after(duration(delay), NOW);
    }

    static long after(String delay) {
        return NOW + duration(delay).toNanos();
    }

    static LeaderRecord record(Bid bid, long term) {
        return new LeaderRecord(bid, new Term(term), "host-" + bid.instance(), Instant.EPOCH);
    }

    static Event leaseGranted(Bid bid, long sentAt, long highestTerm) {
        return new Event.LeaseResponded(bid, sentAt, new LeaseResponse.Granted(new Term(highestTerm)));
    }

    /** Returns a rejection in which the lease is held by a candidate that has no term yet. */
    static Event leaseRejected(Bid bid) {
        return leaseRejected(bid, new LeaseHolder(OTHER_BID, Optional.empty()), 7);
    }

    static Event leaseRejected(Bid bid, LeaseHolder holder, long highestTerm) {
        return new Event.LeaseResponded(
                bid, NOW, new LeaseResponse.Rejected(holder, new Term(highestTerm), duration("2s"), ""));
    }

    static Event leaseReserved(Bid bid, String remaining) {
        return new Event.LeaseResponded(bid, NOW, new LeaseResponse.Reserved(duration(remaining)));
    }

    static Event termCordoned(Bid bid) {
        return new Event.TermResponded(bid, NOW, new TermResponse.Cordoned());
    }

    static Event termPaused(Bid bid) {
        return new Event.TermResponded(bid, NOW, new TermResponse.Paused());
    }

    static Event termReserved(Bid bid, String remaining) {
        return new Event.TermResponded(bid, NOW, new TermResponse.Reserved(duration(remaining)));
    }

    static Event leaseRead(Bid bid) {
        return new Event.LeaseRead(bid, ReadResponse.HELD);
    }

    static Event termRead(Bid bid) {
        return new Event.TermRead(bid, ReadResponse.HELD);
    }

    static Event leaseReadFailed(Bid bid) {
        return new Event.LeaseRead(bid, ReadResponse.FAILED);
    }

    static Event termReadFailed(Bid bid) {
        return new Event.TermRead(bid, ReadResponse.FAILED);
    }

    static Event leaseFailed(Bid bid) {
        return new Event.LeaseResponded(bid, NOW, new LeaseResponse.Failed());
    }

    static Event termGranted(Bid bid, long sentAt) {
        return new Event.TermResponded(bid, sentAt, new TermResponse.Granted(record(bid, 7)));
    }

    static Event termRejected(Bid bid, String remaining) {
        return new Event.TermResponded(
                bid, NOW, new TermResponse.Rejected(Optional.of(HIGHER_TERM_RECORD), duration(remaining)));
    }

    static Event termFailed(Bid bid) {
        return new Event.TermResponded(bid, NOW, new TermResponse.Failed());
    }

    static Event verified(Bid bid, LeaderRecord holder) {
        return new Event.Verified(bid, new VerifyResponse.Observed(Optional.of(holder)));
    }

    static Event verificationFailed(Bid bid) {
        return new Event.Verified(bid, new VerifyResponse.Failed());
    }

    private static SteppingDown steppingDown(StepDownPhase phase, boolean stopping) {
        return new SteppingDown(
                OUR_BID, EndReason.STEPPED_DOWN, phase, deadlineIn("2s"), stopping, Optional.empty(), 0);
    }
}
