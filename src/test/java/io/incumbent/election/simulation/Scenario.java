package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.SimulationParameters.Feature;
import io.incumbent.election.simulation.SlowStopScripts.Change;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A family of runs, with one run for each seed. A swarm scenario injects random faults. A directed scenario follows a
 * script instead, to reach a state that random faults rarely produce.
 *
 * @param seeds how many seeds, counting from zero, belong to the fixed set of runs
 * @param workloads the kinds of work, of which each run has one
 */
record Scenario(String name, int seeds, List<Workload> workloads, Group group, Consumer<Simulation> script) {

    /** Where the configuration of the group comes from. */
    sealed interface Group {}

    /** @param precondition the parameters that the scenario needs */
    record Drawn(Predicate<SimulationParameters> precondition, boolean randomFaults, boolean ridesThrough)
            implements Group {
        Drawn(Predicate<SimulationParameters> precondition, boolean randomFaults) {
            this(precondition, randomFaults, false);
        }
    }

    /** Each run starts with one of the setups, after it has settled. */
    record Chosen(List<Setup> setups) implements Group {}

    private static final Duration FAILBACK_DELAY = Duration.ofSeconds(7);
    private static final Group RANKED = inBothModes(mode -> Setup.of(mode, 2, 1, 0));
    private static final Group TWO_PREFERRED = inBothModes(mode -> Setup.of(mode, 1, 1, 0));
    private static final Group FAILING_BACK =
            inBothModes(mode -> Setup.of(mode, 2, 1, 0).withFailback(Duration.ofSeconds(3)));
    private static final Group PAIR = inBothModes(mode -> Setup.of(mode, 0, 0));
    private static final Group LAST_PREFERRED =
            inBothModes(mode -> Setup.of(mode, 0, 1).withFailback(FAILBACK_DELAY));
    private static final Group TWO_TO_FIVE = new Chosen(
            Stream.concat(twoToFive(Mode.REDIS), twoToFive(Mode.POSTGRESQL)).toList());

    private static final List<Workload> NO_WORK = List.of(Workload.NONE);
    private static final List<Workload> ANY_WORK = List.of(Workload.NONE, Workload.SESSION, Workload.PROGRAM);
    private static final List<Workload> ANY_SESSION = List.of(Workload.REPORTING_SESSION);
    private static final List<Workload> EXITING = List.of(Workload.PROGRAM, Workload.CONTAINER_PROGRAM);
    private static final List<Workload> CRASHING = List.of(Workload.PROGRAM, Workload.CRASHING_SESSION);

    private static final Predicate<SimulationParameters> REDIS = it -> it.mode() == Mode.REDIS;
    private static final Predicate<SimulationParameters> PLAIN =
            REDIS.and(it -> it.feature() == Feature.NONE && !it.mixedTimings() && !it.reusedIds());
    private static final Predicate<SimulationParameters> UNIQUE_IDS = REDIS.and(it -> !it.reusedIds());
    private static final Predicate<SimulationParameters> SWITCHING =
            uses(Feature.NONE).and(it -> it.mode() == Mode.SWITCHING && it.instanceCount() >= 3 && !it.restarts());
    private static final Predicate<SimulationParameters> SWITCHING_SLOWLY = SWITCHING.and(
            it -> !it.mixedTimings() && it.timing().renewInterval().toSeconds() >= 10);
    private static final Predicate<SimulationParameters> LOSSY_REDIS = REDIS.and(it -> it.hasUnreliableRedis());
    private static final Predicate<SimulationParameters> LOSSY_POSTGRESQL =
            PLAIN.and(it -> it.hasUnreliablePostgresql());
    private static final Predicate<SimulationParameters> NEEDS_LEASE =
            PLAIN.and(it -> it.timing().redisOutage() == RedisOutage.STEP_DOWN);
    private static final Predicate<SimulationParameters> RELIABLE_CLOCKS =
            UNIQUE_IDS.and(it -> !it.hasUnreliableRedis() && !it.hasUnreliablePostgresql());
    private static final Predicate<SimulationParameters> MIXED_TIMINGS = SimulationParameters::mixedTimings;
    private static final Predicate<SimulationParameters> RESTARTS = PLAIN.and(SimulationParameters::restarts);
    private static final Predicate<SimulationParameters> MAX_DRIFT = it -> it.drift() > 0 && it.extremeRates();
    private static final Predicate<SimulationParameters> SMALL = PLAIN.and(it -> it.instanceCount() == 3);
    private static final Predicate<SimulationParameters> LONG_TTL =
            PLAIN.and(it -> it.drift() == 0 && it.timing().ttl().toSeconds() >= 9);
    private static final Predicate<SimulationParameters> SLOW_POLLS =
            SMALL.and(it -> it.drift() == 0 && it.timing().renewInterval().toSeconds() >= 10);

    static final List<Scenario> ALL = List.of(
            new Scenario("swarm", 300, List.of(Workload.NONE), new Drawn(_ -> true, true), Simulation::runSwarm),
            new Scenario("sessions", 60, List.of(Workload.SESSION), new Drawn(_ -> true, true), Simulation::runSwarm),
            directed("paused-renewal", 10, _ -> true, FaultScripts::pauseDuringRenewal),
            directed("frozen-renewal", 20, _ -> true, FaultScripts::freezeDuringRenewal),
            directed("drift", 30, MAX_DRIFT.and(it -> it.mode() == Mode.POSTGRESQL), FaultScripts::pauseEachLeader),
            directed("overflow", 10, SimulationParameters::clockNearOverflow, FaultScripts::pauseUntilClockOverflows),
            directed("lease-lost", 30, LOSSY_REDIS.and(PLAIN).and(MAX_DRIFT), FaultScripts::loseLeaseOfIsolatedLeader),
            directed("foreign-lease", 12, LOSSY_REDIS.and(MIXED_TIMINGS), FaultScripts::overwriteLeaseOfIsolatedLeader),
            directed("clocks-back", 12, MIXED_TIMINGS, FaultScripts::extendRecordsOfIsolatedLeader),
            directed("open-write", 10, _ -> true, FaultScripts::writeAcrossStepDown),
            directed("second-process", 10, RESTARTS, FaultScripts::startSecondProcesses),
            directed("reused-id", 10, SimulationParameters::reusedIds, FaultScripts::restartWithReleasedId),
            directed("maintenance", 10, uses(Feature.OPERATORS), FaultScripts::pauseElectionDuringClaim),
            paused("paused-cut-off", 32, TWO_TO_FIVE, PauseScripts::cutOffLeader),
            paused(
                    "paused-promotion",
                    16,
                    new Chosen(twoToFive(Mode.REDIS).toList()),
                    PauseScripts::promoteBeforeLeaderReconnects),
            paused("paused-resume", 8, TWO_TO_FIVE, PauseScripts::resumeAfterCrash),
            paused("paused-release", 8, TWO_TO_FIVE, PauseScripts::releaseExpiredTerm),
            paused("paused-release-outage", 8, TWO_TO_FIVE, PauseScripts::releaseDuringOutage),
            directed("late-release", 10, LOSSY_POSTGRESQL, FaultScripts::releaseEarlierBid),
            directed("claim-lost", 10, LOSSY_POSTGRESQL, FaultScripts::loseClaimBeforeReadBack),
            directed("term-lost", 10, LOSSY_POSTGRESQL, FaultScripts::loseTermOfLeader),
            directed("uncached-term-lost", 20, LOSSY_POSTGRESQL, FaultScripts::loseTermThatRedisMissed),
            directed("old-term-restored", 10, LOSSY_POSTGRESQL, FaultScripts::restoreTermOfPausedLeader),
            directed("partial-renewal", 12, LOSSY_POSTGRESQL, FaultScripts::expireTermAfterPartialRenewal),
            directed("corrupt-term", 30, LOSSY_REDIS.and(PLAIN), FaultScripts::corruptTermAfterCrash),
            directed("late-renewal", 10, _ -> true, FaultScripts::renewAfterRelease),
            directed("late-successor", 10, PLAIN, FaultScripts::delaySuccessor),
            directed("failed-nomination", 10, PLAIN, FaultScripts::failNomination),
            directed("crash-loop", 10, PLAIN, FaultScripts::handOverAfterCrashLoop),
            session("session-failed-nomination", 20, PLAIN, FaultScripts::failNomination),
            session("session-late-response", 10, PLAIN, FaultScripts::pauseApplicationDuringRequest),
            session("session-restart", 20, RESTARTS, FaultScripts::restartUnderPausedApplication),
            session("session-step-down", 10, PLAIN, FaultScripts::stepDownUnderPausedApplication),
            session("session-error", 20, PLAIN, FaultScripts::breakConnectionOfHungApplication),
            session("session-hang", 10, PLAIN, FaultScripts::shutDownUnderHungApplication),
            recovery("commands", 40, uses(Feature.OPERATORS), RecoveryCheck::checkCommands),
            recovery("crash", 10, PLAIN, RecoveryCheck::checkCrash),
            recovery("restart", 20, RESTARTS, RecoveryCheck::checkCrash),
            recovery("step-down", 5, PLAIN, RecoveryCheck::checkStepDown),
            recovery("outage", 5, PLAIN, RecoveryCheck::checkStoreOutage),
            recovery("partition", 20, PLAIN, RecoveryCheck::checkPartition),
            recovery("slow-link", 20, PLAIN, RecoveryCheck::checkSlowLink),
            recovery("blocked-renewals", 36, uses(Feature.NONE), RecoveryCheck::checkBlockedRenewals),
            recovery("dead-standby", 20, PLAIN, it -> it.deadStandby().checkHandover()),
            recovery("dead-successor", 40, PLAIN, it -> it.deadStandby().checkDeadSuccessor()),
            new Scenario(
                    "dead-bidder",
                    12,
                    List.of(Workload.NONE),
                    new Drawn(SWITCHING, false),
                    it -> new RecoveryCheck(it).deadStandby().checkDuringSwitch()),
            recovery("endless-record", 60, SLOW_POLLS, RecoveryCheck::checkNonExpiringRecord),
            recovery("copied-database", 40, SMALL, RecoveryCheck::checkCopiedDatabase),
            recovery("unhealthy", 20, uses(Feature.HEALTH_CHECKS), RecoveryCheck::checkUnhealthyApplications),
            outageSwarm("outage-swarm", 40, OutageScripts::runSwarm),
            outage("outage-shutdown", 12, ANY_WORK, OutageScripts::shutDownStandby),
            outage("outage-notifications", 3, ANY_WORK, OutageScripts::loseNotifications),
            outage("outage-step-down", 5, NO_WORK, OutageScripts::stepDownAfterOutage),
            outage("outage-limit", 2, NO_WORK, OutageScripts::exceedLimit),
            outage("outage-leader-only", 18, ANY_WORK, OutageScripts::cutOffLeader),
            outage("outage-row-lock", 3, ANY_WORK, OutageScripts::lockRow),
            outage(
                    "outage-late-reconnect",
                    6,
                    ANY_WORK,
                    new Drawn(LONG_TTL, false, true),
                    OutageScripts::reconnectLate),
            outage("outage-stale-heartbeats", 8, NO_WORK, OutageScripts::partitionAfterOutage),
            outage(
                    "outage-two-primaries",
                    24,
                    ANY_WORK,
                    new Drawn(UNIQUE_IDS.and(MIXED_TIMINGS).and(uses(Feature.NONE)), false, true),
                    OutageScripts::partitionDuringOutage),
            zones("zones", 24, ANY_WORK, ZoneScripts::failAnyZone),
            zones("zone-forgotten-standbys", 6, ANY_WORK, ZoneScripts::forgetStandbys),
            zones("zone-restart", 3, ANY_WORK, ZoneScripts::restartInIsolation),
            zones("zone-lost-terms", 3, NO_WORK, ZoneScripts::returnWithLostTerms),
            zones("zone-unknown-standbys", 9, ANY_WORK, ZoneScripts::partitionFromUnknownStandbys),
            zones("zone-lost-renewal", 8, NO_WORK, ZoneScripts::loseUnacknowledgedRenewal),
            zones("zone-elected-standby", 6, ANY_WORK, ZoneScripts::electIsolatedStandby),
            new Scenario(
                    "zone-elected-standby-step-down",
                    6,
                    ANY_WORK,
                    new Drawn(PLAIN, false),
                    it -> new ZoneScripts(it).electIsolatedStandby()),
            new Scenario(
                    "zones-step-down", 6, ANY_WORK, new Drawn(PLAIN, false), it -> new ZoneScripts(it).failAnyZone()),
            promotion("promotion-swarm", 30, new Drawn(RELIABLE_CLOCKS, true), PromotionScripts::runSwarm),
            promotion("promotion-lost-successor", 16, new Drawn(PLAIN, false), PromotionScripts::loseSuccessor),
            promotion(
                    "promotion-mixed-timings",
                    12,
                    new Drawn(UNIQUE_IDS.and(MIXED_TIMINGS).and(uses(Feature.NONE)), false),
                    PromotionScripts::loseSuccessor),
            promotion("promotion-released", 4, new Drawn(PLAIN, false), PromotionScripts::loseClaimAfterRelease),
            promotion("promotion-repeated", 16, new Drawn(PLAIN, false), PromotionScripts::promoteRepeatedly),
            promotion(
                    "promotion-replaced-redis",
                    8,
                    new Drawn(NEEDS_LEASE, false),
                    PromotionScripts::returnToReplacedRedis),
            promotion(
                    "promotion-without-lease",
                    4,
                    new Drawn(PLAIN.and(NEEDS_LEASE.negate()), false),
                    PromotionScripts::loseLeaderWithoutLease),
            promotion("promotion-resume", 6, new Drawn(NEEDS_LEASE, false), PromotionScripts::resumeWhileRedisVouches),
            promotion("promotion-claim", 6, new Drawn(NEEDS_LEASE, false), PromotionScripts::claimWhileRedisVouches),
            promotion(
                    "promotion-ride-through", 4, new Drawn(PLAIN, false, true), PromotionScripts::rideThroughPromotion),
            promotion("promotion-paused", 4, new Drawn(PLAIN, false), PromotionScripts::promoteInMaintenanceMode),
            promotion("promotion-handover", 4, new Drawn(PLAIN, false), PromotionScripts::handOverAfterPromotion),
            work(
                    "work-swarm",
                    10,
                    Workload.FAILING,
                    new Drawn(it -> !it.reusedIds(), true),
                    WorkScripts::failDuringRandomFaults),
            work("work-fails", 10, Workload.FAILING, TWO_PREFERRED, WorkScripts::failOnPreferredHosts),
            work("work-fails-back", 10, Workload.FAILING, FAILING_BACK, WorkScripts::failOnPreferredHosts),
            work(
                    "work-mixed-stores",
                    10,
                    EXITING,
                    new Drawn(SWITCHING_SLOWLY, false),
                    WorkScripts::failWhileStoresAreMixed),
            work(
                    "work-cannot-log-in",
                    4,
                    List.of(Workload.CONTAINER_PROGRAM),
                    RANKED,
                    WorkScripts::failWhileLoginsAreRejected),
            work("work-fails-rarely", 1, CRASHING, TWO_PREFERRED, WorkScripts::failEveryTenMinutes),
            work("work-fails-everywhere", 10, Workload.FAILING, RANKED, WorkScripts::failEverywhere),
            work("work-last-host", 5, Workload.FAILING, RANKED, WorkScripts::crashAllButFailedHost),
            work("work-switchover", 5, Workload.FAILING, RANKED, WorkScripts::switchOverTwice),
            slowStop("failback-long-step", 2, LAST_PREFERRED, it -> it.waitForLongStep(Change.FAILBACK)),
            slowStop("failback-abandoned", 4, LAST_PREFERRED, it -> it.loseSuccessor(Change.FAILBACK)),
            slowStop("failback-paused", 2, LAST_PREFERRED, it -> it.pause(Change.FAILBACK)),
            slowStop("failback-queued", 2, LAST_PREFERRED, it -> it.pause(Change.SWITCHOVER)),
            slowStop("failback-interrupt", 8, LAST_PREFERRED, it -> it.waitForInterrupt(Change.FAILBACK)),
            slowStop("failback-unhealthy", 4, LAST_PREFERRED, it -> it.failHealthCheck(Change.FAILBACK)),
            slowStop("failback-forced", 4, LAST_PREFERRED, it -> it.force(Change.FAILBACK)),
            slowStop("planned-long-step", 12, PAIR, it -> it.waitForLongStep(it.drawChange())),
            slowStop("planned-swarm", 20, PAIR, SlowStopScripts::combineChanges),
            slowStop("planned-abandoned", 6, PAIR, it -> it.loseSuccessor(Change.SWITCHOVER)),
            slowStop("planned-new-standby", 4, PAIR, SlowStopScripts::replaceSuccessor),
            slowStop("planned-paused", 12, PAIR, it -> it.pause(it.drawChange())),
            slowStop("planned-interrupt", 12, PAIR, it -> it.waitForInterrupt(it.drawChange())),
            slowStop("planned-unhealthy", 16, PAIR, it -> it.failHealthCheck(it.drawChange())),
            slowStop("planned-forced", 16, PAIR, it -> it.force(it.drawChange())),
            slowStop("planned-second-sigterm", 12, PAIR, it -> it.repeatSigterm(it.drawChange())),
            slowStop("session-hung-cleanup", 2, PAIR, SlowStopScripts::hangInCleanup));

    private static Scenario slowStop(String name, int seeds, Group group, Consumer<SlowStopScripts> script) {
        return new Scenario(name, seeds, ANY_SESSION, group, it -> script.accept(new SlowStopScripts(it)));
    }

    private static Group inBothModes(Function<Mode, Setup> setup) {
        return new Chosen(List.of(setup.apply(Mode.REDIS), setup.apply(Mode.POSTGRESQL)));
    }

    private static Scenario work(
            String name, int seeds, List<Workload> workloads, Group group, Consumer<WorkScripts> script) {
        return new Scenario(name, seeds, workloads, group, it -> script.accept(new WorkScripts(it)));
    }

    private static Stream<Setup> twoToFive(Mode mode) {
        return IntStream.rangeClosed(2, 5)
                .mapToObj(size -> Setup.of(mode, Collections.nCopies(size, 0).toArray(Integer[]::new)));
    }

    private static Scenario paused(String name, int seeds, Group group, Consumer<PauseScripts> script) {
        return new Scenario(name, seeds, NO_WORK, group, it -> script.accept(new PauseScripts(it)));
    }

    private static Scenario zones(String name, int seeds, List<Workload> workloads, Consumer<ZoneScripts> script) {
        return new Scenario(
                name, seeds, workloads, new Drawn(PLAIN, false, true), it -> script.accept(new ZoneScripts(it)));
    }

    private static Scenario promotion(String name, int seeds, Group group, Consumer<PromotionScripts> script) {
        return new Scenario(name, seeds, NO_WORK, group, it -> script.accept(new PromotionScripts(it)));
    }

    private static Scenario outageSwarm(String name, int seeds, Consumer<OutageScripts> script) {
        return outage(name, seeds, List.of(Workload.NONE, Workload.SESSION), new Drawn(UNIQUE_IDS, true, true), script);
    }

    private static Scenario outage(String name, int seeds, List<Workload> workloads, Consumer<OutageScripts> script) {
        return outage(name, seeds, workloads, new Drawn(PLAIN, false, true), script);
    }

    private static Scenario outage(
            String name, int seeds, List<Workload> workloads, Group group, Consumer<OutageScripts> script) {
        return new Scenario(name, seeds, workloads, group, it -> script.accept(new OutageScripts(it)));
    }

    private static Scenario directed(
            String name, int seeds, Predicate<SimulationParameters> precondition, Consumer<FaultScripts> script) {
        return new Scenario(
                name,
                seeds,
                List.of(Workload.NONE),
                new Drawn(precondition, false),
                it -> script.accept(new FaultScripts(it)));
    }

    private static Scenario session(
            String name, int seeds, Predicate<SimulationParameters> precondition, Consumer<FaultScripts> script) {
        return new Scenario(
                name,
                seeds,
                List.of(Workload.SESSION),
                new Drawn(precondition, false),
                it -> script.accept(new FaultScripts(it)));
    }

    /** Directly runs one of the checks from which a swarm run picks at its end. */
    private static Scenario recovery(
            String name, int seeds, Predicate<SimulationParameters> precondition, Consumer<RecoveryCheck> check) {
        return directed(name, seeds, precondition, scripts -> check.accept(scripts.heal()));
    }

    private static Predicate<SimulationParameters> uses(Feature feature) {
        return it -> it.feature() == feature && !it.reusedIds();
    }

    /**
     * Returns the runs that the real code must pass, and that must detect every planted bug and mutant. The scenarios
     * alternate, so that a search for a violation ends early.
     */
    static List<Run> fixedSet() {
        return ALL.stream()
                .flatMap(scenario -> scenario.runs(0, scenario.seeds))
                .sorted(Comparator.comparingLong(Run::seed))
                .toList();
    }

    /** Searches the fixed set for a violation. Runs with failing work are long, so they serve only their invariants. */
    static boolean detects(Invariant invariant, PlantedBug bug) {
        return fixedSet().stream()
                .filter(run -> run.scenario().workloads.getFirst().dependsOnHost() == invariant.concernsWork())
                .anyMatch(run -> run.violates(invariant, bug));
    }

    static Scenario named(String name) {
        return ALL.stream()
                .filter(scenario -> scenario.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown scenario " + name + ". Use one of "
                        + ALL.stream().map(Scenario::name).toList()));
    }

    Stream<Run> runs(long firstSeed, long count) {
        return LongStream.range(firstSeed, firstSeed + count).mapToObj(seed -> new Run(this, seed));
    }
}
