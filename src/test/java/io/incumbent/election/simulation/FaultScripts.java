package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedInstance.Suspension;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The scripts of the directed scenarios. Each waits for a protocol state and then injects faults that the guarantees
 * tolerate. The usual invariants decide the outcome, and no script may depend on the planted bug.
 */
final class FaultScripts {

    private static final Duration ROUND_TRIP = Duration.ofMillis(5);
    private static final Duration CLOCK_STEP = Duration.ofHours(1);

    private final Simulation simulation;
    private final SimulatedStores stores;
    private final Duration ttl;

    FaultScripts(Simulation simulation) {
        this.simulation = simulation;
        this.stores = simulation.stores();
        this.ttl = simulation.parameters().longestTtl();
    }

    /** The leader reads the responses to its last renewal long after the stores have granted it. */
    void pauseDuringRenewal() {
        interruptRenewal(SimulatedInstance::pause);
    }

    void freezeDuringRenewal() {
        interruptRenewal(leader -> leader.suspend(Suspension.UNCOUNTED));
    }

    private void interruptRenewal(Consumer<SimulatedInstance> interruption) {
        var leader = awaitRenewal();
        interruption.accept(leader);
        simulation.runFor(leader.timing().ttl().dividedBy(2));
        setIsolated(leader, true);
        leader.resume(true);
        awaitSuccessorOf(leader);
    }

    /** Only the term keeps the standbys out, and they try to claim it right after its renewal. */
    void loseLeaseOfIsolatedLeader() {
        isolateLeaders(() -> {
            stores.lease(Store.REDIS).deleteLeaseKey();
            simulation.publishRelease(Store.REDIS, "released");
        });
    }

    /** The standbys must cap a lease whose TTL they do not know. */
    void overwriteLeaseOfIsolatedLeader() {
        isolateLeaders(stores::overwriteWithForeignLease);
    }

    /** The standbys must cap a lease and a term whose TTL differs from their own. */
    void extendRecordsOfIsolatedLeader() {
        isolateLeaders(() -> {
            stores.moveClockBack(Store.REDIS, CLOCK_STEP);
            stores.moveClockBack(Store.POSTGRESQL, CLOCK_STEP);
        });
    }

    /** Partitions several leaders in turn, because their clock rates and TTLs differ, each right after a renewal. */
    private void isolateLeaders(Runnable storeFault) {
        for (int round = 0; round < 3; round++) {
            var leader = awaitRenewal();
            simulation.runFor(ROUND_TRIP);
            setIsolated(leader, true);
            storeFault.run();
            awaitSuccessorOf(leader);
            setIsolated(leader, false);
        }
    }

    /** An application's fenced transaction, which the leader does not drain, stays open during an election. */
    void writeAcrossStepDown() {
        var leader = awaitLeader();
        var write = stores.fenceLock()
                .begin(leader.role().bid(), stores.leadershipStore().latestTerm());
        stepDown(leader);
        awaitLeader();
        Optional.ofNullable(write).ifPresent(stores.fenceLock()::commit);
    }

    /** Processes start in the runtime directory of a running leader, and in a copy of it. */
    void startSecondProcesses() {
        var leader = awaitRenewal();
        simulation.restart(leader, simulation.restarts().copyDirectory(leader));
        simulation.restart(leader, leader.directory());
        simulation.runFor(ttl);
    }

    /** A process gets the lease, but PostgreSQL rejects its claims because its predecessor released the same bids. */
    void restartWithReleasedId() {
        var leader = awaitLeader();
        pauseAllExcept(leader);
        stepDown(leader);
        awaitFreeLease(leader);
        simulation.replace(leader);
        simulation.runFor(ttl);
    }

    /** An operator pauses the election while the claim that would replace a crashed leader is in flight. */
    void pauseElectionDuringClaim() {
        awaitLeader().crash();
        awaitInstance("a claim", it -> it.role() instanceof Role.Claiming);
        simulation.operators().setPaused(true);
        simulation.runFor(ttl);
    }

    /** A delayed release of the leader's previous bid arrives while only the lease keeps the standbys out. */
    void releaseEarlierBid() {
        var leader = awaitLeader();
        var earlierBid = leader.role().bid();
        pauseAllExcept(leader);
        stepDown(leader);
        awaitLeader();
        stores.moveClockForward(Store.POSTGRESQL, CLOCK_STEP);
        stores.releaseLease(leader, earlierBid, Optional.empty());
        simulation.instances().forEach(instance -> instance.resume(true));
        simulation.runFor(ttl);
    }

    /** PostgreSQL loses a claim while its response is in flight. */
    void loseClaimBeforeReadBack() {
        await("a granted claim", stores.leadershipStore()::hasUnreleasedTerm);
        stores.failOverPostgres(now() - 1);
        simulation.runFor(ttl);
    }

    /** A candidate cannot store its term in Redis, and PostgreSQL loses the term after the read-back. */
    void loseTermThatRedisMissed() {
        var candidate = awaitInstance("a claim", it -> it.role() instanceof Role.Claiming);
        long beforeClaim = now();
        candidate.setPartitioned(Store.REDIS, true);
        simulation.runFor(ROUND_TRIP.multipliedBy(4));
        stores.failOverPostgres(beforeClaim);
        awaitSuccessorOf(candidate);
    }

    /** A replaced leader resumes when the lease is free and PostgreSQL has lost the term of its successor. */
    void restoreTermOfPausedLeader() {
        var leader = awaitLeader();
        simulation.runFor(ttl); // Redis can vouch only once a renewal has stored its witness.
        long beforeTakeover = now();
        leader.pause();
        var successor = awaitSuccessorOf(leader);
        pauseAllExcept(successor);
        stepDown(successor);
        awaitFreeLease(successor);
        stores.failOverPostgres(beforeTakeover);
        leader.resume(true);
        simulation.runFor(ttl);
    }

    /** PostgreSQL loses the term of a leader that can still renew its lease. */
    void loseTermOfLeader() {
        awaitLeader();
        stores.failOverPostgres(0);
        simulation.runFor(ttl.multipliedBy(2));
        heal().requireLeaderRecord("after PostgreSQL lost the term");
    }

    /** The next election finds a corrupt term in Redis, because no leader is left to overwrite it. */
    void corruptTermAfterCrash() {
        awaitLeader().crash();
        stores.corruptTerm();
        simulation.runFor(ttl);
        heal().requireLeaderRecord("after the term in Redis was corrupted");
    }

    /** A delayed renewal arrives right after the release of its bid. */
    void renewAfterRelease() {
        var leader = awaitLeader();
        var record = leader.verifiedRecord().orElseThrow();
        stepDown(leader);
        awaitFreeLease(leader);
        stores.acquire(leader, record.bid(), Optional.of(record));
        awaitLeader();
    }

    /** The leader's last renewal reaches only PostgreSQL, which then expires the term early. */
    void expireTermAfterPartialRenewal() {
        var leader = awaitLeader();
        leader.setPartitioned(Store.REDIS, true);
        awaitRenewal();
        simulation.runFor(ROUND_TRIP);
        leader.pause();
        stores.moveClockForward(Store.POSTGRESQL, CLOCK_STEP);
        awaitSuccessorOf(leader);
    }

    /** Each new leader stalls until it is replaced, so only the safety margin absorbs the drift of its clock. */
    void pauseEachLeader() {
        var leader = awaitLeader();
        for (int i = 1; i < simulation.instances().size(); i++) {
            leader.pause();
            leader = awaitSuccessorOf(leader);
        }
    }

    void pauseUntilClockOverflows() {
        var leader = awaitLeader();
        leader.pause();
        simulation.runUntil(Long.MAX_VALUE, () -> leader.now() < 0);
    }

    /** The named successor bids only after another standby has won. */
    void delaySuccessor() {
        var leader = awaitRenewal();
        var successor = awaitInstance("a standby", it -> it != leader);
        successor.pause();
        leader.handle(new Event.StopRequested(Optional.of(successor.toString())));
        awaitSuccessorOf(leader);
        successor.resume(true);
        simulation.runFor(ttl);
    }

    /** The standbys stall once the leader drains its work, so the nomination fails and the search continues. */
    void failNomination() {
        var leader = awaitRenewal();
        simulation.sessions().ifPresent(sessions -> sessions.start(leader));
        heal();
        leader.handOver(ttl.multipliedBy(3));
        await("a drain", () -> leader.work().drains() > 0);
        pauseAllExcept(leader);
        simulation.runFor(ttl);
        heal();
    }

    /** Most of the listed standbys are dead, which must not delay a handover. */
    void handOverAfterCrashLoop() {
        var leader = awaitLeader();
        for (int i = 0; i < 12; i++) {
            simulation.replace(awaitInstance("a standby", it -> it != leader));
            simulation.runFor(ttl.dividedBy(20));
        }
        var recovery = heal();
        leader.handOver(ttl);
        simulation.runFor(ttl.dividedBy(2));
        if (recovery.leader() == leader) {
            throw new InvariantViolation(
                    Invariant.P6_LEADER_AVAILABLE, leader + " did not hand over to a live standby");
        }
    }

    /** An application reads a response only after its term has ended. */
    void pauseApplicationDuringRequest() {
        var application = awaitActiveApplication();
        await("a request", application::isAwaitingResponse);
        application.pause();
        simulation.runFor(ttl.multipliedBy(2));
        application.resume();
        simulation.runFor(ttl);
    }

    void restartUnderPausedApplication() {
        var leader = pauseActiveApplication();
        leader.crash();
        simulation.restart(leader, leader.directory());
        awaitSuccessorOf(leader);
        simulation.runFor(ttl);
    }

    void stepDownUnderPausedApplication() {
        stepDown(pauseActiveApplication());
        simulation.runFor(ttl.multipliedBy(2));
    }

    /** The work ignores the request to stop, and its client stalls just before the stop timeout. */
    void shutDownUnderHungApplication() {
        var application = awaitActiveApplication();
        application.hang();
        heal();
        var leader = application.instance();
        leader.handOver(ttl);
        await("a drain", () -> leader.work().drains() > 0);
        simulation.runFor(simulation
                .sessions()
                .orElseThrow()
                .stopTimeout()
                .multipliedBy(9)
                .dividedBy(10));
        application.pause();
        simulation.runFor(ttl.multipliedBy(3));
    }

    /** The client or the instance gives up on the connection while the work continues. */
    void breakConnectionOfHungApplication() {
        var application = awaitActiveApplication();
        application.hang();
        if (simulation.random().nextBoolean()) {
            application.injectError();
        } else {
            application.sendGarbage();
        }
        simulation.runFor(ttl.multipliedBy(2));
    }

    /** Ends all faults and lets the group settle, so that the time limits of a {@link RecoveryCheck} apply. */
    RecoveryCheck heal() {
        simulation.heal();
        simulation.runFor(ttl.plusNanos(simulation.random().nextLong(ttl.toNanos())));
        return new RecoveryCheck(simulation);
    }

    private SimulatedInstance pauseActiveApplication() {
        var application = awaitActiveApplication();
        application.pause();
        return application.instance();
    }

    private SimulatedApplication awaitActiveApplication() {
        var sessions = simulation.sessions().orElseThrow();
        await("an active application", () -> !sessions.active().isEmpty());
        return sessions.active().getFirst();
    }

    private void setIsolated(SimulatedInstance instance, boolean isolated) {
        simulation.log(instance.toString(), isolated ? "partitioned from both stores" : "reconnected");
        instance.setPartitioned(Store.REDIS, isolated);
        instance.setPartitioned(Store.POSTGRESQL, isolated);
    }

    private void pauseAllExcept(SimulatedInstance running) {
        simulation.instances().stream().filter(it -> it != running).forEach(SimulatedInstance::pause);
    }

    private static void stepDown(SimulatedInstance leader) {
        leader.handle(new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
    }

    private SimulatedInstance awaitLeader() {
        return awaitInstance("a leader", it -> it.verifiedRecord().isPresent());
    }

    private SimulatedInstance awaitSuccessorOf(SimulatedInstance former) {
        return awaitInstance(
                "a successor", it -> it != former && it.verifiedRecord().isPresent());
    }

    /** Returns the leader at the moment when PostgreSQL renews its term, so the response is still in flight. */
    private SimulatedInstance awaitRenewal() {
        return awaitInstance(
                "a renewal",
                it -> it.verifiedRecord().isPresent()
                        && stores.leadershipStore().grantedAt() == now());
    }

    private void awaitFreeLease(SimulatedInstance holder) {
        await("a release", () -> stores.lease(holder.leaseStore()).holder().isEmpty());
    }

    private SimulatedInstance awaitInstance(String state, Predicate<SimulatedInstance> condition) {
        await(state, () -> simulation.instances().stream().anyMatch(condition));
        return simulation.instances().stream().filter(condition).findFirst().orElseThrow();
    }

    private void await(String state, BooleanSupplier condition) {
        simulation.log("script", () -> "waits for " + state);
        simulation.runUntil(now() + 5 * ttl.toNanos(), condition);
        if (!condition.getAsBoolean()) {
            throw new InvariantViolation(Invariant.SCRIPT_COMPLETES, "timed out waiting for " + state);
        }
    }

    private long now() {
        return simulation.scheduler().now();
    }
}
