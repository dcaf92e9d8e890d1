package io.incumbent.election.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.KnownLeader;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderlessTimeTest {

    /** A monotonic clock value shortly before overflow, so that the tests also cover wraparound. */
    private static final long START = Long.MAX_VALUE - Duration.ofSeconds(2).toNanos();

    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final LeaderRecord OTHER_LEADER =
            new LeaderRecord(new Bid("theirs", 1), new Term(9), "host", Instant.EPOCH);

    private final LeaderlessTime leaderlessTime = new LeaderlessTime();

    @Test
    void isZeroBeforeFirstTransition() {
        assertThat(leaderlessSecondsAt(100)).isZero();
    }

    @Test
    void accumulatesAcrossTransitionsWhileNoLeaderIsKnown() {
        leaderlessTime.onTransition(standbyWithoutLeader(), nanosAt(0));
        assertThat(leaderlessSecondsAt(1)).isEqualTo(1);

        leaderlessTime.onTransition(standbyWithoutLeader(), nanosAt(3));
        assertThat(leaderlessSecondsAt(5)).isEqualTo(5);
    }

    @Test
    void startsCountingWhenKnownLeaderLeaseExpires() {
        leaderlessTime.onTransition(standbyWithLeaderUntil(4), nanosAt(0));

        assertThat(leaderlessSecondsAt(4)).isZero();
        assertThat(leaderlessSecondsAt(6)).isEqualTo(2);
        leaderlessTime.onTransition(standbyWithLeaderUntil(14), nanosAt(7));
        assertThat(leaderlessSecondsAt(14)).isEqualTo(3);
    }

    @Test
    void startsCountingWhenOwnValidityPeriodEnds() {
        leaderlessTime.onTransition(leaderUntil(9), nanosAt(0));

        assertThat(leaderlessSecondsAt(9)).isZero();
        assertThat(leaderlessSecondsAt(10)).isEqualTo(1);
        leaderlessTime.onTransition(leaderUntil(19), nanosAt(11));
        assertThat(leaderlessSecondsAt(19)).isEqualTo(2);
    }

    @Test
    void countsWhileSteppingDownButNotAfterStopping() {
        leaderlessTime.onTransition(
                new Role.SteppingDown(
                        OUR_BID,
                        EndReason.SHUTDOWN,
                        Role.StepDownPhase.DRAINING,
                        new Deadline(nanosAt(9)),
                        true,
                        Optional.empty(),
                        0),
                nanosAt(0));
        leaderlessTime.onTransition(new Role.Stopped(OUR_BID), nanosAt(2));

        assertThat(leaderlessSecondsAt(50)).isEqualTo(2);
    }

    /** A metrics scrape can race with a role transition, so the transition may arrive with an earlier timestamp. */
    @Test
    void neverDecreases() {
        leaderlessTime.onTransition(standbyWithoutLeader(), nanosAt(0));
        assertThat(leaderlessSecondsAt(5)).isEqualTo(5);
        leaderlessTime.onTransition(leaderUntil(9), nanosAt(4));

        assertThat(leaderlessSecondsAt(5)).isEqualTo(5);
    }

    private double leaderlessSecondsAt(long now) {
        return leaderlessTime.total(nanosAt(now)) / 1e9;
    }

    private static long nanosAt(long seconds) {
        return START + Duration.ofSeconds(seconds).toNanos();
    }

    private static Role standbyWithoutLeader() {
        return new Role.Standby(OUR_BID, new Deadline(nanosAt(99)), new Deadline(nanosAt(0)), Optional.empty(), 0);
    }

    private static Role standbyWithLeaderUntil(long until) {
        return new Role.Standby(
                OUR_BID,
                new Deadline(nanosAt(99)),
                new Deadline(nanosAt(0)),
                Optional.of(new KnownLeader(OTHER_LEADER, new Deadline(nanosAt(until)))),
                0);
    }

    static Role leaderUntil(long until) {
        var deadline = new Deadline(nanosAt(until));
        return SampleRoles.leader(
                OUR_BID,
                OTHER_LEADER,
                deadline,
                deadline,
                deadline,
                deadline,
                deadline,
                Renewals.GRANTED,
                Optional.empty());
    }
}
