package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.StatusEvaluator;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks that failing work fails over (P10), and that a planned change causes no overlap. It looks only at where the
 * work really ran, and shares neither code nor constants with the ranking that it checks.
 */
final class WorkChecker {

    /** One second, less the time that the socket can add to the earlier start. */
    private static final Duration MIN_START_INTERVAL = Duration.ofMillis(995);

    private static final Duration WRITE_TIME = Duration.ofMillis(250);

    private final Simulation simulation;
    private final SimulatedHosts hosts;
    private boolean overlapAllowed;

    WorkChecker(Simulation simulation) {
        this.simulation = simulation;
        this.hosts = simulation.hosts();
    }

    /** Announces a handover that has a time limit, and therefore leaves stuck work behind. */
    void allowOverlap() {
        overlapAllowed = true;
    }

    /** Excuses work that began during the faults, because a pause can delay both its start and its end. */
    void onStart(Execution next) {
        for (var earlier : hosts.executions()) {
            boolean mayBeDelayed = !earlier.startedAfterFaults();
            if (earlier.isRunning() && !simulation.excuses(Exemption.WORK_OVERRAN, overlapAllowed || mayBeDelayed)) {
                throw new InvariantViolation(Invariant.PLANNED_CHANGE_CAUSES_NO_OVERLAP, next + " overlaps " + earlier);
            }
            if (earlier.hasFailed()
                    && earlier.instance() == next.instance()
                    && isShorter(next.startedAt() - earlier.startedAt(), MIN_START_INTERVAL)
                    && !simulation.excuses(Exemption.WORK_OVERRAN, mayBeDelayed)) {
                throw new InvariantViolation(Invariant.P10_START_RATE, next + " started within a second of " + earlier);
            }
        }
    }

    /** Runs until the work is running on a host that is not broken. */
    Execution awaitHealthyHost(Duration limit) {
        simulation.runUntil(now() + limit.toNanos(), () -> onHealthyHost().isPresent());
        return onHealthyHost()
                .orElseThrow(() -> new InvariantViolation(
                        Invariant.P10_WORK_FAILS_OVER, "the work did not reach a healthy host within " + limit));
    }

    private Optional<Execution> onHealthyHost() {
        return hosts.current().filter(it -> !hosts.isBroken(it.host()));
    }

    /** Checks that the work stays on healthy hosts for a share of the period, and leaves them only for a failback. */
    void requireStays(Duration period, int percent) {
        long start = now();
        simulation.runFor(period);
        long worked = 0;
        for (var execution : hosts.executions()) {
            if (!hosts.isBroken(execution.host())) {
                worked += Math.max(0, execution.endedAt() - Math.max(start, execution.startedAt()));
            } else if (execution.startedAt() > start) {
                checkFailbackAttempt(execution);
            }
        }
        long share = 100 * worked / period.toNanos();
        boolean drawnWithFailback = simulation.setup().isEmpty()
                && simulation.priorities().failbackDelay().isPresent();
        if (share < percent && !simulation.excuses(Exemption.FAILBACK_ATTEMPTS, drawnWithFailback)) {
            throw new InvariantViolation(
                    Invariant.P10_WORK_FAILS_OVER, "healthy hosts worked for only " + share + "% of " + period);
        }
    }

    /** The backoff lasts ten renew intervals, and doubles up to four times. */
    private void checkFailbackAttempt(Execution attempt) {
        if (simulation.priorities().failbackDelay().isEmpty()) {
            throw new InvariantViolation(Invariant.P10_WORK_FAILS_OVER, attempt + " returned to a broken host");
        }
        var failures = hosts.executions().stream()
                .filter(it -> it.countsAsFailure() && it.startedAfterFaults())
                .filter(it -> it.host().equals(attempt.host()) && it.term() < attempt.term())
                .toList();
        var previous = hosts.executions().get(hosts.executions().indexOf(attempt) - 1);
        if (failures.isEmpty()) {
            return;
        }
        long terms = failures.stream().map(Execution::term).distinct().count();
        var backoff = simulation.parameters().timing().renewInterval().multipliedBy(10L << Math.min(terms - 1, 4));
        if (isShorter(attempt.startedAt() - failures.getLast().endedAt(), backoff)
                && !simulation.excuses(
                        Exemption.RANKS_NOT_YET_SPREAD,
                        previous.hasFailed() && simulation.setup().isEmpty())) {
            throw new InvariantViolation(
                    Invariant.P10_FAILBACK_BACKS_OFF, attempt + " started within " + backoff + " of a failure there");
        }
    }

    /** Checks throughout the period that the group is not healthy once the third failure can have been recorded. */
    void requireUnhealthyStatus(Duration period) {
        // A frozen session is noticed only at its deadline.
        var delay = simulation.workload() == Workload.FREEZING_SESSION
                ? WRITE_TIME.plus(simulation.parameters().timing().trust())
                : WRITE_TIME;
        long end = now() + period.toNanos();
        long failures = 0;
        while (now() < end) {
            simulation.runFor(WRITE_TIME);
            failures = hosts.executions().stream()
                    .filter(it -> it.hasFailed() && now() - it.endedAt() > delay.toNanos())
                    .count();
            if (failures >= 3 && status().state() == GroupStatus.State.HEALTHY) {
                throw new InvariantViolation(
                        Invariant.P10_STATUS_SHOWS_FAILURES, "the group is healthy after " + failures + " failures");
            }
        }
        if (failures < 3) {
            throw new InvariantViolation(Invariant.P10_WORK_FAILS_OVER, "the failing work is no longer started");
        }
    }

    void requireStatus(GroupStatus.State expected, Invariant invariant) {
        var status = status();
        if (status.state() != expected) {
            throw new InvariantViolation(invariant, "expected " + expected + ", but the status is " + status);
        }
    }

    private GroupStatus status() {
        return StatusEvaluator.evaluate(simulation.stores().statusEvidence().collect(Optional.empty()));
    }

    /** Returns whether a real duration is below the limit even on the fastest clock. */
    private boolean isShorter(long nanos, Duration limit) {
        return nanos * (1 + simulation.parameters().drift()) < limit.toNanos();
    }

    private long now() {
        return simulation.scheduler().now();
    }
}
