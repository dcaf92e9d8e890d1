package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.RideThrough;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.status.StatusEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The scripts in which a zone fails. Redis keeps what its replicas have acknowledged, so no overlap is excused. */
final class ZoneScripts {
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Zones zones;
    private final RecoveryCheck recovery;
    private final Duration ttl;
    private final SimulatedInstance leader;
    private final int leaderZone;

    ZoneScripts(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.zones = simulation.zones();
        this.ttl = simulation.parameters().longestTtl();
        this.recovery = new FaultScripts(simulation).heal();
        this.leader = recovery.leader();
        this.leaderZone = zones.of(leader);
    }

    /** Any zone is cut off or lost, while instances restart on both sides. */
    void failAnyZone() {
        boolean synchronous = random.nextInt(3) == 0;
        place(likelyLeaderZone(), likelyLeaderZone(), synchronous);
        boolean lost = random.nextInt(4) == 0;
        if (lost) {
            zones.lose(likelyLeaderZone());
        } else {
            zones.cutOff(likelyLeaderZone());
        }
        var duration = upTo(ttl.multipliedBy(5));
        simulation.scheduler().after(upTo(duration).toNanos(), zones::failOverRedis);
        for (var instance : recovery.runningInstances()) {
            if (random.nextInt(3) == 0) {
                simulation.scheduler().after(upTo(duration).toNanos(), () -> restart(instance, random.nextBoolean()));
            }
        }
        simulation.runFor(duration);
        if (!synchronous) {
            zones.stopIsolatedPostgres();
        }
        zones.failOverPostgres();
        requireRecovery();
    }

    /** The leader is cut off with both primaries, and forgets the standbys before its PostgreSQL stops. */
    void forgetStandbys() {
        isolateLeaderWithPrimaries();
        failOverPostgres();
        requireRecovery();
    }

    /** A standby is cut off with both primaries, and is elected in a term that both stores then lose. */
    void electIsolatedStandby() {
        var zone = otherZone(leaderZone, 1);
        place(zone, zone, false);
        zones.cutOff(zone);
        simulation.scheduler().after(upTo(ttl.multipliedBy(3)).toNanos(), zones::failOverRedis);
        simulation.runFor(ttl.multipliedBy(4));
        zones.stopIsolatedPostgres();
        simulation.runFor(random.nextBoolean() ? ttl : Duration.ZERO); // A wait alone lets the older term resume.
        zones.failOverPostgres();
        requireRecovery();
    }

    /** The instances in the isolated zone restart, so none of them has ever seen the missing replicas. */
    void restartInIsolation() {
        isolateLeaderWithPrimaries();
        recovery.runningInstances().stream().filter(zones::isIsolated).forEach(it -> restart(it, random.nextBoolean()));
        simulation.runFor(ttl.multipliedBy(5));
        failOverPostgres();
        requireRecovery();
    }

    /**
     * An instance returns with the memory of terms that are higher than the current one. It must still consent. This
     * needs a server that hides its timeline, where only the time until the promotion lets the leader's trust end.
     */
    void returnWithLostTerms() {
        simulation.stores().leadershipStore().timeline().hide();
        isolateLeaderWithPrimaries();
        for (int i = 0; i < 2; i++) {
            recovery.leader()
                    .handle(new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
            simulation.runFor(ttl);
        }
        zones.stopIsolatedPostgres();
        simulation.runFor(ttl);
        zones.failOverPostgres();
        requireRecovery();
        simulation.runFor(ttl.multipliedBy(2));
        requireOutlook(true);
        simulation.outages().takeDown(ttl.multipliedBy(3));
        simulation.runFor(ttl.multipliedBy(2));
        requireWork("during the next outage");
    }

    /** The standbys restart during an outage, so the leader never learns of them. Then its zone is cut off. */
    void partitionFromUnknownStandbys() {
        place(leaderZone, otherZone(leaderZone, 1), true);
        rideThroughWithUnknownStandbys();
        zones.cutOff(leaderZone);
        zones.failOverRedis();
        simulation.network().setDown(Store.POSTGRESQL, false);
        requireRecovery();
    }

    /** Redis fails over between a renewal and its request. The new primary has replicas, but only an older grant. */
    void loseUnacknowledgedRenewal() {
        place(leaderZone, otherZone(leaderZone, 1), true);
        rideThroughWithUnknownStandbys();
        awaitPhase(RideThrough.AwaitingLease.class);
        var redis = simulation.stores().lease(Store.REDIS);
        redis.replicate();
        awaitPhase(RideThrough.AwaitingConsent.class);
        redis.failOver();
        awaitPhase(RideThrough.AwaitingLease.class);
        leader.pause();
        redis.deleteTermKey(); // Otherwise, the unknown standbys could find the request and consent.
        simulation.network().setDown(Store.POSTGRESQL, false);
        simulation.runFor(ttl.multipliedBy(3));
        recovery.requireLeaderRecord("after the outage");
    }

    private void rideThroughWithUnknownStandbys() {
        simulation.outages().takeDown(ttl.multipliedBy(100));
        recovery.runningInstances().stream().filter(it -> it != leader).forEach(it -> restart(it, true));
        simulation.runFor(ttl.multipliedBy(2));
        recovery.requireLeaderRecord("after the standbys have restarted");
    }

    private void awaitPhase(Class<? extends RideThrough.Phase> phase) {
        BooleanSupplier reached = () -> leader.role() instanceof Role.Leader role
                && phase.isInstance(role.rideThrough().phase());
        simulation.runUntil(simulation.scheduler().now() + ttl.toNanos(), reached);
        if (!reached.getAsBoolean()) {
            throw new InvariantViolation(Invariant.SCRIPT_COMPLETES, leader + " did not reach " + phase);
        }
    }

    private void isolateLeaderWithPrimaries() {
        place(leaderZone, leaderZone, false);
        zones.cutOff(leaderZone);
        zones.failOverRedis();
        simulation.runFor(ttl.multipliedBy(3).plus(upTo(ttl.multipliedBy(6))));
        requireOutlook(false);
    }

    /** Redis has one replica in another zone, and may have a second one in any zone. */
    private void place(int redis, int postgres, boolean synchronous) {
        var replicas = List.of(otherZone(redis, 1), random.nextBoolean() ? redis : otherZone(redis, 2));
        zones.placeRedis(redis, replicas.subList(0, random.nextInt(3) == 0 ? 1 : 2));
        zones.placePostgres(postgres, synchronous);
        simulation.runFor(ttl);
        requireOutlook(true);
    }

    private void requireOutlook(boolean available) {
        var outlook = StatusEvaluator.evaluate(
                        simulation.stores().statusEvidence().collect(Optional.empty()))
                .rideThrough();
        if (leader.timing().ridesThroughDatabaseOutage() && (outlook == null || outlook.available() != available)) {
            throw new InvariantViolation(Invariant.STATUS_PREDICTS_RIDE_THROUGH, "the status reports " + outlook);
        }
    }

    private void failOverPostgres() {
        zones.stopIsolatedPostgres();
        zones.failOverPostgres();
    }

    private void restart(SimulatedInstance instance, boolean gracefully) {
        if (gracefully) {
            instance.handOver(Duration.ZERO);
        } else {
            instance.crash();
        }
        simulation.scheduler().after(ttl.toNanos() / 2, () -> simulation.restartOnHost(instance));
    }

    private void requireRecovery() {
        simulation.runFor(ttl.multipliedBy(3));
        requireWork("three TTLs after both stores became writable");
        zones.reconnect();
        simulation.runFor(ttl.multipliedBy(3));
        requireWork("after the zone has returned");
    }

    private void requireWork(String context) {
        recovery.requireLeaderRecord(context);
        boolean works = simulation.workload() == Workload.NONE
                || simulation.hosts().current().isPresent();
        if (!works || zones.isIsolated(recovery.leader())) {
            throw new InvariantViolation(Invariant.P6_LEADER_AVAILABLE, "no work in the healthy zones " + context);
        }
    }

    private int likelyLeaderZone() {
        return random.nextBoolean() ? leaderZone : random.nextInt(Zones.COUNT);
    }

    private static int otherZone(int zone, int distance) {
        return (zone + distance) % Zones.COUNT;
    }

    private Duration upTo(Duration limit) {
        return Duration.ofNanos(random.nextLong(limit.toNanos() + 1));
    }
}
