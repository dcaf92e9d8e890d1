package io.incumbent.election.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.history.GapReport;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.Wait;
import io.incumbent.election.status.Wait.Code;
import io.incumbent.election.status.WaitDiagnosis;
import io.incumbent.election.store.GapCause;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.election.store.Unused;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.logging.OutageLog.Status;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderlessMonitorTest {

    private static final Timing TIMING = new Timing(
            Duration.ofSeconds(9),
            Duration.ofSeconds(3),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Timing.RedisOutage.STEP_DOWN);
    private static final long TWO_TTLS_NANOS = TIMING.ttl().multipliedBy(2).toNanos();
    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final LeaderRecord LEADER = new LeaderRecord(new Bid("a", 1), new Term(1), "host", Instant.EPOCH);
    private static final Deadline DEADLINE = new Deadline(0);
    private static final Role STEPPING_DOWN = new Role.SteppingDown(
            OUR_BID, EndReason.UNVERIFIED, Role.StepDownPhase.RELEASING_LEASE, DEADLINE, false, Optional.empty(), 0);

    private final Map<Store, Status> stores = new EnumMap<>(Store.class);
    private final List<GapCause> gapCauses = new ArrayList<>();
    private final GapReport gaps = new GapReport(gapCauses::add, () -> 0);
    private final Eligibility eligibility = new Eligibility(() -> 0, _ -> {}, true);
    private final WaitDiagnosis diagnosis = new WaitDiagnosis(
            Unused.of(DatabaseReadiness.class), this::status, eligibility, Optional::empty, Optional::empty);
    private final LeaderlessMonitor monitor = new LeaderlessMonitor(TIMING, diagnosis, this::status, gaps);

    @BeforeEach
    void join() {
        diagnosis.onJoined();
    }

    @Test
    void reportsNothingWhileLeaderIsKnown() {
        markUnreachable(Store.REDIS);
        var standby = new Role.Standby(
                OUR_BID,
                DEADLINE,
                DEADLINE,
                Optional.of(new Role.KnownLeader(LEADER, Deadline.after(TIMING.ttl(), 0))),
                0);

        assertThat(diagnosis.waitingFor(standby, 1)).isEmpty();
    }

    @Test
    void reportsFailedVerificationsWithCount() {
        var standby = standby(3);

        assertThat(diagnosis.waitingFor(standby, 0)).hasValueSatisfying(wait -> {
            assertThat(wait.code()).isEqualTo(Code.CANDIDACY);
            assertThat(wait.detail()).endsWith("(consecutive failures: 3)");
        });
    }

    @Test
    void doesNotBlameFailedVerificationFromEarlierElection() {
        var knownLeader = new Role.KnownLeader(LEADER, Deadline.after(TIMING.ttl(), 0));
        runIteration(new Role.Standby(OUR_BID, DEADLINE, DEADLINE, Optional.of(knownLeader), 1), 0);
        assertThat(waitCode(standby(1))).isEmpty();

        var verifying = new Role.Verifying(
                OUR_BID,
                LEADER,
                DEADLINE,
                DEADLINE,
                false,
                false,
                DEADLINE,
                DEADLINE,
                Optional.empty(),
                1,
                Optional.empty());
        onTransition(verifying, new Event.Tick(), new Step(STEPPING_DOWN, List.of()), 0);
        assertThat(waitCode(standby(2))).contains(Code.CANDIDACY);
    }

    @Test
    void reportsIneligibilityReasonOnlyWhenThereIsNoLeader() {
        eligibility.report(
                Eligibility.Source.APPLICATION, Optional.of(new Ineligibility.Unhealthy("its application fails")));

        assertThat(diagnosis.waitingFor(standby(3), 0)).hasValueSatisfying(wait -> {
            assertThat(wait.code()).isEqualTo(Code.APPLICATION);
            assertThat(wait.detail()).isEqualTo("its application fails");
        });
        assertThat(waitCode(leaderRenewedAt(0))).isEmpty();
    }

    @Test
    void reportsWhyLeaderCannotRenew() {
        var leader = SampleRoles.leader(
                OUR_BID, LEADER, DEADLINE, DEADLINE, DEADLINE, DEADLINE, DEADLINE, Renewals.GRANTED, Optional.empty());

        assertThat(waitCode(leader)).contains(Code.RENEWAL);
        assertThat(diagnosis.waitingFor(leader, -1)).isEmpty();
        markUnreachable(Store.POSTGRES);
        assertThat(waitCode(leader)).contains(Code.DATABASE_UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({"REDIS, REDIS_UNREACHABLE", "POSTGRES, DATABASE_UNREACHABLE", "READ_BACK, READ_BACK_UNREACHABLE"})
    void reportsUnreachableStoreWithError(Store store, Code code) {
        markUnreachable(store);

        assertThat(diagnosis.waitingFor(standby(0), 0)).hasValueSatisfying(wait -> {
            assertThat(wait.code()).isEqualTo(code);
            assertThat(wait.detail()).endsWith(" (08001)");
        });
        assertThat(waitCode(STEPPING_DOWN)).contains(code);
    }

    @ParameterizedTest
    @CsvSource({"GROUP, 4, LEASE", "FOREIGN, 4, IMPOSSIBLE_RECORD", "OTHER_DATABASE, 4, OTHER_DATABASE"})
    void reportsLeaseHeldByAnotherInstance(Origin origin, long seconds, Code code) {
        var holder = new LeaseHolder(new Bid("a", 1), Optional.empty(), origin);
        receive(new LeaseResponse.Rejected(holder, Term.NONE, Duration.ofSeconds(seconds), ""));

        assertThat(diagnosis.waitingFor(standby(0), 0)).hasValueSatisfying(wait -> {
            assertThat(wait.code()).isEqualTo(code);
            assertThat(wait.detail()).contains("a/1");
            assertThat(wait.remaining()).contains(Duration.ofSeconds(seconds));
        });
        assertThat(diagnosis
                        .waitingFor(standby(0), Duration.ofSeconds(seconds).toNanos())
                        .flatMap(Wait::remaining))
                .isEmpty();

        receive(new LeaseResponse.Granted(Term.NONE));
        assertThat(waitCode(standby(0))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4, TERM", "4000, IMPOSSIBLE_RECORD"})
    void reportsTermHeldByAnotherInstance(long seconds, Code code) {
        receive(new TermResponse.Rejected(Optional.of(LEADER), Duration.ofSeconds(seconds)));

        assertThat(waitCode(standby(0))).contains(code);
        assertThat(waitCode(STEPPING_DOWN)).contains(code);
    }

    @Test
    void reportsNothingForRejectionWithoutHolder() {
        receive(new TermResponse.Rejected(Optional.empty(), Duration.ZERO));

        assertThat(waitCode(standby(0))).isEmpty();
    }

    @Test
    void logsProlongedOutageAndRecoveryOnce() {
        markUnreachable(Store.REDIS);
        try (var log = new LogCapture(LeaderlessMonitor.class)) {
            runIteration(standby(0), 0);
            runIteration(standby(0), TWO_TTLS_NANOS - 1);
            assertThat(log.lines()).isEmpty();

            runIteration(standby(0), TWO_TTLS_NANOS);
            runIteration(standby(0), 3 * TWO_TTLS_NANOS);
            runIteration(leaderRenewedAt(4 * TWO_TTLS_NANOS), 4 * TWO_TTLS_NANOS);
            runIteration(standby(0), 5 * TWO_TTLS_NANOS);
            runIteration(new Role.Stopped(OUR_BID), 9 * TWO_TTLS_NANOS);

            assertThat(log.lines())
                    .containsExactly(
                            "WARN no leader observed for 18 s: Redis is not responding or is rejecting"
                                    + " writes (08001) waitingFor=redis_unreachable",
                            "INFO leader available again");
        }
    }

    private void receive(LeaseResponse response) {
        runIteration(new Event.LeaseResponded(OUR_BID, 0, response), standby(0), 0);
    }

    private void receive(TermResponse response) {
        runIteration(new Event.TermResponded(OUR_BID, 0, response), standby(0), 0);
    }

    private void runIteration(Role role, long now) {
        runIteration(new Event.Tick(), role, now);
    }

    private void runIteration(Event event, Role role, long now) {
        onTransition(role, event, new Step(role, List.of()), now);
    }

    private Optional<Code> waitCode(Role role) {
        return diagnosis.waitingFor(role, 0).map(Wait::code);
    }

    private void markUnreachable(Store store) {
        stores.put(store, new Status(false, Instant.EPOCH, Optional.of("08001"), Optional.empty()));
    }

    private static Role.Leader leaderRenewedAt(long now) {
        var later = Deadline.after(TIMING.ttl(), now);
        return SampleRoles.leader(
                OUR_BID, LEADER, later, later, later, later, later, Renewals.GRANTED, Optional.empty());
    }

    private static Role.Standby standby(int failedVerifications) {
        return new Role.Standby(OUR_BID, DEADLINE, DEADLINE, Optional.empty(), failedVerifications);
    }

    private void onTransition(Role before, Event event, Step step, long now) {
        diagnosis.onTransition(before, event, step, now);
        monitor.onTransition(before, event, step, now);
    }

    private Optional<Status> status(Store store) {
        return Optional.ofNullable(stores.get(store));
    }
}
