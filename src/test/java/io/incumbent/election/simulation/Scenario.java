package io.incumbent.election.simulation;

import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.SimulationParameters.Feature;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A family of runs, with one run for each seed. A swarm scenario injects random faults. A directed scenario follows a
 * script instead, to reach a state that random faults rarely produce.
 *
 * @param seeds how many seeds, counting from zero, belong to the fixed set of runs
 * @param hasSessions whether applications attach sessions, whose guarantees are then checked instead of the status
 * @param precondition the parameters that the scenario needs
 */
record Scenario(
        String name,
        int seeds,
        boolean hasSessions,
        Predicate<SimulationParameters> precondition,
        Optional<Consumer<FaultScripts>> script) {

    private static final Predicate<SimulationParameters> REDIS = it -> it.mode() == Mode.REDIS;
    private static final Predicate<SimulationParameters> PLAIN =
            REDIS.and(it -> it.feature() == Feature.NONE && !it.mixedTimings() && !it.reusedIds());
    private static final Predicate<SimulationParameters> LOSSY_REDIS = REDIS.and(it -> it.hasUnreliableRedis());
    private static final Predicate<SimulationParameters> LOSSY_POSTGRESQL =
            PLAIN.and(it -> it.hasUnreliablePostgresql());
    private static final Predicate<SimulationParameters> MIXED_TIMINGS = SimulationParameters::mixedTimings;
    private static final Predicate<SimulationParameters> RESTARTS = PLAIN.and(SimulationParameters::restarts);
    private static final Predicate<SimulationParameters> MAX_DRIFT = it -> it.drift() > 0 && it.extremeRates();
    private static final Predicate<SimulationParameters> SMALL = PLAIN.and(it -> it.instanceCount() == 3);
    private static final Predicate<SimulationParameters> SLOW_POLLS =
            SMALL.and(it -> it.drift() == 0 && it.timing().renewInterval().toSeconds() >= 10);

    static final List<Scenario> ALL = List.of(
            new Scenario("swarm", 300, false, _ -> true, Optional.empty()),
            new Scenario("sessions", 60, true, _ -> true, Optional.empty()),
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
            recovery("dead-standby", 20, PLAIN, RecoveryCheck::checkHandover),
            recovery("dead-successor", 40, PLAIN, RecoveryCheck::checkDeadSuccessor),
            recovery("endless-record", 60, SLOW_POLLS, RecoveryCheck::checkNonExpiringRecord),
            recovery("copied-database", 40, SMALL, RecoveryCheck::checkCopiedDatabase),
            recovery("unhealthy", 20, uses(Feature.HEALTH_CHECKS), RecoveryCheck::checkUnhealthyApplications));

    private static Scenario directed(
            String name, int seeds, Predicate<SimulationParameters> precondition, Consumer<FaultScripts> script) {
        return new Scenario(name, seeds, false, precondition, Optional.of(script));
    }

    private static Scenario session(
            String name, int seeds, Predicate<SimulationParameters> precondition, Consumer<FaultScripts> script) {
        return new Scenario(name, seeds, true, precondition, Optional.of(script));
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
