package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus;
import io.incumbent.election.status.StatusEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Compares the group status with what is really happening. It evaluates the status several times per TTL, in turn on
 * each instance and on a process that has only PostgreSQL. It neither schedules events nor draws random numbers, so it
 * does not change the run.
 *
 * <p>No observer can know that a process has just crashed, so the guarantees are as follows:
 *
 * <ul>
 *   <li>An instance names itself as the leader only while it is the leader.
 *   <li>Any other instance is named only for one TTL after PostgreSQL granted or renewed its term.
 *   <li>While there is a leader, the status names no other instance and does not report that there is no leader. This
 *       requires that PostgreSQL loses no commits and that its clock does not jump ahead.
 *   <li>A crashed instance is neither the leader nor a standby for longer than one TTL after its last request arrived.
 *   <li>After recovery, every observer reports the real leader and the real number of standbys.
 * </ul>
 *
 * <p>The time limits do not apply to a timestamp that was written before the database clock was set back.
 */
final class StatusChecker {

    private static final int CHECKS_PER_TTL = 5;

    private final Simulation simulation;
    private final SimulationParameters parameters;
    private final List<SimulatedInstance> allInstances;
    private final boolean enabled;
    private long nextCheckAt;
    private int checkCount;
    private boolean recovered;

    /**
     * Creates a checker.
     *
     * @param allInstances a live view of all instances, including those that have been replaced
     */
    StatusChecker(Simulation simulation, List<SimulatedInstance> allInstances) {
        this.simulation = simulation;
        this.parameters = simulation.parameters();
        this.allInstances = allInstances;
        // With reused IDs, an ID does not identify a process. Bugs in the election have their own invariants.
        this.enabled = !simulation.excuses(Exemption.REUSED_IDS, parameters.reusedIds())
                && (parameters.bug() == PlantedBug.NONE
                        || parameters.bug().name().startsWith("STATUS_"));
    }

    /** Sets whether the group has settled and is free of faults. */
    void setRecovered(boolean hasRecovered) {
        recovered = hasRecovered;
    }

    void checkIfDue() {
        if (!enabled || now() < nextCheckAt) {
            return;
        }
        nextCheckAt = now() + parameters.timing().ttl().toNanos() / CHECKS_PER_TTL;
        var reporters = simulation.instances().stream()
                .filter(instance -> !instance.crashed() && !instance.paused() && usesMainDatabase(instance))
                // An unregistered instance may still have the same ID as another one.
                .filter(instance -> instance.identity().isRegistered())
                .toList();
        var reporter =
                reporters.stream().skip(checkCount++ % (reporters.size() + 1)).findFirst();
        var status =
                StatusEvaluator.evaluate(simulation.stores().statusEvidence().collect(reporter));
        var leader = allInstances.stream()
                .filter(instance -> instance.verifiedRecord().isPresent() && usesMainDatabase(instance))
                .findFirst();

        checkNamedLeader(status);
        leader.ifPresent(instance -> checkRealLeaderIsReported(status, instance));
        checkCrashedInstances(status);
        if (recovered) {
            leader.ifPresent(instance -> checkRecovered(status, instance));
        }
    }

    private void checkNamedLeader(GroupStatus status) {
        var named = status.leader();
        if (named == null) {
            return;
        }
        var instance = findInstance(named.instance());
        if (named.instance().equals(status.reportedBy())) {
            var term = instance.verifiedRecord().map(record -> record.term().number());
            require(term.equals(Optional.of(named.term())), Invariant.STATUS_NAMES_LEADER, "not the leader", status);
        } else {
            long grantedAt = simulation.stores().leadershipStore().grantedAt();
            require(
                    !hasElapsed(instance.timing().ttl(), grantedAt),
                    Invariant.STATUS_NAMES_LEADER,
                    "the term was last renewed more than one TTL ago",
                    status);
        }
    }

    private void checkRealLeaderIsReported(GroupStatus status, SimulatedInstance leader) {
        require(
                names(status, leader) || isExcused(status, leader),
                Invariant.STATUS_NAMES_LEADER,
                "the real leader is " + leader,
                status);
    }

    private boolean isExcused(GroupStatus status, SimulatedInstance leader) {
        if (status.state() == State.UNKNOWN) {
            var reporter = Optional.ofNullable(status.reportedBy()).map(this::findInstance);
            return simulation.excuses(
                    Exemption.STATUS_WITHOUT_DATABASE,
                    reporter.filter(it -> it != leader && it.isPartitionedFrom(SimulatedNetwork.Store.POSTGRESQL))
                            .isPresent());
        }
        boolean ridesThrough = leader.role() instanceof Role.Leader riding && riding.isRidingThrough(leader.now());
        boolean aboutToExpire = leader.role() instanceof Role.Leader role
                && role.trustedUntil()
                        .hasPassed(leader.now() + leader.timing().margin().toNanos());
        boolean namesNobody = status.state() == State.NO_LEADER;
        var sinceLoss = ridesThrough ? leader.timing().databaseOutageLimit().orElseThrow() : parameters.longestTtl();
        boolean lost = simulation.stores().lacksRenewal(leader.verifiedRecord().orElseThrow(), sinceLoss);
        return simulation.excuses(Exemption.STATUS_DURING_RIDE_THROUGH, namesNobody && ridesThrough)
                || simulation.excuses(Exemption.STATUS_AFTER_LOST_RENEWAL, lost)
                || simulation.excuses(Exemption.STATUS_WITHIN_MARGIN, namesNobody && aboutToExpire);
    }

    private void checkCrashedInstances(GroupStatus status) {
        var evidence = simulation.stores().statusEvidence();
        for (var row : status.instances() == null ? List.<InstanceStatus>of() : status.instances()) {
            var instance = findInstance(row.instance());
            if (instance.crashed() && (row.mayTakeOver() || row.leader())) {
                long lastSeenAt = row.leader()
                        ? simulation.stores().leadershipStore().grantedAt()
                        : evidence.lastHeartbeatAt(instance);
                require(
                        !hasElapsed(instance.timing().ttl(), lastSeenAt),
                        Invariant.STATUS_DETECTS_CRASH,
                        instance + " has crashed",
                        status);
            }
        }
    }

    private void checkRecovered(GroupStatus status, SimulatedInstance leader) {
        var running = allInstances.stream()
                .filter(instance -> instance != leader && instance.isRunning() && !instance.isInBackoff())
                .map(SimulatedInstance::toString)
                .toList();
        var standbys = Optional.ofNullable(status.instances()).orElse(List.of()).stream()
                .filter(InstanceStatus::mayTakeOver)
                .map(InstanceStatus::instance)
                .toList();

        boolean listsAll =
                running.stream().filter(id -> !standbys.contains(id)).allMatch(id -> heartbeatsMayPrecedeRenewal(id));
        boolean listsNoOthers = standbys.stream().allMatch(id -> running.contains(id) || heartbeatMayLookRecent(id));
        require(
                names(status, leader)
                        && listsAll
                        && listsNoOthers
                        && (status.state() == (standbys.isEmpty() ? State.NO_STANDBY : State.HEALTHY)
                                || isWorkRecovering(status)),
                Invariant.STATUS_RECOVERS,
                "the leader is " + leader + " and the standbys are " + running,
                status);
    }

    /** Returns whether the clock was set back, and is still not a TTL past the expiry of the instance's last term. */
    private boolean heartbeatsMayPrecedeRenewal(String id) {
        long ttlAgo =
                simulation.stores().databaseTime() - parameters.longestTtl().toNanos();
        return simulation
                        .stores()
                        .leadershipStore()
                        .termExpiredAt(id)
                        .filter(at -> at - ttlAgo > 0)
                        .isPresent()
                && clockWasSetBackSince(0);
    }

    /** Returns whether the instance is dead, and the clock was set back after its last heartbeat. */
    private boolean heartbeatMayLookRecent(String id) {
        var instance = findInstance(id);
        return !instance.isRunning()
                && clockWasSetBackSince(simulation.stores().statusEvidence().lastHeartbeatAt(instance));
    }

    /** Only work that has really failed may be reported as failing. {@link #requireWorkRecovery} limits the time. */
    private boolean isWorkRecovering(GroupStatus status) {
        var work = status.work();
        return simulation.excuses(
                Exemption.STATUS_WHILE_WORK_RECOVERS,
                allInstances.stream().anyMatch(it -> it.eligibility().work().failureCount() > 0)
                        && hasOnlyFailingWork(status)
                        && work != null
                        && "running".equals(work.state()));
    }

    /** After the clock is set back, a dead instance's last heartbeat looks recent, and so does its store error. */
    private boolean hasOnlyFailingWork(GroupStatus status) {
        var problems = status.problems();
        return problems.equals(List.of(Problem.WORK_FAILING))
                || (problems.equals(List.of(Problem.WORK_FAILING, Problem.STANDBY_STORE_ERROR))
                        && requireNonNull(status.instances()).stream()
                                .filter(it -> it.storeError() != null)
                                .allMatch(it -> heartbeatMayLookRecent(it.instance())));
    }

    /**
     * Runs until the status no longer reports failing work. The work must run twice as long as its failed run, which
     * cannot have been longer than the simulation so far, but at least one minute and at most ten.
     */
    void requireWorkRecovery() {
        if (!enabled) {
            return;
        }
        var recoveryTime = Duration.ofNanos(Math.clamp(
                2 * now(),
                Duration.ofMinutes(1).toNanos(),
                Duration.ofMinutes(10).toNanos()));
        long deadline = now()
                + parameters
                        .realDurationOnSlowestClock(recoveryTime.plus(parameters.longestTtl()))
                        .toNanos();
        var status = statusFromDatabase();
        while (status.problems().contains(Problem.WORK_FAILING)) {
            require(now() < deadline, Invariant.STATUS_RECOVERS, "the work has run for " + recoveryTime, status);
            simulation.runFor(parameters.longestTtl());
            status = statusFromDatabase();
        }
    }

    private GroupStatus statusFromDatabase() {
        return StatusEvaluator.evaluate(simulation.stores().statusEvidence().collect(Optional.empty()));
    }

    private static boolean names(GroupStatus status, SimulatedInstance leader) {
        var named = status.leader();
        LeaderRecord record = leader.verifiedRecord().orElseThrow();
        return named != null
                && named.instance().equals(record.instance())
                && named.term() == record.term().number();
    }

    /** Returns whether a duration has certainly elapsed on the database clock since the given real time. */
    private boolean hasElapsed(Duration duration, long since) {
        return now() - since > parameters.realDurationOnSlowestClock(duration).toNanos() + 1_000
                && !clockWasSetBackSince(since);
    }

    private boolean clockWasSetBackSince(long time) {
        return simulation.excuses(
                Exemption.STATUS_AFTER_CLOCK_SET_BACK, simulation.stores().databaseClockSetBackAt() >= time);
    }

    private SimulatedInstance findInstance(String id) {
        return simulation.stores().statusEvidence().instance(id);
    }

    private boolean usesMainDatabase(SimulatedInstance instance) {
        return instance.database() == simulation.stores();
    }

    private long now() {
        return simulation.scheduler().now();
    }

    private static void require(boolean condition, Invariant invariant, String truth, GroupStatus status) {
        if (!condition) {
            throw new InvariantViolation(invariant, truth + ", but the status is " + status);
        }
    }
}
