package io.incumbent.election.protocol;

import static io.incumbent.election.protocol.SampleRoles.*;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command.ReleaseLease;
import io.incumbent.election.protocol.Command.ReleaseTerm;
import io.incumbent.election.protocol.Event.Drained;
import io.incumbent.election.protocol.Event.StopRequested;
import io.incumbent.election.protocol.Event.TermReleased;
import io.incumbent.election.protocol.Role.Claiming;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Timing.RedisOutage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests successor reservations. A leader that shuts down reserves the lease for its successor, and all other instances
 * must wait until the reservation expires.
 */
class ReservationTest {

    private static final Optional<String> SUCCESSOR = Optional.of(OTHER_BID.instance());

    @Test
    void termAndLeaseReleasesBothSpecifySuccessor() {
        var draining = ELECTION.next(LEADER, new StopRequested(SUCCESSOR), NOW);
        var releasingTerm = ELECTION.next(draining.role(), new Drained(OUR_BID), NOW);
        var releasingLease = ELECTION.next(releasingTerm.role(), new TermReleased(OUR_BID), NOW);

        assertThat(releasingTerm.commands())
                .containsExactly(new ReleaseTerm(OUR_BID, EndReason.SHUTDOWN, SUCCESSOR, duration("1s")));
        assertThat(releasingLease.commands()).containsExactly(new ReleaseLease(OUR_BID, SUCCESSOR, duration("1s")));
    }

    /**
     * A renewal that is granted late triggers a second release request. Either request can reach the store first, so
     * both must specify the successor.
     */
    @Test
    void releaseAfterLateRenewalSpecifiesSameSuccessor() {
        var draining = ELECTION.next(LEADER, new StopRequested(SUCCESSOR), NOW);
        var releasingTerm =
                ELECTION.next(draining.role(), new Drained(OUR_BID), NOW).role();
        var releasingLease =
                ELECTION.next(releasingTerm, new TermReleased(OUR_BID), NOW).role();

        assertThat(ELECTION.next(releasingTerm, termGranted(OUR_BID, NOW), NOW).commands())
                .containsExactly(new ReleaseTerm(OUR_BID, EndReason.SHUTDOWN, SUCCESSOR, duration("1s")));
        assertThat(ELECTION.next(releasingLease, leaseGranted(OUR_BID, NOW, 7), NOW)
                        .commands())
                .containsExactly(new ReleaseLease(OUR_BID, SUCCESSOR, duration("1s")));
    }

    @Test
    void bidsAgainWhenReservationExpires() {
        var role = (Standby)
                ELECTION.next(BIDDING, leaseReserved(OUR_BID, "2s"), NOW).role();

        assertThat(role.bidAt().remaining(NOW)).isBetween(duration("2s"), duration("2.01s"));
        assertThat(role.leader()).isEmpty();
    }

    @Test
    void reservationDelaysBidByAtMostOneRenewInterval() {
        var role = (Standby)
                ELECTION.next(BIDDING, leaseReserved(OUR_BID, "3600s"), NOW).role();

        assertThat(role.bidAt().remaining(NOW)).isLessThanOrEqualTo(duration("3s"));
    }

    @Test
    void expiredReservationDoesNotCauseBusyLoop() {
        var role = (Standby)
                ELECTION.next(BIDDING, leaseReserved(OUR_BID, "0s"), NOW).role();

        assertThat(role.bidAt().remaining(NOW)).isGreaterThanOrEqualTo(duration("0.125s"));
    }

    /**
     * A release notification may mean that the successor has already released the lease, so the standby retries without
     * waiting for the reservation to expire.
     */
    @Test
    void notificationDuringBidShortensWait() {
        var notified = ELECTION.next(BIDDING, Event.bidNow(), NOW).role();

        var role = (Standby)
                ELECTION.next(notified, leaseReserved(OUR_BID, "2s"), NOW).role();

        assertThat(role.bidAt().remaining(NOW)).isBetween(duration("0.06s"), duration("0.07s"));
    }

    @Test
    void retriesClaimWhenReservationExpires() {
        var role = (Claiming)
                ELECTION.next(CLAIMING, termReserved(OUR_BID, "0.5s"), NOW).role();

        assertThat(role.retryAt().orElseThrow().remaining(NOW)).isBetween(duration("0.5s"), duration("0.51s"));
    }

    @Test
    void reservationNeverExceedsTtl() {
        assertThat(TIMING.reservation()).isEqualTo(duration("2s"));
        var shortTiming = new Timing(
                duration("1s"),
                duration("0.3s"),
                duration("0.1s"),
                duration("0.3s"),
                duration("0.5s"),
                RedisOutage.STEP_DOWN);
        assertThat(shortTiming.reservation()).isEqualTo(duration("1s"));
    }
}
