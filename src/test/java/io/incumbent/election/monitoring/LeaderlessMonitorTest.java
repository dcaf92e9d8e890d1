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
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.election.store.Unused;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.logging.OutageLog.Status;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests why an instance reports that it has no leader, and when it logs that. The monitor logs what
 * {@link WaitDiagnosis} determines, so both receive every transition. Times are in nanoseconds.
 */
class LeaderlessMonitorTest {

    private static final Duration TTL = Duration.ofSeconds(9);
    private static final long WARNING_DELAY = TTL.multipliedBy(2).toNanos();
    private static final long NOW = 0;
    private static final Deadline EXPIRES_NOW = new Deadline(NOW);

    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final Bid OTHER_BID = new Bid("a", 1);
    private static final LeaderRecord LEADER = new LeaderRecord(OTHER_BID, new Term(1), "host", Instant.EPOCH);

    private static final Role.Standby STANDBY = standbyWithFailedVerifications(0);
    private static final Role STEPPING_DOWN = steppingDownUnverified();

    private final Map<Store, Status> stores = new EnumMap<>(Store.class);
    private final Eligibility eligibility = new Eligibility(() -> NOW, _ -> {}, true);
    private final WaitDiagnosis diagnosis =
            new WaitDiagnosis(Unused.of(DatabaseReadiness.class), this::status, eligibility, Optional::empty);
    private final LeaderlessMonitor monitor =
            new LeaderlessMonitor(timing(), diagnosis, this::status, new GapReport(_ -> {}, () -> NOW));

    @BeforeEach
    void join() {
        diagnosis.onJoined();
    }

    @Test
    void reportsNothingWhileLeaderIsKnown() {
        markUnreachable(Store.REDIS);

        assertThat(diagnosis.waitingFor(withKnownLeader(STANDBY), NOW + 1)).isEmpty();
    }

    @Test
    void reportsFailedVerificationsWithCount() {
        var wait = diagnosis.waitingFor(standbyWithFailedVerifications(3), NOW).orElseThrow();

        assertThat(wait.code()).isEqualTo(Code.CANDIDACY);
        assertThat(wait.detail()).endsWith("(consecutive failures: 3)");
    }

    @Test
    void doesNotBlameFailedVerificationFromEarlierElection() {
        // Another instance has been the leader since this one failed to verify a term.
        tick(withKnownLeader(standbyWithFailedVerifications(1)), NOW);
        assertThat(waitCode(standbyWithFailedVerifications(1))).isEmpty();

        // In the next election, this instance fails again.
        transition(verifyingAfterOneFailure(), new Event.Tick(), STEPPING_DOWN, NOW);
        assertThat(waitCode(standbyWithFailedVerifications(2))).contains(Code.CANDIDACY);
    }

    @Test
    void reportsIneligibilityReasonOnlyWhenThereIsNoLeader() {
        eligibility.report(
                Eligibility.Source.APPLICATION, Optional.of(new Ineligibility.Unhealthy("its application fails")));

        var wait = diagnosis.waitingFor(standbyWithFailedVerifications(3), NOW).orElseThrow();

        assertThat(wait.code()).isEqualTo(Code.APPLICATION);
        assertThat(wait.detail()).isEqualTo("its application fails");
        assertThat(waitCode(leaderRenewedAt(NOW))).isEmpty();
    }

    @Test
    void reportsWhyLeaderCannotRenew() {
        var leader = leaderValidUntil(EXPIRES_NOW);

        assertThat(diagnosis.waitingFor(leader, NOW - 1)).isEmpty();
        assertThat(waitCode(leader)).contains(Code.RENEWAL);

        markUnreachable(Store.POSTGRES);
        assertThat(waitCode(leader)).contains(Code.DATABASE_UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({"REDIS, REDIS_UNREACHABLE", "POSTGRES, DATABASE_UNREACHABLE", "READ_BACK, READ_BACK_UNREACHABLE"})
    void reportsUnreachableStoreWithError(Store store, Code code) {
        markUnreachable(store);

        var wait = diagnosis.waitingFor(STANDBY, NOW).orElseThrow();

        assertThat(wait.code()).isEqualTo(code);
        assertThat(wait.detail()).endsWith(" (08001)");
        assertThat(waitCode(STEPPING_DOWN)).contains(code);
    }

    @ParameterizedTest
    @CsvSource({"GROUP, LEASE", "FOREIGN, IMPOSSIBLE_RECORD", "OTHER_DATABASE, OTHER_DATABASE"})
    void reportsLeaseHeldByAnotherInstance(Origin origin, Code code) {
        var remaining = Duration.ofSeconds(4);
        var holder = new LeaseHolder(OTHER_BID, Optional.empty(), origin);
        receive(new LeaseResponse.Rejected(holder, Term.NONE, remaining, ""));

        var wait = diagnosis.waitingFor(STANDBY, NOW).orElseThrow();
        assertThat(wait.code()).isEqualTo(code);
        assertThat(wait.detail()).contains("a/1");
        assertThat(wait.remaining()).contains(remaining);

        var waitAtExpiry = diagnosis.waitingFor(STANDBY, NOW + remaining.toNanos());
        assertThat(waitAtExpiry.flatMap(Wait::remaining)).isEmpty();

        receive(new LeaseResponse.Granted(Term.NONE));
        assertThat(waitCode(STANDBY)).isEmpty();
    }

    /** No instance can have written a term that lasts longer than the maximum TTL. */
    @ParameterizedTest
    @CsvSource({"4, TERM", "4000, IMPOSSIBLE_RECORD"})
    void reportsTermHeldByAnotherInstance(long remainingSeconds, Code code) {
        receive(new TermResponse.Rejected(Optional.of(LEADER), Duration.ofSeconds(remainingSeconds)));

        assertThat(waitCode(STANDBY)).contains(code);
        assertThat(waitCode(STEPPING_DOWN)).contains(code);
    }

    @Test
    void reportsNothingForRejectionWithoutHolder() {
        receive(new TermResponse.Rejected(Optional.empty(), Duration.ZERO));

        assertThat(waitCode(STANDBY)).isEmpty();
    }

    @Test
    void logsProlongedOutageAndRecoveryOnce() {
        markUnreachable(Store.REDIS);
        try (var log = new LogCapture(LeaderlessMonitor.class)) {
            tick(STANDBY, NOW);
            tick(STANDBY, WARNING_DELAY - 1);
            assertThat(log.lines()).isEmpty();

            tick(STANDBY, WARNING_DELAY); // Logs the warning.
            tick(STANDBY, 3 * WARNING_DELAY); // Does not repeat it.

            long electedAt = 4 * WARNING_DELAY;
            tick(leaderRenewedAt(electedAt), electedAt); // Logs the recovery.

            // Another outage begins, but an instance that has stopped does not warn about it.
            tick(STANDBY, 5 * WARNING_DELAY);
            tick(new Role.Stopped(OUR_BID), 9 * WARNING_DELAY);

            assertThat(log.lines())
                    .containsExactly(
                            "WARN no leader observed for 18 s: Redis is not responding or is rejecting"
                                    + " writes (08001) waitingFor=redis_unreachable",
                            "INFO leader available again");
        }
    }

    private Optional<Code> waitCode(Role role) {
        return diagnosis.waitingFor(role, NOW).map(Wait::code);
    }

    private void receive(LeaseResponse response) {
        transition(STANDBY, new Event.LeaseResponded(OUR_BID, NOW, response), STANDBY, NOW);
    }

    private void receive(TermResponse response) {
        transition(STANDBY, new Event.TermResponded(OUR_BID, NOW, response), STANDBY, NOW);
    }

    private void tick(Role role, long time) {
        transition(role, new Event.Tick(), role, time);
    }

    private void transition(Role before, Event event, Role after, long time) {
        var step = new Step(after, List.of());
        diagnosis.onTransition(before, event, step, time);
        monitor.onTransition(before, event, step, time);
    }

    private void markUnreachable(Store store) {
        boolean reachable = false;
        stores.put(store, new Status(reachable, Instant.EPOCH, Optional.of("08001"), Optional.empty()));
    }

    private Optional<Status> status(Store store) {
        return Optional.ofNullable(stores.get(store));
    }

    private static Role.Standby standbyWithFailedVerifications(int count) {
        return new Role.Standby(OUR_BID, EXPIRES_NOW, EXPIRES_NOW, Optional.empty(), count);
    }

    private static Role.Standby withKnownLeader(Role.Standby standby) {
        var leader = new Role.KnownLeader(LEADER, Deadline.after(TTL, NOW));
        return new Role.Standby(
                standby.bid(),
                standby.bidAt(),
                standby.notBefore(),
                Optional.of(leader),
                standby.failedVerifications());
    }

    private static Role.Leader leaderRenewedAt(long time) {
        return leaderValidUntil(Deadline.after(TTL, time));
    }

    private static Role.Leader leaderValidUntil(Deadline end) {
        return SampleRoles.leader(OUR_BID, LEADER, end, end, end, end, end, Renewals.GRANTED, Optional.empty());
    }

    private static Role.Verifying verifyingAfterOneFailure() {
        boolean stored = false;
        boolean verified = false;
        int failedVerifications = 1;
        var end = EXPIRES_NOW;
        return new Role.Verifying(
                OUR_BID,
                LEADER,
                end,
                end,
                stored,
                verified,
                end,
                end,
                Optional.empty(),
                failedVerifications,
                Optional.empty());
    }

    private static Role.SteppingDown steppingDownUnverified() {
        boolean stopping = false;
        var phase = Role.StepDownPhase.RELEASING_LEASE;
        return new Role.SteppingDown(OUR_BID, EndReason.UNVERIFIED, phase, EXPIRES_NOW, stopping, Optional.empty(), 0);
    }

    /** Only the TTL matters to the monitor. */
    private static Timing timing() {
        return new Timing(
                TTL,
                Duration.ofSeconds(3),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Timing.RedisOutage.STEP_DOWN);
    }
}
