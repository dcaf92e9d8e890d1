package io.incumbent.election.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.time.Deadline;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadershipLogTest {

    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final Deadline DEADLINE = new Deadline(1);
    private static final LeaderRecord OTHER_LEADER =
            new LeaderRecord(new Bid("theirs", 1), new Term(9), "host", Instant.EPOCH);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final SplitBrainLog splitBrains = new SplitBrainLog(meters, LeaseStoreType.REDIS);
    private final LeadershipLog log = new LeadershipLog(
            Identities.registered("default", "web-0", "host", "1"),
            SampleRoles.TIMING,
            Optional.empty(),
            splitBrains,
            meters,
            () -> 0,
            LeaseStoreType.REDIS);

    @Test
    void countsLeadershipChangesByReason() {
        var record = new LeaderRecord(OUR_BID, new Term(8), "host", Instant.EPOCH);
        var verifying = verifying(record);
        transition(verifying, leader(record), 0);
        transition(leader(record), leader(record), 2); // The validity period has expired by now.
        transition(leader(record), leader(record), 0);
        transition(
                leader(record),
                new Role.SteppingDown(
                        OUR_BID,
                        EndReason.STEPPED_DOWN,
                        Role.StepDownPhase.DRAINING,
                        DEADLINE,
                        false,
                        Optional.empty(),
                        0),
                0);

        assertThat(changeCount("gained", "elected")).isEqualTo(1);
        assertThat(changeCount("lost", "trust_over")).isEqualTo(1);
        assertThat(changeCount("gained", "trusted_again")).isEqualTo(1);
        assertThat(changeCount("lost", "stepped_down")).isEqualTo(1);
        assertThat(changeCount("lost", "split_brain")).isZero();
        assertThat(meters.get("incumbent.leadership.gain").timer().count()).isEqualTo(1);
    }

    @Test
    void preventsLogInjectionThroughHostname() {
        var record = new LeaderRecord(OUR_BID, new Term(8), "a\n\u001b[31mb", Instant.EPOCH);
        try (var log = new LogCapture(LeadershipLog.class)) {
            transition(verifying(record), leader(record), 0);

            assertThat(log.lines()).singleElement().asString().contains("hostname=a??[31mb trustedForMs");
        }
    }

    private void transition(Role before, Role after, long now) {
        log.onTransition(before, new Event.Tick(), new Step(after, List.of()), now);
    }

    private static Role.Leader leader(LeaderRecord record) {
        return SampleRoles.leader(
                OUR_BID, record, DEADLINE, DEADLINE, DEADLINE, DEADLINE, DEADLINE, Renewals.GRANTED, Optional.empty());
    }

    private double changeCount(String direction, String reason) {
        return meters.get("incumbent.leadership.changes")
                .tags("direction", direction, "reason", reason)
                .counter()
                .count();
    }

    /**
     * A rejected claim is normal during failover, because the old term can outlast the old lease by one renew interval.
     */
    @Test
    void rejectedClaimIsNotSplitBrain() {
        rejectClaim(Optional.of(OTHER_LEADER));
        rejectClaim(Optional.empty());

        assertThat(splitBrains.count()).isZero();
    }

    @Test
    void reportsSplitBrainWhenAnotherInstanceHoldsTerm() {
        endLeadershipWith(new Event.HolderMismatch(OUR_BID, Optional.of(OTHER_LEADER)));
        endLeadershipWith(new Event.TermResponded(
                OUR_BID, 0, new TermResponse.Rejected(Optional.of(OTHER_LEADER), Duration.ofSeconds(5))));

        assertThat(splitBrains.count()).isEqualTo(2);
    }

    private void endLeadershipWith(Event event) {
        var record = new LeaderRecord(OUR_BID, new Term(8), "host", Instant.EPOCH);
        var leader = SampleRoles.leader(
                OUR_BID, record, DEADLINE, DEADLINE, DEADLINE, DEADLINE, DEADLINE, Renewals.GRANTED, Optional.empty());
        log.onTransition(
                leader,
                event,
                new Step(
                        new Role.SteppingDown(
                                OUR_BID,
                                EndReason.SPLIT_BRAIN,
                                Role.StepDownPhase.DRAINING,
                                DEADLINE,
                                false,
                                Optional.empty(),
                                0),
                        List.of()),
                0);
    }

    private void rejectClaim(Optional<LeaderRecord> holder) {
        log.onTransition(
                new Role.Claiming(OUR_BID, Term.NONE, DEADLINE, DEADLINE, Optional.empty(), false, 0, Continuity.NONE),
                new Event.TermResponded(OUR_BID, 0, new TermResponse.Rejected(holder, Duration.ofSeconds(5))),
                new Step(
                        new Role.SteppingDown(
                                OUR_BID,
                                EndReason.UNVERIFIED,
                                Role.StepDownPhase.RELEASING_TERM,
                                DEADLINE,
                                false,
                                Optional.empty(),
                                0),
                        List.of()),
                0);
    }

    @Test
    void logsAndCountsFailedVerificationsByCause() {
        var record = new LeaderRecord(OUR_BID, new Term(8), "host", Instant.EPOCH);
        var verifying = verifying(record);
        var claiming =
                new Role.Claiming(OUR_BID, Term.NONE, DEADLINE, DEADLINE, Optional.empty(), false, 0, Continuity.NONE);
        try (var capture = new LogCapture(UnverifiedTermLog.class)) {
            log.onTransition(claiming, new Event.Tick(), new Step(verifying, List.of()), 0);
            abandonCandidacy(
                    verifying,
                    new Event.Verified(OUR_BID, new VerifyResponse.Observed(Optional.of(OTHER_LEADER))),
                    30_000_000);
            abandonCandidacy(
                    verifying, new Event.Verified(OUR_BID, new VerifyResponse.Observed(Optional.empty())), 30_000_000);
            abandonCandidacy(verifying, new Event.Verified(OUR_BID, new VerifyResponse.Failed()), 30_000_000);
            abandonCandidacy(verifying, new Event.Tick(), 900_000_000);
            abandonCandidacy(verifying, new Event.LeaseResponded(OUR_BID, 0, new LeaseResponse.Failed()), 0);
            abandonCandidacy(verifying, new Event.ClockJumped(), 0);
            abandonCandidacy(claiming, new Event.Tick(), 0);

            assertThat(capture.lines())
                    .hasSize(6)
                    .startsWith(
                            "ERROR <<<<< leadership not verified term=8 cause=other expected=ours/1@8 found=theirs/1@9"
                                    + " afterMs=30",
                            "ERROR <<<<< leadership not verified term=8 cause=nobody expected=ours/1@8 found=nobody"
                                    + " afterMs=30",
                            "ERROR <<<<< leadership not verified term=8 cause=no_answer expected=ours/1@8 found=none"
                                    + " afterMs=30",
                            "ERROR <<<<< leadership not verified term=8 cause=no_answer expected=ours/1@8 found=none"
                                    + " afterMs=900");
        }
        assertThat(unverifiedCount("other")).isEqualTo(1);
        assertThat(unverifiedCount("nobody")).isEqualTo(1);
        assertThat(unverifiedCount("no_answer")).isEqualTo(2);
        assertThat(unverifiedCount("lease")).isEqualTo(1);
        assertThat(unverifiedCount("clock")).isEqualTo(1);
    }

    @Test
    void shutdownDuringVerificationIsNotLoggedAsFailure() {
        var record = new LeaderRecord(OUR_BID, new Term(8), "host", Instant.EPOCH);
        var steppingDown = new Role.SteppingDown(
                OUR_BID, EndReason.SHUTDOWN, Role.StepDownPhase.RELEASING_TERM, DEADLINE, true, Optional.empty(), 0);
        try (var capture = new LogCapture(UnverifiedTermLog.class)) {
            log.onTransition(verifying(record), new Event.StopRequested(), new Step(steppingDown, List.of()), 0);

            assertThat(capture.lines()).isEmpty();
        }
    }

    private static Role.Verifying verifying(LeaderRecord record) {
        return new Role.Verifying(
                OUR_BID,
                record,
                DEADLINE,
                DEADLINE,
                false,
                false,
                DEADLINE,
                DEADLINE,
                Optional.empty(),
                0,
                Optional.empty());
    }

    private void abandonCandidacy(Role candidate, Event event, long now) {
        var steppingDown = new Role.SteppingDown(
                OUR_BID, EndReason.UNVERIFIED, Role.StepDownPhase.RELEASING_TERM, DEADLINE, false, Optional.empty(), 0);
        log.onTransition(candidate, event, new Step(steppingDown, List.of()), now);
    }

    private double unverifiedCount(String cause) {
        return meters.get("incumbent.leadership.unverified")
                .tag("cause", cause)
                .counter()
                .count();
    }
}
