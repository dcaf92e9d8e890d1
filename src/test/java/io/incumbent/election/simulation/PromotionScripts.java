package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The scripts in which a PostgreSQL replica is promoted at the very moment when the former primary stops. */
final class PromotionScripts {
    private static final Duration ROUND_TRIP = Duration.ofMillis(5);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimulatedStores stores;
    private final FakeLease redis;
    private final RecoveryCheck recovery;
    private final Duration ttl;

    PromotionScripts(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.stores = simulation.stores();
        this.redis = stores.lease(Store.REDIS);
        this.recovery = new RecoveryCheck(simulation);
        this.ttl = simulation.parameters().longestTtl();
    }

    /** Both stores lose their latest writes at random times, among all other faults. */
    void runSwarm() {
        await("a first term", stores.leadershipStore()::hasUnreleasedTerm);
        loseWritesAtRandom(now());
        simulation.runSwarm();
    }

    private void loseWritesAtRandom(long firstTermAt) {
        simulation.scheduler().after(random.nextLong(2 * ttl.toNanos()), () -> {
            if (!simulation.healed()) {
                if (random.nextBoolean()) {
                    loseRedisData();
                }
                redis.replicate();
                if (random.nextBoolean()) {
                    stores.promotePostgresReplica(Math.max(firstTermAt, now() - random.nextLong(3 * ttl.toNanos())));
                }
                loseWritesAtRandom(firstTermAt);
            }
        });
    }

    /** Both stores lose the term of an active successor. The former leader returns, and a late renewal precedes it. */
    void loseSuccessor() {
        var leader = settle();
        var role = (Role.Leader) leader.role();
        long replicatedAt = now();
        redis.replicate();
        leader.pause();
        var successor = isolateNextLeader(leader);
        if (successor.timing().ttl().compareTo(leader.timing().ttl()) > 0) {
            // Another standby could lengthen the wait with its own TTL.
            simulation.instances().stream()
                    .filter(it -> it != leader && it != successor)
                    .forEach(SimulatedInstance::crash);
        }
        loseRedisData();
        stores.promotePostgresReplica(replicatedAt);
        new SimulatedTermStore(simulation, leader)
                .renew(role.bid(), role.record().term(), Optional.of(Duration.ZERO), role.continuity());
        leader.resume(true);
        requireRecoveryFrom(successor);
    }

    /** The promoted replica has the release of a term, but not the claim that followed it. */
    void loseClaimAfterRelease() {
        var leader = settle();
        leader.handle(new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
        await("a release", () -> redis.holder().isEmpty());
        long replicatedAt = now();
        redis.replicate();
        var successor = isolateNextLeader(leader);
        loseRedisData();
        stores.promotePostgresReplica(replicatedAt);
        requireRecoveryFrom(successor);
    }

    /** Each promotion loses the term of an active leader, and Redis keeps only some of them. */
    void promoteRepeatedly() {
        var former = settle();
        long replicatedAt = now();
        redis.replicate();
        setIsolated(former, true);
        for (int promotion = 0; promotion < 3; promotion++) {
            var leader = isolateNextLeader(former);
            setIsolated(former, false);
            if (promotion != 1 || random.nextBoolean()) {
                loseRedisData();
            }
            // The replica may have seen the previous wait begin and end.
            stores.promotePostgresReplica(
                    random.nextBoolean()
                            ? replicatedAt
                            : stores.leadershipStore().holderChangedAt() - 1);
            former = leader;
        }
        requireRecoveryFrom(former);
    }

    /** The partition moves, so a Redis primary that has been replaced is used again. Its replicas may return. */
    void returnToReplacedRedis() {
        simulation.zones().placeRedis(0, List.of(1, 2));
        var leader = settle();
        long replicatedAt = now();
        var formerPrimary = redis.copy();
        leader.pause();
        redis.changeServerId();
        var successor = isolateNextLeader(leader);
        stores.rollBackRedis(() -> redis.become(formerPrimary));
        if (random.nextBoolean()) {
            redis.onReplicaConnected();
        } else {
            simulation.zones().placeRedis(0, List.of());
        }
        stores.promotePostgresReplica(replicatedAt);
        leader.resume(true);
        requireRecoveryFrom(successor);
    }

    /** A leader that rides through Redis outages is active although its lease has expired. */
    void loseLeaderWithoutLease() {
        var leader = settle();
        long replicatedAt = now();
        leader.setPartitioned(Store.REDIS, true);
        simulation.runFor(ttl.multipliedBy(2));
        setIsolated(leader, true);
        stores.promotePostgresReplica(replicatedAt);
        requireRecoveryFrom(leader);
    }

    /** While Redis vouches, the leader resumes as quickly as after any outage. */
    void resumeWhileRedisVouches() {
        simulation.zones().placeRedis(0, List.of(1, 2).subList(0, random.nextInt(3)));
        var leader = settle();
        var record = leader.verifiedRecord();
        promoteAfterOutage();
        var timing = leader.timing();
        simulation.runFor(simulation.parameters().realDurationOnSlowestClock(timing.resumeWindow(false)));
        require(leader.verifiedRecord().equals(record), Invariant.PREVIOUS_LEADER_RESUMES, leader + " did not resume");
    }

    /** While Redis vouches, the first request on the new timeline can be a claim, and it neither waits nor skips. */
    void claimWhileRedisVouches() {
        var leader = settle();
        var term = leader.verifiedRecord().orElseThrow().term();
        long replicatedAt = now();
        leader.crash();
        var deadline = now() + recovery.failoverTime(leader).toNanos();
        await(
                "the expiry of the lease",
                () -> redis.holder().filter(leader.role().bid()::equals).isEmpty());
        stores.promotePostgresReplica(replicatedAt);
        simulation.runUntil(deadline);
        var next = recovery.requireLeaderRecord("after a crash and a promotion").term();
        require(next.number() == term.number() + 1, Invariant.P6_LEADER_AVAILABLE, "term " + next + " follows " + term);
    }

    /** A leader that rides through keeps its term, although Redis does not vouch. */
    void rideThroughPromotion() {
        var leader = settle();
        var record = leader.verifiedRecord();
        long replicatedAt = now();
        simulation.outages().takeDown(ttl.multipliedBy(3));
        simulation.scheduler().after(2 * ttl.toNanos(), () -> {
            redis.changeServerId();
            stores.promotePostgresReplica(replicatedAt);
        });
        simulation.runUntil(
                now() + 6 * ttl.toNanos(), () -> !leader.verifiedRecord().equals(record));
        require(leader.verifiedRecord().equals(record), Invariant.P11_WORK_CONTINUES, leader + " was interrupted");
    }

    /** In maintenance mode, only the leader whose term cannot resume may start the next one. */
    void promoteInMaintenanceMode() {
        var leader = settle();
        stores.leadershipStore().setPaused(true, now());
        simulation.runFor(ROUND_TRIP);
        redis.changeServerId();
        leader.setPartitioned(Store.REDIS, true);
        promoteAfterOutage();
        leader.setPartitioned(Store.REDIS, false);
        simulation.runUntil(now() + 30 * ttl.toNanos(), this::hasLeader);
        require(recovery.leader() == leader, Invariant.NO_FAILOVER_WHILE_PAUSED, leader + " was replaced");
    }

    /** A handover that begins before the leader has noticed the promotion does not make the successor wait. */
    void handOverAfterPromotion() {
        var leader = settle();
        await("a renewal", () -> stores.leadershipStore().grantedAt() == now());
        simulation.runFor(ROUND_TRIP);
        redis.changeServerId();
        stores.promotePostgresReplica(now());
        leader.handOver(ttl);
        recovery.runUntilReleasedAfter(Store.REDIS, stores.leaseReleasedAt(Store.REDIS));
        recovery.runFor(RecoveryCheck.HANDOVER_NANOS);
        recovery.requireLeaderRecord("after a handover");
    }

    private void promoteAfterOutage() {
        long replicatedAt = now();
        var outage = ttl.plusNanos(random.nextLong(2 * ttl.toNanos()));
        simulation.outages().takeDown(outage);
        simulation.runFor(outage.minusNanos(1));
        stores.promotePostgresReplica(replicatedAt);
    }

    private SimulatedInstance settle() {
        new FaultScripts(simulation).heal();
        return recovery.leader();
    }

    /** Cuts the next leader off right after its election, so that it stays active for as long as possible. */
    private SimulatedInstance isolateNextLeader(SimulatedInstance former) {
        await("a successor", () -> former.verifiedRecord().isEmpty() && hasLeader());
        var leader = recovery.leader();
        setIsolated(leader, true);
        simulation.runFor(ROUND_TRIP);
        return leader;
    }

    private void loseRedisData() {
        stores.rollBackRedis(
                switch (random.nextInt(3)) {
                    case 0 -> redis::failOver;
                    case 1 -> redis::restart;
                    default -> redis::deleteAllKeys;
                });
    }

    /** Every standby explains the wait, and the group has a leader within three TTLs. */
    private void requireRecoveryFrom(SimulatedInstance lostLeader) {
        await("the end of the lost term", () -> lostLeader.verifiedRecord().isEmpty());
        simulation.runUntil(now() + 2 * ttl.toNanos(), () -> {
            simulation.recordCoverage(
                    CoverageScenario.EVERY_STANDBY_REPORTED_PROMOTION, allReportPromotion(lostLeader));
            return hasLeader();
        });
        recovery.requireLeaderRecord("after the promotion");
        setIsolated(lostLeader, false);
        simulation.runFor(ttl.multipliedBy(2));
        recovery.requireLeaderRecord("after the leader of the lost term has returned");
    }

    private boolean allReportPromotion(SimulatedInstance except) {
        return recovery.runningInstances().stream()
                .allMatch(it -> it == except || it.state().waitsAfterPromotion());
    }

    private boolean hasLeader() {
        return simulation.checker().currentLeaderRecord().isPresent();
    }

    private void setIsolated(SimulatedInstance instance, boolean isolated) {
        simulation.log(instance.toString(), isolated ? "partitioned from both stores" : "reconnected");
        instance.setPartitioned(Store.REDIS, isolated);
        instance.setPartitioned(Store.POSTGRESQL, isolated);
    }

    private void await(String state, BooleanSupplier condition) {
        simulation.runUntil(now() + 10 * ttl.toNanos(), condition);
        require(condition.getAsBoolean(), Invariant.SCRIPT_COMPLETES, "timed out waiting for " + state);
    }

    private static void require(boolean condition, Invariant invariant, String violation) {
        if (!condition) {
            throw new InvariantViolation(invariant, violation);
        }
    }

    private long now() {
        return simulation.scheduler().now();
    }
}
