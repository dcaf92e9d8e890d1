package io.incumbent.election.protocol;

import static io.incumbent.election.protocol.SampleRoles.*;
import static io.incumbent.election.protocol.SampleRoles.HIGHER_TERM_RECORD;
import static io.incumbent.election.protocol.SampleRoles.OTHER_BID;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Command.AcquireLease;
import io.incumbent.election.protocol.Command.ClaimTerm;
import io.incumbent.election.protocol.Command.ProbeLease;
import io.incumbent.election.protocol.Command.ReadLease;
import io.incumbent.election.protocol.Command.ReadTerm;
import io.incumbent.election.protocol.Command.ReleaseLease;
import io.incumbent.election.protocol.Command.ReleaseTerm;
import io.incumbent.election.protocol.Command.RenewTerm;
import io.incumbent.election.protocol.Event.LeaseReleased;
import io.incumbent.election.protocol.Event.ReleaseNotified;
import io.incumbent.election.protocol.Event.StepDownRequested;
import io.incumbent.election.protocol.Event.Tick;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Claiming;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests when an instance becomes the leader and how long its leadership stays valid. {@link TransitionTableTest} covers
 * the complete set of role transitions.
 */
class ElectionTest {

    @Test
    void validityPeriodStartsWhenRequestIsSent() {
        var claiming = (Claiming) ELECTION.next(BIDDING, leaseGranted(OUR_BID, NOW, 6), after("0.9s"))
                .role();

        assertThat(claiming.leaseTrust()).isEqualTo(deadlineIn("9s"));
    }

    @Test
    void slowResponseDoesNotExtendValidityPeriod() {
        var leader = leaderAfter(leaseGranted(OUR_BID, after("3s"), 7), "11s");
        leader = (Leader) ELECTION.next(leader, termGranted(OUR_BID, after("3s")), after("11.5s"))
                .role();

        assertThat(leader.trustedUntil()).isEqualTo(deadlineIn("12s"));
        assertThat(leader.verifiedRecord(after("11.9s"))).contains(OUR_RECORD);
        assertThat(leader.verifiedRecord(after("12s"))).isEmpty();
    }

    @Test
    void staleGrantDoesNotShortenValidityPeriod() {
        var leader = leaderAfter(leaseGranted(OUR_BID, NOW - 1_000_000_000, 7), "0s");

        assertThat(leader.leaseTrust()).isEqualTo(LEADER.leaseTrust());
    }

    @Test
    void validityPeriodEndsAtEarlierDeadline() {
        var afterLeaseRenewal = leaderAfter(leaseGranted(OUR_BID, after("3s"), 7), "3.1s");
        var afterTermRenewal = leaderAfter(termGranted(OUR_BID, after("3s")), "3.1s");

        assertThat(afterLeaseRenewal.trustedUntil()).isEqualTo(deadlineIn("9s"));
        assertThat(afterTermRenewal.trustedUntil()).isEqualTo(deadlineIn("9s"));
    }

    @Test
    void validityPeriodExpiresWithoutAnyEvent() {
        assertThat(LEADER.verifiedRecord(after("8.999999999s"))).contains(OUR_RECORD);
        assertThat(LEADER.verifiedRecord(after("9s"))).isEmpty();
    }

    @Test
    void onlyLeaderHasVerifiedRecord() {
        for (var role :
                new Role[] {STANDBY, BIDDING, CLAIMING, STORING, VERIFYING, DRAINING, RELEASING_TERM, STOPPED}) {
            assertThat(role.verifiedRecord(NOW)).as(role.toString()).isEmpty();
        }
    }

    @Test
    void biddingStandbyRemembersLeaderUntilLeaseExpires() {
        var standby = new Standby(
                OLD_BID,
                new Deadline(NOW),
                new Deadline(NOW),
                Optional.of(new Role.KnownLeader(HIGHER_TERM_RECORD, deadlineIn("2s"))),
                0);

        var bidding = ELECTION.next(standby, new Tick(), NOW).role();

        assertThat(bidding).isInstanceOf(Bidding.class);
        assertThat(bidding.knownLeader(after("1.999999999s"))).contains(HIGHER_TERM_RECORD);
        assertThat(bidding.knownLeader(after("2s"))).isEmpty();
    }

    @Test
    void storeErrorIsNotTreatedAsRejection() {
        for (var error : new Event[] {leaseFailed(OUR_BID), termFailed(OUR_BID)}) {
            var leader = leaderAfter(error, "4s");

            assertThat(leader.verifiedRecord(after("4s"))).contains(OUR_RECORD);
            assertThat(leader.trustedUntil()).isEqualTo(LEADER.trustedUntil());
            assertThat(leader.renewAt().remaining(after("4s"))).isLessThanOrEqualTo(TIMING.retryInterval());
        }
    }

    /** The lease is requested before the term, so the lease expires first and limits the timeout. */
    @Test
    void limitsTermCachingTimeoutToLeaseDeadline() {
        var claiming = new Role.Claiming(
                OUR_BID,
                Term.NONE,
                deadlineIn("0.4s"),
                deadlineIn("0.4s"),
                Optional.empty(),
                false,
                0,
                Continuity.NONE);

        var step = ELECTION.next(claiming, termGranted(OUR_BID, NOW), NOW);

        assertThat(step.commands())
                .first()
                .isInstanceOfSatisfying(
                        AcquireLease.class,
                        acquire -> assertThat(acquire.timeout()).isEqualTo(duration("0.4s")));
        assertThat(((Role.Verifying) step.role()).giveUpAt()).isEqualTo(deadlineIn("0.4s"));
    }

    @Test
    void resumesSameTermAfterShortOutage() {
        var duringOutage = leaderAfter(leaseFailed(OUR_BID), "4s");
        duringOutage = (Leader)
                ELECTION.next(duringOutage, termFailed(OUR_BID), after("4s")).role();
        assertThat(duringOutage.verifiedRecord(after("10s"))).isEmpty();

        var readStep = ELECTION.next(duringOutage, new Tick(), after("10s"));
        assertThat(readStep.commands()).hasExactlyElementsOfTypes(ReadLease.class, ReadTerm.class);
        duringOutage = (Leader)
                ELECTION.next(readStep.role(), leaseRead(OUR_BID), after("10s")).role();
        duringOutage = (Leader)
                ELECTION.next(duringOutage, termRead(OUR_BID), after("10s")).role();
        assertThat(duringOutage.renewAt()).isEqualTo(Deadline.after(Timing.MIN_REQUEST_INTERVAL, after("10s")));
        var renewalStep = ELECTION.next(duringOutage, new Tick(), after("10.125s"));
        assertThat(renewalStep.commands()).hasExactlyElementsOfTypes(AcquireLease.class, RenewTerm.class);
        var leader =
                (Leader) ELECTION.next(renewalStep.role(), leaseGranted(OUR_BID, after("10.125s"), 7), after("10.125s"))
                        .role();
        assertThat(leader.verifiedRecord(after("10.125s"))).isEmpty();
        leader = (Leader) ELECTION.next(leader, termGranted(OUR_BID, after("10.125s")), after("10.2s"))
                .role();

        assertThat(leader.verifiedRecord(after("10.2s"))).contains(OUR_RECORD);
    }

    @Test
    void stopsRenewingTermWhileRedisIsUnresponsive() {
        var leader = leaderAfter(leaseFailed(OUR_BID), "4s");

        assertThat(ELECTION.next(leader, new Tick(), after("5s")).commands())
                .hasExactlyElementsOfTypes(AcquireLease.class);
    }

    @Test
    void stopsRenewingLeaseWhilePostgresqlIsUnresponsive() {
        var leader = leaderAfter(termFailed(OUR_BID), "4s");

        assertThat(ELECTION.next(leader, new Tick(), after("5s")).commands())
                .hasExactlyElementsOfTypes(RenewTerm.class);
    }

    @Test
    void renewsBothStoresImmediatelyAfterOneRecovers() {
        var leader = leaderAfter(leaseFailed(OUR_BID), "4s");
        leader = (Leader) ELECTION.next(leader, leaseGranted(OUR_BID, after("5s"), 7), after("5.1s"))
                .role();

        assertThat(ELECTION.next(leader, new Tick(), after("5.1s")).commands())
                .hasExactlyElementsOfTypes(AcquireLease.class, RenewTerm.class);
    }

    @Test
    void rideThroughModeKeepsLeadershipWithoutRedisLease() {
        var leader = (Leader) RIDE_THROUGH_ELECTION
                .next(LEADER, leaseFailed(OUR_BID), after("4s"))
                .role();
        var step = RIDE_THROUGH_ELECTION.next(leader, new Tick(), after("5s"));
        assertThat(step.commands()).hasExactlyElementsOfTypes(AcquireLease.class, RenewTerm.class);

        leader = (Leader) RIDE_THROUGH_ELECTION
                .next(step.role(), termGranted(OUR_BID, after("5s")), after("5.1s"))
                .role();

        assertThat(leader.leaseTrust().hasPassed(after("13s"))).isTrue();
        assertThat(leader.verifiedRecord(after("13s"))).contains(OUR_RECORD);
        assertThat(leader.verifiedRecord(after("14s"))).isEmpty();
    }

    @Test
    void remainsLeaderWhenLeaseHolderHasNoTerm() {
        assertThat(leaderAfter(leaseRejected(OUR_BID), "4s").verifiedRecord(after("4s")))
                .contains(OUR_RECORD);
    }

    @Test
    void stepsDownWhenLeaseHolderHasHigherTerm() {
        var step = ELECTION.next(
                LEADER,
                leaseRejected(OUR_BID, new LeaseHolder(OTHER_BID, Optional.of(HIGHER_TERM_RECORD)), 8),
                after("4s"));

        assertThat(step.role())
                .isInstanceOfSatisfying(
                        Role.SteppingDown.class,
                        role -> assertThat(role.reason()).isEqualTo(EndReason.SUPERSEDED));
    }

    @Test
    void rejectedRenewalDuringValidLeaseIsSplitBrain() {
        assertThat(ELECTION.next(LEADER, termRejected(OUR_BID, "5s"), after("4s"))
                        .role())
                .isInstanceOfSatisfying(
                        Role.SteppingDown.class,
                        role -> assertThat(role.reason()).isEqualTo(EndReason.SPLIT_BRAIN));
    }

    @Test
    void holderMismatchIsSplitBrainOnlyWhileLeaseIsValid() {
        var mismatch = new Event.HolderMismatch(OUR_BID, Optional.of(HIGHER_TERM_RECORD));

        assertThat(ELECTION.next(LEADER, mismatch, after("4s")).role())
                .isInstanceOfSatisfying(
                        Role.SteppingDown.class,
                        role -> assertThat(role.reason()).isEqualTo(EndReason.SPLIT_BRAIN));
        assertThat(ELECTION.next(LEADER, mismatch, after("9s")).role())
                .isInstanceOfSatisfying(
                        Role.SteppingDown.class,
                        role -> assertThat(role.reason()).isEqualTo(EndReason.SUPERSEDED));
    }

    @Test
    void claimIncludesHighestTermFromRedis() {
        assertThat(ELECTION.next(BIDDING, leaseGranted(OUR_BID, NOW, 6), NOW).commands())
                .containsExactly(new ClaimTerm(OUR_BID, new Term(6), Continuity.NONE, Duration.ofSeconds(1)));
    }

    @Test
    void retriesRejectedBidRightAfterLeaseExpires() {
        var standby = (Standby) ELECTION.next(
                        BIDDING,
                        leaseRejected(OUR_BID, new LeaseHolder(OTHER_BID, Optional.of(HIGHER_TERM_RECORD)), 8),
                        NOW)
                .role();

        assertThat(standby.bidAt().remaining(NOW)).isBetween(duration("2s"), duration("2.01s"));
        var heldByCandidate = new LeaseResponse.Rejected(
                new LeaseHolder(OTHER_BID, Optional.empty()), new Term(7), duration("9.9s"), "");
        standby = (Standby) ELECTION.next(BIDDING, new Event.LeaseResponded(OUR_BID, NOW, heldByCandidate), NOW)
                .role();
        assertThat(standby.bidAt().remaining(NOW))
                .as("a candidate holds the lease and is about to become leader")
                .isEqualTo(TIMING.retryInterval());
    }

    @Test
    void bidsWithinTenMillisecondsOfNotification() {
        var standby = (Standby) ELECTION.next(STANDBY, Event.bidNow(), NOW).role();

        assertThat(standby.bidAt().remaining(NOW)).isLessThanOrEqualTo(duration("0.01s"));
        var step = ELECTION.next(standby, new Tick(), standby.bidAt().nanos());
        assertThat(step.role()).isInstanceOf(Bidding.class);
        assertThat(step.role().bid().number()).isEqualTo(OUR_BID.number() + 1);
        assertThat(step.commands())
                .containsExactly(new AcquireLease(step.role().bid(), Optional.empty(), duration("1s")));
    }

    @Test
    void successorBidsImmediatelyDespiteRecentRejection() {
        var rejected = ELECTION.next(BIDDING, leaseRejected(OUR_BID), NOW).role();

        var standby = ELECTION.next(rejected, new ReleaseNotified(true), NOW).role();

        assertThat(ELECTION.next(standby, new Tick(), NOW).role()).isInstanceOf(Bidding.class);
    }

    @Test
    void onlyReleaseByKnownLeaderSkipsRateLimit() {
        var leader = new LeaseHolder(OTHER_BID, Optional.of(HIGHER_TERM_RECORD));
        var rejected =
                ELECTION.next(BIDDING, leaseRejected(OUR_BID, leader, 8), NOW).role();

        var released =
                ELECTION.next(rejected, new ReleaseNotified(OTHER_BID), NOW).role();
        var unrelated =
                ELECTION.next(rejected, new ReleaseNotified(OLD_BID), NOW).role();

        assertThat(ELECTION.next(released, new Tick(), NOW).commands()).hasExactlyElementsOfTypes(AcquireLease.class);
        assertThat(ELECTION.next(unrelated, new Tick(), after("0.05s")).commands())
                .isEmpty();
    }

    @Test
    void remembersNotificationThatArrivesDuringBid() {
        var notified = ELECTION.next(BIDDING, Event.bidNow(), NOW).role();

        var standby =
                (Standby) ELECTION.next(notified, leaseRejected(OUR_BID), NOW).role();

        assertThat(standby.bidAt().remaining(NOW)).isBetween(Timing.MIN_INTERVAL_IF_NOTIFIED, duration("0.07s"));
    }

    @Test
    void formerLeaderIgnoresReleaseNotificationDuringCooldown() {
        var standby =
                ELECTION.next(RELEASING_LEASE, new LeaseReleased(OUR_BID), NOW).role();
        standby = ELECTION.next(standby, Event.bidNow(), after("0.001s")).role();

        assertThat(standby)
                .isInstanceOfSatisfying(
                        Standby.class,
                        role -> assertThat(role.notBefore().remaining(NOW)).isGreaterThan(TIMING.renewInterval()));
        assertThat(ELECTION.next(standby, new Tick(), after("0.2s")).commands())
                .as("it only queries the lease holder during the cooldown")
                .hasExactlyElementsOfTypes(ProbeLease.class);
    }

    /** Instances that poll for notifications can receive them after the former leader's first probe. */
    @Test
    void formerLeaderIgnoresLateNotificationOfItsOwnRelease() {
        var role =
                ELECTION.next(RELEASING_LEASE, new LeaseReleased(OUR_BID), NOW).role();
        role = ELECTION.next(role, new Tick(), after("0.125s")).role();
        role = ELECTION.next(role, leaseReserved(role.bid(), "2s"), after("0.13s"))
                .role();

        var notified = ELECTION.next(role, Event.bidNow(), after("0.2s")).role();

        assertThat(notified.wakeAt()).isEqualTo(role.wakeAt());
    }

    @Test
    void releasesLateGrantForAbandonedBid() {
        assertThat(ELECTION.next(LEADER, leaseGranted(OLD_BID, NOW, 6), NOW).commands())
                .containsExactly(new ReleaseLease(OLD_BID, Optional.empty(), duration("1s")));
        assertThat(ELECTION.next(LEADER, termGranted(OLD_BID, NOW), NOW).commands())
                .containsExactly(new ReleaseTerm(OLD_BID, EndReason.UNVERIFIED, Optional.empty(), duration("1s")));
    }

    @Test
    void lateVerificationDoesNotElectLeader() {
        var step = ELECTION.next(VERIFYING, verified(OUR_BID, OUR_RECORD), after("9s"));

        assertThat(step.role()).isNotInstanceOf(Leader.class);
        assertThat(step.commands()).hasExactlyElementsOfTypes(ReleaseTerm.class);
    }

    @Test
    void releasesTermGrantedAfterLeaseExpired() {
        var step = ELECTION.next(CLAIMING, termGranted(OUR_BID, after("8.5s")), after("9s"));

        assertThat(step.commands())
                .containsExactly(new ReleaseTerm(OUR_BID, EndReason.UNVERIFIED, Optional.empty(), duration("1s")));
    }

    @Test
    void limitsCallTimeoutToRemainingValidity() {
        var commands = ELECTION.next(LEADER, new Tick(), after("8.8s")).commands();

        assertThat(commands)
                .containsExactly(
                        new AcquireLease(OUR_BID, Optional.of(OUR_RECORD), duration("0.2s")),
                        new RenewTerm(OUR_BID, OUR_RECORD.term(), Optional.empty(), Continuity.NONE, duration("0.2s")));
    }

    @Test
    void ignoresRepeatedStepDownRequest() {
        var steppingDown = ELECTION.next(
                        LEADER, new StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()), NOW)
                .role();

        assertThat(ELECTION.next(
                                steppingDown,
                                new StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()),
                                NOW)
                        .commands())
                .isEmpty();
    }

    @Test
    void deadlinesWorkAcrossClockOverflow() {
        assertThat(NOW).isPositive();
        assertThat(LEADER.trustedUntil()).extracting(Deadline::nanos).isEqualTo(after("9s"));
        assertThat(after("9s")).isNegative();
    }

    private static Leader leaderAfter(Event event, String at) {
        return (Leader) ELECTION.next(LEADER, event, after(at)).role();
    }

    @Test
    void hugeLeaseExpiryDoesNotOverflowDelay() {
        var response = new LeaseResponse.Rejected(
                new LeaseHolder(OTHER_BID, Optional.empty()), Term.NONE, Duration.ofSeconds(Long.MAX_VALUE), "");
        var standby = ELECTION.next(BIDDING, new Event.LeaseResponded(OUR_BID, NOW, response), NOW)
                .role();

        assertThat(standby.wakeAt().orElseThrow().remaining(NOW)).isLessThanOrEqualTo(TIMING.renewInterval());
    }

    @Test
    void notificationDoesNotBypassMinimumBidInterval() {
        var response =
                new LeaseResponse.Rejected(new LeaseHolder(OUR_BID, Optional.empty()), new Term(9), Duration.ZERO, "");
        var rejected = (Role.Standby) ELECTION.next(BIDDING, new Event.LeaseResponded(OUR_BID, NOW, response), NOW)
                .role();
        assertThat(rejected.bidAt().remaining(NOW)).isGreaterThanOrEqualTo(Timing.MIN_REQUEST_INTERVAL);

        var notified =
                (Role.Standby) ELECTION.next(rejected, Event.bidNow(), NOW).role();

        assertThat(notified.bidAt().remaining(NOW))
                .isBetween(Timing.MIN_INTERVAL_IF_NOTIFIED, Timing.MIN_REQUEST_INTERVAL);
    }
}
