package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.StoreCalls.CallKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks liveness after all faults are healed: a leader is elected, remains the leader, and is replaced in time when it
 * crashes or steps down.
 */
final class RecoveryCheck {

    static final long RECOVERY_NANOS = Duration.ofSeconds(1).toNanos();
    static final long HANDOVER_NANOS = Duration.ofMillis(100).toNanos();

    private static final long GRACE_PERIOD_NANOS = Duration.ofMillis(500).toNanos();
    private static final long RESTART_NANOS = Duration.ofMillis(300).toNanos();

    private final Simulation simulation;
    private final SimulationParameters parameters;
    private final LeaseModes modes;

    RecoveryCheck(Simulation simulation) {
        this.simulation = simulation;
        this.parameters = simulation.parameters();
        this.modes = simulation.leaseModes();
    }

    void run() {
        runFor(settlingTime());
        if (modes.missesNotifications()) {
            // A leader that is shutting down and finds no successor waits until its timeout, which is up to 2.5 TTLs.
            runFor(parameters.longestTtl().multipliedBy(3));
        }
        simulation.priorities().awaitFailbacks(this);
        simulation.statusChecker().setRecovered(true);
        checkStableLeader(3);
        simulation.statusChecker().setRecovered(false);
        simulation.statusChecker().requireWorkRecovery();
        simulation.recordCoverage(CoverageScenario.RECOVERED_WITHOUT_REDIS, modes.mode() == LeaseModes.Mode.POSTGRESQL);
        simulation.recordCoverage(CoverageScenario.RECOVERED_IN_MIXED_GROUP, modes.isMixed());
        if (simulation.applicationFaults().isEnabled()) {
            checkUnhealthyApplications();
            return;
        }
        if (simulation.operators().isEnabled()) {
            checkCommands();
            return;
        }
        if (simulation.priorities().isEnabled()) {
            checkPriorities();
            return;
        }
        switch (simulation.random().nextInt(10)) {
            case 0 -> checkCrash();
            case 1 -> checkStepDown();
            case 2 -> checkPartition();
            case 3 -> checkSlowLink();
            case 4 -> checkNonExpiringRecord();
            case 5 -> deadStandby().checkHandover();
            case 6 -> deadStandby().checkDeadSuccessor();
            case 7 -> checkStoreOutage();
            case 8 -> checkBlockedRenewals();
            default -> {
                // Instances that share neither Redis nor a database are simply separate groups.
                if (modes.mode() == LeaseModes.Mode.REDIS) {
                    checkCopiedDatabase();
                } else {
                    checkCrash();
                }
            }
        }
    }

    /**
     * Returns the time that the system needs to settle after the faults end. The last delayed request can still grant a
     * lease or term to a dead instance, and that grant blocks the election for one more TTL.
     */
    private long settlingTime() {
        return parameters
                        .maxDelay()
                        .plus(parameters.longestTtl().multipliedBy(2))
                        .toNanos()
                + RECOVERY_NANOS;
    }

    private void checkStableLeader(int ttlCount) {
        var leader = requireLeaderRecord("after healing");
        var former = leader();
        runFor(ttlCount * parameters.longestTiming().ttl().toNanos());
        if (!requireLeaderRecord("after settling").equals(leader)
                && !simulation.priorities().isLateFailback(former, leader())) {
            throw new InvariantViolation(Invariant.P6_LEADER_AVAILABLE, leader + " lost leadership without a fault");
        }
    }

    /**
     * Checks that a standby takes over after the leader crashes. Failover must complete within one TTL, measured on the
     * slower of the two store clocks. The limit also allows for a standby's clock drift over one renew interval.
     */
    void checkCrash() {
        if (simulation.restarts().isEnabled() && leader().directory().isLockedBy(leader())) {
            checkRestart();
            return;
        }
        simulation.ensureRunning(2);
        crashLeaderAndWait();
        requireLeaderRecord("after a crash");
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_CRASH_MEASURED);
    }

    /**
     * Checks that restarting a crashed leader speeds up failover. The election waits only until the validity period
     * that the leader last reported has expired, instead of for the full TTL.
     */
    private void checkRestart() {
        var leader = leader();
        leader.crash();
        simulation.log(leader.toString(), "crashes after healing");
        simulation.stores().fenceLock().dropAllSessions(); // The kernel closes the connections of the dead process.
        simulation.restart(leader, leader.directory());
        var restarted = simulation.instances().getLast();
        // While no instance used that store, nobody could cap the expiry of a lease that a fault had left there.
        boolean findsEndlessLease =
                simulation.stores().lease(restarted.leaseStore()).remaining().compareTo(parameters.longestTtl()) > 0;
        long remainingValidity = simulation.restarts().reportedValidityEnd()
                - simulation.scheduler().now();
        // Allow an extra margin, because the new lease holder may have to wait for the old term to expire.
        long margin =
                parameters.realDurationOnSlowestClock(leader.timing().margin()).toNanos();
        runFor(remainingValidity > 0 ? remainingValidity + margin + GRACE_PERIOD_NANOS : RESTART_NANOS);
        runFor(modes.notificationDelay());
        if (findsEndlessLease) {
            runFor(parameters.longestTtl().multipliedBy(2));
        }
        requireLeaderRecord("after the dead leader's process was restarted");
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_RESTART_MEASURED);
    }

    /**
     * Checks that an instance connected to a copy of the database detects this within two TTLs and does not take over.
     */
    void checkCopiedDatabase() {
        simulation.ensureRunning(2);
        var instanceWithCopiedDatabase = simulation.startWithCopiedDatabase();
        runFor(parameters.longestTtl().multipliedBy(2).toNanos() + RECOVERY_NANOS);
        crashLeaderAndWait();
        if (requireLeaderRecord("while one instance uses a copied database")
                .instance()
                .equals(instanceWithCopiedDatabase.toString())) {
            throw new InvariantViolation(
                    Invariant.P6_LEADER_AVAILABLE,
                    instanceWithCopiedDatabase + " became leader with a copied database");
        }
        simulation.recordCoverage(CoverageScenario.TAKEOVER_WITH_COPIED_DATABASE_MEASURED);
    }

    private void crashLeaderAndWait() {
        var leader = leader();
        leader.crash();
        simulation.log(leader.toString(), "crashes after healing");
        runFor(failoverTime(leader));
    }

    /** Returns how long the group may be without a leader after the holder of a lease has crashed. */
    Duration failoverTime(SimulatedInstance holder) {
        double ttl = holder.timing().ttl().toNanos() / simulation.stores().slowestClockRate();
        double driftAllowance = 2
                * parameters.drift()
                * parameters.longestTiming().renewInterval().toNanos();
        return modes.mixedGroupDelay().plusNanos((long) (ttl + driftAllowance) + GRACE_PERIOD_NANOS);
    }

    DeadStandbyCheck deadStandby() {
        return new DeadStandbyCheck(simulation, this);
    }

    void checkUnhealthyApplications() {
        simulation.applicationFaults().checkFailover(this, renewIntervals(1));
    }

    void checkCommands() {
        simulation.operators().checkCommands(this, renewIntervals(1));
    }

    private void checkPriorities() {
        simulation.ensureRunning(2);
        simulation.priorities().awaitFailbacks(this);
        crashLeaderAndWait();
        simulation.priorities().requireHighestPriority(this, "after a crash");
        simulation.recordCoverage(CoverageScenario.TAKEOVER_BY_PRIORITY_MEASURED);
    }

    /** Checks that the leader resumes its term after an outage of one store. */
    void checkStoreOutage() {
        var before = requireLeaderRecord("after settling");
        var store = simulation.random().nextBoolean() ? leader().leaseStore() : Store.POSTGRESQL;
        var duration = Duration.ofNanos(
                simulation.random().nextLong(3 * parameters.longestTtl().toNanos()));
        simulation.log(store.toString(), "is down after healing");
        simulation.network().scheduleOutage(store, duration);
        runFor(duration.plus(parameters.longestTtl().multipliedBy(2)));
        // A standby with a shorter renew interval does not wait long enough, and one with another store sees no outage.
        if (!requireLeaderRecord("after an outage").equals(before)
                && !simulation.excuses(Exemption.HEAD_START_OUTWEIGHED, parameters.mixedTimings() || modes.isMixed())) {
            throw new InvariantViolation(Invariant.PREVIOUS_LEADER_RESUMES, before + " did not resume after an outage");
        }
        simulation.recordCoverage(CoverageScenario.RESUMPTION_AFTER_OUTAGE_MEASURED);
    }

    void checkStepDown() {
        simulation.ensureRunning(2);
        if (simulation.random().nextBoolean()) {
            runUntilBidIsImminent();
        }
        var leader = leader();
        var oldRecord = requireLeaderRecord("after settling");
        var previousReleaseTime = simulation.stores().leaseReleasedAt(leader.leaseStore());
        leader.handle(new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
        runUntilReleasedAfter(leader.leaseStore(), previousReleaseTime);
        runFor(modes.notificationDelay().plusNanos(HANDOVER_NANOS));
        var newLeader = requireLeaderRecord("100 ms after a step-down");
        if (!hasHandedOver(oldRecord, newLeader)) {
            throw new InvariantViolation(Invariant.P6_LEADER_AVAILABLE, leader + " stepped down and was reelected");
        }
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_STEP_DOWN_MEASURED);
    }

    /**
     * Returns whether leadership has moved to another instance. If the standbys may have missed the release, a new term
     * is sufficient, because the former leader can bid again before they do.
     */
    boolean hasHandedOver(LeaderRecord before, LeaderRecord after) {
        return !after.instance().equals(before.instance())
                || (after.term().isGreaterThan(before.term())
                        && simulation.excuses(Exemption.HANDOVER_MISSED, modes.missesNotifications()));
    }

    /**
     * Runs until the term has been replaced, for at most the extra time that a handover needs without prompt
     * notifications: a standby must confirm, notice the request to prepare, and then notice the release.
     */
    void awaitSlowHandover(LeaderRecord before) {
        long limit = simulation.scheduler().now()
                + modes.notificationDelay().multipliedBy(3).toNanos();
        while (simulation.scheduler().now() < limit
                && simulation.checker().currentLeaderRecord().orElse(before).equals(before)) {
            runFor(HANDOVER_NANOS);
        }
    }

    void runUntilReleasedAfter(Store store, long previousReleaseTime) {
        var timeout = parameters.longestTiming().ttl().plus(modes.notificationDelay());
        if (modes.missesNotifications()) {
            // The nomination of each standby can time out.
            timeout = timeout.plus(parameters
                    .timing()
                    .callTimeout()
                    .multipliedBy(runningInstances().size()));
        }
        long limit = simulation.scheduler().now() + timeout.toNanos();
        simulation.runUntil(limit, () -> simulation.stores().leaseReleasedAt(store) != previousReleaseTime);
    }

    /** Advances to just before a standby's next bid, so that the release notification races with that bid. */
    private void runUntilBidIsImminent() {
        long now = simulation.scheduler().now();
        long leadTime = simulation.random().nextLong(8_000_000);
        simulation.instances().stream()
                .filter(instance -> instance.role() instanceof Role.Standby && !instance.crashed())
                .flatMap(instance -> instance.nextTickAt().stream())
                .filter(at -> at - leadTime > now)
                .min(Long::compare)
                .ifPresent(at -> simulation.runUntil(at - leadTime));
    }

    /**
     * Checks that the group still has a leader after the leader is partitioned from one store.
     *
     * <p>The time limit allows for two extra delays. The leader renews once more in the other store before it detects
     * the partition, and a candidate that is rejected there waits for the retry interval.
     */
    void checkPartition() {
        simulation.ensureRunning(2);
        var leader = leader();
        var store = simulation.random().nextBoolean() ? leader.leaseStore() : Store.POSTGRESQL;
        leader.setPartitioned(store, true);
        simulation.log(leader.toString(), "permanently partitioned from " + store);
        runFor(parameters.longestTtl().plus(renewIntervals(3)).toNanos() + GRACE_PERIOD_NANOS);
        checkFailover(leader, store);
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_PARTITION_MEASURED);
    }

    /**
     * Checks failover when the leader's renewals reach a store but the responses time out. The leader must stop
     * renewing once its validity period ends.
     */
    void checkSlowLink() {
        simulation.ensureRunning(2);
        var leader = leader();
        var store = simulation.random().nextBoolean() ? leader.leaseStore() : Store.POSTGRESQL;
        leader.dropResponsesFrom(store);
        simulation.log(leader.toString(), "all responses from " + store + " now time out");
        runFor(parameters.longestTtl().multipliedBy(2).plus(renewIntervals(3)).toNanos() + GRACE_PERIOD_NANOS);
        checkFailover(leader, store);
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_SLOW_LINK_MEASURED);
    }

    /** Checks that a leader that can read from both stores, but can renew in only one, is replaced. */
    void checkBlockedRenewals() {
        simulation.ensureRunning(2);
        var leader = leader();
        boolean blocksLease = simulation.random().nextBoolean();
        var blocked =
                BlockedRenewals.draw(simulation.random(), blocksLease ? CallKind.LEASE_GRANT : CallKind.TERM_GRANT);
        leader.calls().block(blocked);
        int ttls = blocked.symptom() == BlockedRenewals.Symptom.UNCONFIRMED ? 2 : 1;
        runFor(parameters
                .longestTtl()
                .multipliedBy(ttls)
                .plus(renewIntervals(4).dividedBy(3))
                .plus(modes.mixedGroupDelay())
                .plusNanos(GRACE_PERIOD_NANOS));
        checkFailover(leader, blocksLease ? leader.leaseStore() : Store.POSTGRESQL);
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_BLOCKED_RENEWALS_MEASURED);
    }

    private void checkFailover(SimulatedInstance leader, Store unreachable) {
        var newLeader = requireLeaderRecord("although only one instance cannot reach " + unreachable);
        boolean ridesThrough = unreachable == Store.REDIS && leader.timing().redisOutage() == RedisOutage.RIDE_THROUGH;
        if (newLeader.instance().equals(leader.toString()) != ridesThrough) {
            throw new InvariantViolation(
                    Invariant.P6_LEADER_AVAILABLE,
                    newLeader.instance() + " is leader while " + leader + " cannot reach " + unreachable);
        }
    }

    private Duration renewIntervals(int count) {
        return parameters.realDurationOnSlowestClock(
                parameters.longestTiming().renewInterval().multipliedBy(count));
    }

    /** Checks failover when a crashed leader leaves behind a lease or term that expires hours later, or never. */
    void checkNonExpiringRecord() {
        simulation.ensureRunning(2);
        var leader = leader();
        leader.crash();
        simulation.log(leader.toString(), "crashes after healing");
        var stores = simulation.stores();
        switch (simulation.random().nextInt(4)) {
            case 0 -> stores.removeLeaseExpiry();
            case 1 -> stores.moveClockBack(Store.POSTGRESQL, Duration.ofHours(1));
            case 2 -> stores.overwriteWithForeignLease();
            default -> {
                stores.removeLeaseExpiry();
                stores.moveClockBack(Store.POSTGRESQL, Duration.ofHours(1));
            }
        }
        runFor(parameters.longestTtl().multipliedBy(2).toNanos() + RECOVERY_NANOS);
        requireLeaderRecord("after the dead leader left a record that does not expire");
        simulation.recordCoverage(CoverageScenario.TAKEOVER_OF_NON_EXPIRING_RECORD_MEASURED);
    }

    LeaderRecord requireLeaderRecord(String context) {
        return simulation.checker().currentLeaderRecord().orElseThrow(() -> noLeaderViolation(context));
    }

    SimulatedInstance leader() {
        return simulation.instances().stream()
                .filter(instance -> instance.verifiedRecord().isPresent())
                .findFirst()
                .orElseThrow(() -> noLeaderViolation("after settling"));
    }

    static InvariantViolation noLeaderViolation(String context) {
        return new InvariantViolation(Invariant.P6_LEADER_AVAILABLE, "no leader " + context);
    }

    List<SimulatedInstance> runningInstances() {
        return simulation.instances().stream()
                .filter(SimulatedInstance::isRunning)
                .toList();
    }

    void runFor(Duration time) {
        runFor(time.toNanos());
    }

    void runFor(long nanos) {
        simulation.runUntil(simulation.scheduler().now() + nanos);
    }
}
