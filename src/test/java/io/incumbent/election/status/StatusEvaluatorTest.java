package io.incumbent.election.status;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.Pause;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.WaitingFor;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.RideThroughRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.election.history.WorkSnapshot.Holder;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.election.store.StoreError;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the default timing: a TTL of 9 s, a margin of 1 s, and a renewal every 3 s. */
class StatusEvaluatorTest {

    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final Duration TTL = Duration.ofSeconds(9);
    private static final String A = "web-0-1c9e04ab";
    private static final String B = "web-1-77aa01fe";

    private Optional<LeadershipState> local = Optional.empty();
    private Optional<Pause> pause = Optional.empty();
    private List<Entry> history = List.of();
    private WorkSnapshot work = WorkSnapshot.NONE;
    private boolean ridingThrough;
    private Optional<RideThroughRow> rideThrough = Optional.empty();
    private final Map<String, StoreError> storeErrors = new HashMap<>();
    private final Map<String, WorkKind> workKinds = new HashMap<>();
    private final Map<String, Instant> startTimes = new HashMap<>();

    @ParameterizedTest
    @CsvSource({A + ", LEADER", B + ", FOLLOWER"})
    void reportsRideThroughUntilTermIsRenewed(String reporter, PublicRole role) {
        ridingThrough = true;
        local = localState(reporter, role, true);

        assertThat(List.of(evaluate(Optional.empty()), evaluate(term(A, 60), instance(A, 60), instance(B, 1))))
                .allSatisfy(status -> {
                    assertThat(status.state()).isEqualTo(State.DEGRADED);
                    assertThat(status.title()).isEqualTo("Leader: web-0 (riding through a PostgreSQL outage)");
                    assertThat(status.outage()).isNull();
                });
        assertThat(evaluate(term(A, 1), instance(A, 1), instance(B, 1)).state()).isEqualTo(State.HEALTHY);
    }

    @Test
    void reportsLeaderThatResumedUnderSameTermAfterRedisOutage() {
        local = localState(B, PublicRole.FOLLOWER, true);
        history = List.of(gap(20, 11, 5.0, "redis_unreachable", null));

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1));

        assertThat(status.state()).isEqualTo(State.HEALTHY);
        assertThat(status.title()).isEqualTo("Leader: web-0");
        assertThat(status.reason()).contains("1 standby is available", "at most 9.5 s after a crash");
        assertThat(roles(status)).containsExactly(Role.LEADER, Role.STANDBY);
        assertThat(outage(status).description()).endsWith("could not renew its lease, and Redis was unavailable");
    }

    @Test
    void measuresCrashFromLastRenewalInStatusAndHistory() {
        var gap = gap(10, 1, 0.9997, "expired", null);
        history = List.of(gap);

        var outage = outage(evaluate(term(B, 1), instance(B, 1)));

        assertThat(outage)
                .isEqualTo(new Outage(ago(10), gap.to(), 9000, false, false, "web-0 crashed or lost connectivity"))
                .isEqualTo(Outages.annotate(gap, Optional.empty(), local).outage());
    }

    @Test
    void explainsOutageThatExceedsWorstCaseFailover() {
        var outage = Outages.of(gap(20, 11, 8.9, "expired", null));

        assertThat(outage.millis()).isEqualTo(11_100);
        assertThat(outage.description()).endsWith("no leader for another 2.1 s after its term expired");
    }

    @ParameterizedTest
    @CsvSource({
        "shutdown, true, 20",
        "stepped_down, true, 20",
        "failback, true, 20",
        "unhealthy, false, 20",
        "detached, false, 20",
        "failed, false, 20",
        "crashed, false, 2020"
    })
    void measuresGracefulReleaseFromTheRelease(String reason, boolean planned, long millis) {
        var outage = Outages.of(gap(7, 5, 4.98, reason, reason));

        assertThat(outage.planned()).isEqualTo(planned);
        assertThat(outage.millis()).isEqualTo(millis);
    }

    @Test
    void crashedLeaderCannotTakeOver() {
        var beforeTakeover = evaluate(term(A, 8.5), instance(A, 6), instance(B, 1));
        assertThat(beforeTakeover.state()).isEqualTo(State.NO_LEADER);
        assertThat(roles(beforeTakeover)).containsExactly(Role.NO_HEARTBEAT, Role.STANDBY);
        assertThat(outage(beforeTakeover).millis()).isEqualTo(8500);

        var crashed = instance(A, 7, "standing", false, Optional.of(ago(0.5)));
        var afterTakeover = evaluate(term(B, 0.4), crashed, instance(B, 0.4));
        assertThat(afterTakeover.state()).isEqualTo(State.NO_STANDBY);
        assertThat(afterTakeover.instances()).noneMatch(InstanceStatus::mayTakeOver);
        assertThat(afterTakeover.reason()).contains("web-0 (no heartbeat)");
        assertThat(afterTakeover.runbookUrl()).isEqualTo("docs/runbooks.md#incumbentnotakeover");
    }

    @Test
    void openGapTakesItsCauseFromReportingInstance() {
        local = localState(A, PublicRole.UNVERIFIED, false);
        var snapshot = snapshot(term(A, 30), instance(A, 1));

        var status = evaluate(Optional.of(snapshot));
        var entry = Outages.annotate(gap(30, 21, null, "expired", null), Optional.of(snapshot), local);

        assertThat(status.state()).isEqualTo(State.NO_LEADER);
        assertThat(status.action()).startsWith("Restore Redis.");
        assertThat(roles(status)).containsExactly(Role.SUSPENDED);
        assertThat(outage(status).description()).isEqualTo("web-0 could not renew its lease, and Redis is unavailable");
        assertThat(entry.outage()).isEqualTo(status.outage());
        assertThat(entry.entry().cause()).isEqualTo("redis_unreachable");
    }

    @Test
    void doesNotReportRunningHolderAsCrashedWithoutLocalState() {
        var status = evaluate(term(A, 30), instance(A, 1));

        assertThat(outage(status).description()).isEqualTo("web-0 could not renew its lease");
        assertThat(status.reportedBy()).isNull();
    }

    @Test
    void reportsOverdueRenewal() {
        var status = evaluate(term(A, 5), instance(A, 5), instance(B, 1));

        assertThat(status.state()).isEqualTo(State.DEGRADED);
        assertThat(status.title()).isEqualTo("Leader: web-0 (renewal overdue)");
    }

    @Test
    void onlyLeaderKnowsLeaderWithoutPostgresql() {
        local = localState(A, PublicRole.LEADER, true);
        var onLeader = evaluate(Optional.empty());
        assertThat(onLeader.state()).isEqualTo(State.DEGRADED);
        assertThat(requireNonNull(onLeader.leader()).instance()).isEqualTo(A);

        local = localState(B, PublicRole.FOLLOWER, true);
        var onStandby = evaluate(Optional.empty());
        assertThat(onStandby.state()).isEqualTo(State.UNKNOWN);
        assertThat(onStandby.leader()).isNull();
        assertThat(onStandby.instances()).isNull();
        assertThat(onStandby.action()).contains("PostgreSQL");
    }

    @Test
    void pauseIsTheStateWithLeaderAndTheCauseWithoutOne() {
        pause = Optional.of(new Pause(ago(60), Optional.of("upgrade")));

        var withLeader = evaluate(term(A, 1), instance(A, 1), instance(B, 1));
        assertThat(withLeader.state()).isEqualTo(State.PAUSED);
        assertThat(withLeader.reason()).contains("(reason: upgrade)");

        var afterCrash = evaluate(term(A, 20), instance(A, 20), instance(B, 1));
        assertThat(afterCrash.state()).isEqualTo(State.NO_LEADER);
        assertThat(afterCrash.action()).contains("incumbent resume");
    }

    @ParameterizedTest
    @CsvSource({
        "standing, false, STANDBY, transfer cordon",
        "cordoned, false, CORDONED, uncordon",
        "ineligible, true, COOLDOWN, uncordon",
        "ineligible, false, INELIGIBLE, ''",
        "unhealthy, false, UNHEALTHY, cordon",
        "detached, false, DETACHED, cordon",
        "draining, false, STOPPED, ''",
        "resting, false, INELIGIBLE, ''"
    })
    void offersOnlyActionsThatHaveAnEffect(String candidacy, boolean inCooldown, Role role, String actions) {
        var status = evaluate(term(A, 1), instance(B, 1, candidacy, inCooldown, Optional.empty()));

        assertThat(status.instances()).singleElement().satisfies(instance -> {
            assertThat(instance.role()).isEqualTo(role);
            assertThat(String.join(" ", instance.actions())).isEqualTo(actions);
        });
    }

    @Test
    void reasonDoesNotDependOnOrderOfHeartbeats() {
        assertThat(reasonWithCordonedStandbys(1, 2))
                .contains("No instance can take over")
                .isEqualTo(reasonWithCordonedStandbys(2, 1));
    }

    @Test
    void reasonOmitsKilledInstancesThatHaveBeenRestarted() {
        var killedLeader = "web-0-ffffffff";
        var killedStandby = "web-1-ffffffff";
        startTimes.put(killedLeader, ago(500));
        startTimes.put(killedStandby, ago(500));

        var status = evaluate(
                term(A, 1), instance(A, 1), instance(B, 60), instance(killedLeader, 300), instance(killedStandby, 300));

        assertThat(status.reason()).isEqualTo("web-0 holds term 7. No instance can take over: web-1 (no heartbeat).");
    }

    private String reasonWithCordonedStandbys(double firstHeartbeatAge, double secondHeartbeatAge) {
        return evaluate(
                        term(A, 1),
                        instance(A, 1),
                        instance("first-0a1b2c3d", firstHeartbeatAge, "cordoned", false, Optional.empty()),
                        instance("second-0a1b2c3d", secondHeartbeatAge, "cordoned", false, Optional.empty()))
                .reason();
    }

    @Test
    void reportsGroupThatNeverHadLeader() {
        var status = evaluate(Optional.of(new GroupSnapshot(NOW, true, Optional.empty(), List.of())));

        assertThat(status.state()).isEqualTo(State.NO_LEADER);
        assertThat(status.action()).isEqualTo("Start an instance.");
        assertThat(status.outage()).isNull();
    }

    @Test
    void failingWorkOutranksPauseAndMissingStandbyButNotMissingLeader() {
        pause = Optional.of(new Pause(ago(60), Optional.empty()));
        var failures = Collections.nCopies(
                3, new Failure(7, A, "host", ago(25), "exited", 3, true, Optional.of(Duration.ZERO), Duration.ZERO));
        work = new WorkSnapshot(
                NOW,
                Optional.of(new Holder(7, TTL, Optional.of("running"), Optional.empty(), List.of())),
                Optional.empty(),
                failures);

        var withLeader = evaluate(term(A, 1), instance(A, 1));
        assertThat(withLeader.state()).isEqualTo(State.DEGRADED);
        assertThat(withLeader.reason()).contains("keeps failing", "failover is paused");
        assertThat(withLeader.work()).isEqualTo(new GroupStatus.Work("running", true, failures));

        var afterCrash = evaluate(term(A, 20), instance(A, 20));
        assertThat(afterCrash.state()).isEqualTo(State.NO_LEADER);
        assertThat(afterCrash.reason()).contains("keeps failing");
        assertThat(afterCrash.work()).isEqualTo(new GroupStatus.Work(null, true, failures));
    }

    @Test
    void leaderWithoutWorkIsDegradedWhileALiveMemberHasWork() {
        workKinds.put(B, WorkKind.SESSION);

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1, "detached", false, Optional.empty()));

        assertThat(status.state()).isEqualTo(State.DEGRADED);
        assertThat(status.problems()).containsExactly(Problem.LEADER_WITHOUT_WORK);
        assertThat(status.reason()).contains("web-0 has neither a program nor a session socket", "web-1 (waiting");
        assertThat(status.action()).contains("Start the application", "incumbent.application.socket");
        assertThat(evaluate(term(A, 1), instance(A, 1), instance(B, 10)).problems())
                .isEmpty();
    }

    @Test
    void standbyWithoutWorkIsNotAvailable() {
        workKinds.put(A, WorkKind.PROGRAM);

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1));

        assertThat(status.state()).isEqualTo(State.NO_STANDBY);
        assertThat(status.reason()).endsWith("web-1 (no program or session socket).");
    }

    @Test
    void standbyWithStoreErrorIsNotAvailable() {
        storeErrors.put(B, new StoreError("postgres", "password-refused"));

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1));

        assertThat(status.state()).isEqualTo(State.NO_STANDBY);
        assertThat(status.title()).isEqualTo("Leader: web-0 (no standby available) (standby cannot use PostgreSQL)");
        assertThat(status.reason())
                .isEqualTo("web-0 holds term 7. No instance can take over: web-1 (store error)."
                        + " web-1 cannot use PostgreSQL (password-refused).");
        assertThat(status.action()).startsWith("Read the standby's log");
        assertThat(status.problems()).containsExactly(Problem.STANDBY_STORE_ERROR);
        assertThat(requireNonNull(status.instances()).getLast())
                .extracting(InstanceStatus::mayTakeOver, InstanceStatus::roleLabel, InstanceStatus::actions)
                .containsExactly(false, "PostgreSQL error: password-refused", List.of("transfer", "cordon"));
        assertThat(evaluate(term(A, 20), instance(A, 20), instance(B, 1)).reason())
                .endsWith("web-1 cannot use PostgreSQL (password-refused).");
    }

    @Test
    void silentStandbyKeepsItsStoreErrorUntilAnInstanceStartsOrADayHasPassed() {
        storeErrors.put(B, new StoreError("postgres", "password-refused"));

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 60));

        assertThat(status.reason())
                .endsWith("web-1 (no heartbeat). web-1 could not use PostgreSQL (password-refused) at its last"
                        + " heartbeat.");
        assertThat(status.action()).startsWith("Read the standby's log");
        assertThat(status.problems()).containsExactly(Problem.STANDBY_STORE_ERROR);

        var replacement = "web-1-0a1b2c3d";
        startTimes.put(replacement, ago(30));
        assertThat(evaluate(term(A, 1), instance(A, 1), instance(B, 60), instance(replacement, 1))
                        .problems())
                .isEmpty();

        startTimes.put(A, ago(100_000));
        startTimes.put(B, ago(100_000));
        assertThat(evaluate(term(A, 1), instance(A, 1), instance(B, 86_399)).problems())
                .isNotEmpty();
        assertThat(evaluate(term(A, 1), instance(A, 1), instance(B, 86_400)).problems())
                .isEmpty();
    }

    @Test
    void storeErrorNeedsAttentionAlthoughAnotherStandbyIsAvailable() {
        storeErrors.put(A, new StoreError("redis", "left-from-before-the-election"));
        storeErrors.put(B, new StoreError("redis", "unreachable"));

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1), instance("web-2-0a1b2c3d", 1));

        assertThat(status.state()).isEqualTo(State.HEALTHY);
        assertThat(status.standbys()).isOne();
        assertThat(status.reason()).endsWith("after a crash. web-1 cannot use Redis (unreachable).");
        assertThat(status.problems()).containsExactly(Problem.STANDBY_STORE_ERROR);
        assertThat(status.runbook()).isEqualTo("IncumbentNoTakeover");
    }

    @ParameterizedTest
    @CsvSource({
        "42, 300, HEALTHY, work starting for 42 s",
        "300, 300, HEALTHY, work starting for 5 min",
        "301, 300, DEGRADED, work not ready for 5 min 1 s",
        "301, , HEALTHY, work starting for 5 min 1 s",
        ", , HEALTHY, work starting"
    })
    void saysHowLongWorkHasBeenStarting(@Nullable Long elapsed, @Nullable Long timeout, State state, String label) {
        var start = Optional.ofNullable(elapsed)
                .map(it -> new WorkStart(
                        Duration.ofSeconds(it), Optional.ofNullable(timeout).map(Duration::ofSeconds)));
        work = new WorkSnapshot(
                NOW,
                Optional.of(new Holder(7, TTL, Optional.of("starting"), start, List.of())),
                Optional.empty(),
                List.of());

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1));

        boolean late = state == State.DEGRADED;
        assertThat(status.state()).isEqualTo(state);
        assertThat(status.title()).isEqualTo("Leader: web-0 (" + label + ")");
        assertThat(status.problems()).isEqualTo(late ? List.of(Problem.WORK_FAILING) : List.of());
        assertThat(new WorkHealth(work).consecutiveFailures()).isEqualTo(late ? 3 : 0);
    }

    @Test
    void doesNotClaimThatWorkRunsDuringRideThrough() {
        ridingThrough = true;
        local = localState(B, PublicRole.FOLLOWER, true);
        var lastSaved = new Holder(7, TTL, Optional.of("running"), Optional.empty(), List.of());
        work = new WorkSnapshot(NOW, Optional.of(lastSaved), Optional.empty(), List.of());

        var status = evaluate(term(A, 60), instance(A, 60), instance(B, 1));

        assertThat(status.work()).isNull();
        assertThat(status.reason())
                .doesNotContain("continues")
                .endsWith("The state of its work is unknown during the outage, so check the log on host host.");
    }

    @Test
    void reportsUnsafeRideThrough() {
        rideThrough = Optional.of(
                new RideThroughRow(Optional.empty(), Optional.of("The setting is too low."), Optional.of("unsafe")));

        var status = evaluate(term(A, 1), instance(A, 1), instance(B, 1));

        assertThat(status.state()).isEqualTo(State.HEALTHY);
        assertThat(status.title()).isEqualTo("Leader: web-0 (ride-through unsafe)");
        assertThat(status.reason()).endsWith("The setting is too low.");
        assertThat(status.runbook()).isEqualTo("IncumbentRideThroughUnavailable");
    }

    @Test
    void otherFindingsDegradeOnlyAnOtherwiseHealthyGroup() {
        var other = List.of(Finding.degraded(Problem.DELIVERIES_FAILING, "deliveries failing", "They fail.")
                .withAction("Check the target."));
        var withStandby = snapshot(term(A, 1), instance(A, 1), instance(B, 1));
        var alone = snapshot(term(A, 1), instance(A, 1));

        assertThat(StatusEvaluator.evaluate(evidence(Optional.of(withStandby)), other))
                .extracting(GroupStatus::state, GroupStatus::title, GroupStatus::action, GroupStatus::problems)
                .containsExactly(
                        State.DEGRADED,
                        "Leader: web-0 (deliveries failing)",
                        "Check the target.",
                        List.of(Problem.DELIVERIES_FAILING));
        assertThat(StatusEvaluator.evaluate(evidence(Optional.of(alone)), other))
                .extracting(GroupStatus::state, GroupStatus::title, GroupStatus::action, GroupStatus::problems)
                .containsExactly(
                        State.NO_STANDBY,
                        "Leader: web-0 (no standby available) (deliveries failing)",
                        "Start another instance.",
                        List.of(Problem.DELIVERIES_FAILING));
    }

    private GroupStatus evaluate(TermRow term, InstanceRow... instances) {
        return evaluate(Optional.of(snapshot(term, instances)));
    }

    private GroupStatus evaluate(Optional<GroupSnapshot> snapshot) {
        return StatusEvaluator.evaluate(evidence(snapshot));
    }

    private Evidence evidence(Optional<GroupSnapshot> snapshot) {
        return new Evidence(
                "orders",
                NOW,
                local,
                snapshot,
                history,
                List.of(),
                work,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static GroupSnapshot snapshot(TermRow term, InstanceRow... instances) {
        return new GroupSnapshot(NOW, true, Optional.of(term), List.of(instances));
    }

    private static List<Role> roles(GroupStatus status) {
        return requireNonNull(status.instances()).stream()
                .map(InstanceStatus::role)
                .toList();
    }

    private static Outage outage(GroupStatus status) {
        return requireNonNull(status.outage());
    }

    private static Instant ago(double seconds) {
        return NOW.minusNanos(Math.round(seconds * 1e9));
    }

    private TermRow term(String holder, double renewalAge) {
        var renewedAt = ago(renewalAge);
        return new TermRow(
                7,
                holder,
                "host",
                ago(100),
                renewedAt,
                renewedAt.plus(TTL),
                Optional.of(TTL),
                Optional.empty(),
                Optional.empty(),
                pause,
                false);
    }

    private InstanceRow instance(String id, double heartbeatAge) {
        return instance(id, heartbeatAge, "standing", false, Optional.empty());
    }

    private InstanceRow instance(
            String id, double heartbeatAge, String candidacy, boolean inCooldown, Optional<Instant> termExpiredAt) {
        return new InstanceRow(
                id,
                Optional.empty(),
                "host",
                "1",
                Optional.empty(),
                startTimes.getOrDefault(id, ago(200)),
                ago(heartbeatAge),
                Duration.ofSeconds(30),
                candidacy,
                0,
                workKinds.getOrDefault(id, WorkKind.NONE),
                inCooldown,
                termExpiredAt,
                Optional.of(TTL),
                Optional.of(Duration.ofSeconds(1)),
                Optional.of(Duration.ofSeconds(3)),
                rideThrough,
                Optional.ofNullable(storeErrors.get(id)));
    }

    /** Returns a gap of instance {@link #A}. The times are in seconds before now. */
    private static Entry gap(
            double renewed, double from, @Nullable Double to, String cause, @Nullable String releaseReason) {
        return new Entry(
                LeadershipQueries.GAP,
                7,
                A,
                "host",
                ago(from),
                to == null ? null : ago(to),
                from - (to == null ? 0 : to),
                null,
                null,
                cause,
                null,
                null,
                ago(renewed),
                null,
                releaseReason,
                null,
                false,
                false);
    }

    /** Returns the state of an instance that knows {@link #A} as the leader, unless it cannot reach Redis. */
    private Optional<LeadershipState> localState(String id, PublicRole role, boolean reachesRedis) {
        var redis = new OutageLog.Status(reachesRedis, NOW, Optional.empty(), Optional.empty());
        var waitingFor = new WaitingFor("redis_unreachable", "Redis is not responding", NOW, Optional.empty());
        var leader = new LeaderRecord(new Bid(A, 1), new Term(7), "host", ago(100));
        return Optional.of(new LeadershipState(
                "orders",
                id,
                role,
                role == PublicRole.LEADER ? Optional.of(leader.term()) : Optional.empty(),
                Duration.ZERO,
                reachesRedis ? Optional.of(leader) : Optional.empty(),
                1,
                reachesRedis ? Optional.empty() : Optional.of(waitingFor),
                new LeadershipState.Stores(Optional.of(redis), Optional.empty()),
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                Duration.ofMillis(9500),
                ridingThrough,
                false));
    }
}
