package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.RideThrough;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Fate;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.StoreCalls.CallKind;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The scripts for groups that ride through a PostgreSQL outage. */
final class OutageScripts {

    private final Simulation simulation;
    private final RandomGenerator random;
    private final DatabaseOutages outages;
    private final RecoveryCheck recovery;
    private final Duration ttl;

    OutageScripts(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.outages = simulation.outages();
        this.recovery = new RecoveryCheck(simulation);
        this.ttl = simulation.parameters().longestTtl();
        simulation.zones().placeRedis(0, List.of(1, 2).subList(0, random.nextInt(3)));
    }

    /** Mixes outages with all other faults. Once the group has recovered, it must ride through another outage. */
    void runSwarm() {
        if (survivesRandomFaults()) {
            simulation.priorities().awaitFailbacks(recovery);
            rideThrough(randomDuration(ttl.multipliedBy(2)));
        }
    }

    /** Returns false if the run has ended early, because it broke an assumption of the guarantee. */
    private boolean survivesRandomFaults() {
        try {
            outages.injectFaults();
            simulation.injectRandomFaults();
            simulation.heal();
            simulation.sessions().ifPresent(SessionSimulator::resumeAll);
            simulation.runFor(ttl.multipliedBy(6));
            simulation.ensureRunning(1);
            simulation.sessions().ifPresent(it -> recovery.runningInstances().forEach(it::start));
            simulation.runFor(ttl.multipliedBy(4));
            return true;
        } catch (InvariantViolation violation) {
            if (simulation.checker().consentAssumption().excuses(violation)) {
                return false;
            }
            throw violation;
        }
    }

    /** A standby shuts down just before or during an outage. Redis has forgotten that by the next one. */
    void shutDownStandby() {
        var standby = standbysOf(settle()).getFirst();
        simulation.scheduler().after(random.nextLong(2 * ttl.toNanos()), () -> standby.handOver(Duration.ZERO));
        simulation.runFor(ttl.dividedBy(2));
        rideThrough(ttl.multipliedBy(3));
        simulation.stores().lease(Store.REDIS).deleteTermKey();
        rideThrough(ttl);
    }

    /** The standbys find the request without notifications, and every instance reports the ride-through. */
    void loseNotifications() {
        var leader = settle();
        outages.takeDown(ttl.multipliedBy(4));
        requireUninterrupted(leader, ttl);
        simulation.network().intercept((_, isRequest) -> isRequest ? Fate.NORMAL : Fate.LOST);
        requireUninterrupted(leader, ttl.multipliedBy(2));
        for (var instance : simulation.instances()) {
            require(
                    instance.state().ridingThrough(),
                    Invariant.STATUS_NAMES_LEADER,
                    instance + " reports no ride-through");
        }
    }

    /** The promises that outlast an outage must not delay a planned change. */
    void stepDownAfterOutage() {
        var leader = settle();
        outages.stallCommits(ttl); // After failed reads, the standbys would also wait for the leader to resume.

        requireUninterrupted(leader, ttl.plus(leader.timing().renewInterval().multipliedBy(2)));
        leader.handle(new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
        recovery.runUntilReleasedAfter(Store.REDIS, simulation.stores().leaseReleasedAt(Store.REDIS));
        simulation.runFor(Duration.ofMillis(100));
        recovery.requireLeaderRecord("after a step-down");
    }

    void exceedLimit() {
        var leader = settle();
        var record = leader.verifiedRecord();
        var limit = leader.timing().databaseOutageLimit().orElse(ttl);
        outages.takeDown(limit.multipliedBy(2));
        requireUninterrupted(leader, limit.multipliedBy(3).dividedBy(4));
        requireStopWithin(
                leader,
                simulation
                        .parameters()
                        .realDurationOnSlowestClock(limit)
                        .minus(limit.multipliedBy(3).dividedBy(4)));
        simulation.runFor(limit.plus(ttl));
        require(leader.verifiedRecord().equals(record), Invariant.PREVIOUS_LEADER_RESUMES, leader + " did not resume");
    }

    /** Only the leader loses PostgreSQL, its responses, or its durable commits. */
    void cutOffLeader() {
        var leader = settle();
        if (random.nextBoolean()) {
            standbysOf(leader).getFirst().crash(); // The leader's trust then ends before a veto arrives.
        }
        switch (random.nextInt(4)) {
            case 0 -> leader.setPartitioned(Store.POSTGRESQL, true);
            case 1 -> leader.dropResponsesFrom(Store.POSTGRESQL);
            case 2 -> leader.calls().block(BlockedRenewals.draw(random, CallKind.TERM_GRANT));
            default -> outages.stallCommitsOf(leader);
        }
        simulation.runFor(ttl.multipliedBy(3));
        require(recovery.leader() != leader, Invariant.P11_RIDE_THROUGH_ENDS, leader + " was not replaced");
    }

    /** The standbys can commit, but their claims would wait for the same lock as the leader's renewals. */
    void lockRow() {
        var leader = settle();
        outages.lockRow(ttl.multipliedBy(5));
        requireUninterrupted(leader, ttl.multipliedBy(6));
    }

    /** After a restart of PostgreSQL, the leader's pooler takes five renew intervals longer to reconnect. */
    void reconnectLate() {
        var leader = settle();
        var outage = ttl.plus(randomDuration(ttl));
        outages.takeDown(outage);
        leader.setPartitioned(Store.POSTGRESQL, true);
        requireUninterrupted(leader, outage.plus(leader.timing().renewInterval().multipliedBy(5)));
        leader.setPartitioned(Store.POSTGRESQL, false);
        requireUninterrupted(leader, ttl.multipliedBy(2));
    }

    /** PostgreSQL returns for one standby, while the leader and the others keep the old Redis primary. */
    void partitionDuringOutage() {
        // A promise is most likely to end too early if the leader has the longest TTL and the standby has the shortest.
        var byTtl = simulation.instances().stream()
                .sorted(Comparator.comparing(it -> it.timing().ttl()))
                .toList();
        standbysOf(byTtl.getLast()).forEach(SimulatedInstance::pause);
        simulation.runFor(ttl.dividedBy(2));
        var leader = settle();
        outages.takeDown(ttl.multipliedBy(2));
        simulation.runFor(ttl);
        simulation.runUntil(
                simulation.scheduler().now() + ttl.toNanos(),
                () -> leader.role() instanceof Role.Leader role
                        && role.rideThrough().phase() instanceof RideThrough.AwaitingConsent);
        simulation.runFor(Duration.ofMillis(200));
        var outsider = byTtl.stream().filter(it -> it != leader).findFirst().orElseThrow();
        outages.isolate(
                simulation.instances().stream().filter(it -> it != outsider).toList(), ttl.multipliedBy(4));
        simulation.network().setDown(Store.POSTGRESQL, false);
        simulation.publishRelease(Store.REDIS, "released");
        leader.pause(); // The leader reads the consents late.
        simulation.runFor(randomDuration(leader.timing().trust().dividedBy(2)));
        leader.resume(true);
        simulation.runFor(ttl.multipliedBy(3));
        recovery.requireLeaderRecord("in the zone that has PostgreSQL");
    }

    /** After an outage, the old or a new leader is isolated before the other instances have sent a heartbeat. */
    void partitionAfterOutage() {
        var former = settle();
        var survivor = random.nextBoolean() ? former : standbysOf(former).getFirst();
        standbysOf(survivor).forEach(SimulatedInstance::pause);
        simulation.runFor(ttl.dividedBy(2));
        outages.takeDown(ttl.multipliedBy(3));
        simulation.runFor(ttl.multipliedBy(9).dividedBy(2));
        outages.isolate(List.of(recovery.leader()), ttl.multipliedBy(4));
        simulation.instances().forEach(it -> it.resume(true));
        simulation.runFor(ttl.multipliedBy(3));
    }

    private void rideThrough(Duration outage) {
        var leader = recovery.leader();
        outages.interrupt(outage);
        requireUninterrupted(leader, outage.plus(ttl));
    }

    /** Requires that the work gets no stop signal, which is due when a quarter of the validity period is left. */
    private void requireUninterrupted(SimulatedInstance leader, Duration time) {
        var record = leader.verifiedRecord();
        var work = simulation.hosts().current();
        long reserve = leader.timing().trust().toNanos() / 4;
        BooleanSupplier interrupted =
                () -> !leader.role().verifiedRecord(leader.now() + reserve).equals(record)
                        || work.filter(it -> it.isStopping() || !it.isRunning()).isPresent();
        simulation.runUntil(simulation.scheduler().now() + time.toNanos(), interrupted);
        require(
                record.isPresent() && !interrupted.getAsBoolean(),
                Invariant.P11_WORK_CONTINUES,
                "the work of " + leader + " was interrupted");
    }

    private void requireStopWithin(SimulatedInstance leader, Duration time) {
        simulation.runFor(time);
        require(leader.verifiedRecord().isEmpty(), Invariant.P11_RIDE_THROUGH_ENDS, leader + " is still the leader");
    }

    private SimulatedInstance settle() {
        return new FaultScripts(simulation).heal().leader();
    }

    private List<SimulatedInstance> standbysOf(SimulatedInstance leader) {
        return simulation.instances().stream().filter(it -> it != leader).toList();
    }

    private Duration randomDuration(Duration limit) {
        return Duration.ofNanos(random.nextLong(limit.toNanos()));
    }

    private static void require(boolean condition, Invariant invariant, String message) {
        if (!condition) {
            throw new InvariantViolation(invariant, message);
        }
    }
}
