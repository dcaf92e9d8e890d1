package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.StoreCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the leader is replaced in time if it leaves right after a standby has crashed.
 *
 * <p>A standby normally holds no lease. But while the group switches its lease store, Redis may have no lease for the
 * leader. A standby then holds that lease from each of its bids until PostgreSQL rejects the claim. If it crashes in
 * between, the others must wait for the lease to expire, so the time limit for a crash applies.
 */
final class DeadStandbyCheck {

    private static final long IN_FLIGHT_NANOS = Duration.ofMillis(10).toNanos();

    private final Simulation simulation;
    private final RecoveryCheck recovery;
    private final SimulationParameters parameters;
    private final LeaseModes modes;
    private long blockedUntil;

    DeadStandbyCheck(Simulation simulation, RecoveryCheck recovery) {
        this.simulation = simulation;
        this.recovery = recovery;
        this.parameters = simulation.parameters();
        this.modes = simulation.leaseModes();
    }

    /** Moves the standbys from PostgreSQL to Redis, and runs a check at a moment when one of them holds the lease. */
    void checkDuringSwitch() {
        var settlingTime = parameters.longestTtl().multipliedBy(2);
        recovery.runFor(IN_FLIGHT_NANOS); // Instances that start at time zero may choose their store at random.
        modes.restartWith(Store.POSTGRESQL, List.copyOf(simulation.instances()));
        recovery.runFor(settlingTime);
        modes.restartWith(Store.REDIS, standbys());
        simulation.heal();
        recovery.runFor(settlingTime);
        simulation.runUntil(simulation.scheduler().now() + settlingTime.toNanos(), () -> holdsLease(anyStandby()));
        if (simulation.random().nextBoolean()) {
            checkHandover();
        } else {
            checkDeadSuccessor();
        }
    }

    /** Checks that a handover completes quickly even if one of the standbys has just crashed. */
    void checkHandover() {
        simulation.ensureRunning(3);
        var leader = recovery.leader();
        crash(anyStandby());
        var previousReleaseTime = simulation.stores().leaseReleasedAt(leader.leaseStore());
        leader.handOver(parameters.longestTiming().ttl());
        recovery.runUntilReleasedAfter(leader.leaseStore(), previousReleaseTime);
        recovery.runFor(modes.notificationDelay().plusNanos(RecoveryCheck.HANDOVER_NANOS));
        awaitLeaseExpiry();
        recovery.requireLeaderRecord("100 ms after a handover");
        simulation.recordCoverage(CoverageScenario.TAKEOVER_BY_SUCCESSOR_MEASURED);
    }

    /** Checks that the reservation for a crashed successor expires, even if a store's clock steps back. */
    void checkDeadSuccessor() {
        simulation.ensureRunning(3);
        var leader = recovery.leader();
        var deadStandby = anyStandby();
        crash(deadStandby);
        recovery.runFor(IN_FLIGHT_NANOS); // Let the crashed standby's last bid arrive before the release.
        var previousReleaseTime = simulation.stores().leaseReleasedAt(leader.leaseStore());
        leader.handle(new Event.StopRequested(Optional.of(deadStandby.toString())));
        recovery.runUntilReleasedAfter(leader.leaseStore(), previousReleaseTime);
        switch (simulation.random().nextInt(4)) {
            case 0 -> {
                simulation.stores().moveClockBack(Store.REDIS, Duration.ofHours(1));
                // This extends the standby's lease, if it has one. The next bid caps it to one TTL.
                allowForLeaseOf(deadStandby, modes.notificationDelay());
            }
            case 1 -> {
                simulation.stores().moveClockBack(Store.POSTGRESQL, Duration.ofHours(1));
                if (modes.isMixed()) {
                    // This can revive a lease in PostgreSQL that expired long ago. It is then capped to one TTL.
                    recovery.runFor(parameters.longestTtl().plus(modes.notificationDelay()));
                }
            }
            case 2 -> simulation.stores().lease(leader.leaseStore()).deleteReservation();
            default -> checkStandbysBackOff();
        }
        recovery.runFor(parameters
                        .realDurationOnSlowestClock(leader.timing().reservation())
                        .toNanos()
                + RecoveryCheck.RECOVERY_NANOS);
        recovery.runFor(modes.notificationDelay());
        awaitLeaseExpiry();
        recovery.requireLeaderRecord("although the chosen successor is dead");
        simulation.recordCoverage(CoverageScenario.TAKEOVER_AFTER_DEAD_SUCCESSOR_MEASURED);
    }

    void crash(SimulatedInstance standby) {
        standby.crash();
        simulation.log(standby.toString(), "crashes after healing");
        if (modes.isMixed()) {
            recovery.runFor(IN_FLIGHT_NANOS); // Its last bid may still be granted.
        }
        allowForLeaseOf(standby, Duration.ZERO);
    }

    /** Runs until the lease of the crashed standby must have been replaced. Returns at once if it left no lease. */
    void awaitLeaseExpiry() {
        recovery.runFor(Math.max(0, blockedUntil - simulation.scheduler().now()));
    }

    private void allowForLeaseOf(SimulatedInstance deadStandby, Duration delay) {
        if (modes.isMixed() && holdsLease(deadStandby)) {
            blockedUntil = simulation.scheduler().now()
                    + recovery.failoverTime(deadStandby).plus(delay).toNanos();
            simulation.recordCoverage(CoverageScenario.STANDBY_CRASHED_WITH_LEASE);
        }
    }

    private boolean holdsLease(SimulatedInstance instance) {
        return simulation
                .stores()
                .lease(Store.REDIS)
                .holder()
                .map(Bid::instance)
                .equals(Optional.of(instance.toString()));
    }

    /** Checks that standbys wait for the reservation to expire instead of polling Redis. */
    private void checkStandbysBackOff() {
        recovery.runFor(RecoveryCheck.RECOVERY_NANOS);
        for (var instance : simulation.instances()) {
            if (instance.isRunning() && instance.requestRate().countInLastSecond(StoreCalls.Target.LEASE) > 5) {
                throw new InvariantViolation(
                        Invariant.P6_NO_BUSY_LOOP, instance + " keeps polling Redis for a reserved lease");
            }
        }
    }

    private SimulatedInstance anyStandby() {
        return standbys().getFirst();
    }

    private List<SimulatedInstance> standbys() {
        return recovery.runningInstances().stream()
                .filter(instance -> instance.verifiedRecord().isEmpty())
                .toList();
    }
}
