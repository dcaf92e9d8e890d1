package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.StepDownPhase;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The scripts in which a group in maintenance mode loses its leader, and has to get one back. */
final class PauseScripts {

    /** Shorter than the interval of a standby's regular requests, so only a notification can meet it. */
    private static final Duration AT_ONCE = Duration.ofMillis(400);

    private static final Duration TTL = Setup.TIMING.ttl();

    private final Simulation simulation;
    private final SimulatedInstance leader;
    private final List<SimulatedInstance> standbys;

    PauseScripts(Simulation simulation) {
        this.simulation = simulation;
        this.leader = simulation.instances().getFirst();
        this.standbys =
                simulation.instances().stream().filter(it -> it != leader).toList();
        simulation.operators().setPaused(true);
        simulation.runFor(Duration.ofNanos(simulation.random().nextLong(TTL.toNanos())));
    }

    void cutOffLeader() {
        var store = simulation.random().nextBoolean() ? leader.leaseStore() : Store.POSTGRESQL;
        var before = leader.verifiedRecord().orElseThrow();
        leader.setPartitioned(store, true);
        outlastTerm();
        leader.setPartitioned(store, false);
        await(() -> leader.verifiedRecord().equals(Optional.of(before)), Setup.TIMING.worstCaseFailover(), "its term");
    }

    /** The standbys reach the new primary first. If Redis cannot vouch, the leader needs a new bid after the wait. */
    void promoteBeforeLeaderReconnects() {
        boolean vouches = simulation.random().nextBoolean();
        leader.setPartitioned(Store.POSTGRESQL, true);
        simulation.runFor(Setup.TIMING.callTimeout());
        simulation.stores().promotePostgresReplica(now());
        if (!vouches) {
            simulation.stores().lease(Store.REDIS).changeServerId();
        }
        outlastTerm();
        leader.setPartitioned(Store.POSTGRESQL, false);
        await(() -> leader.verifiedRecord().isPresent(), Setup.TIMING.worstCaseFailover(), "the former leader");
    }

    void resumeAfterCrash() {
        leader.crash();
        outlastTerm();
        simulation.operators().setPaused(false);
        await(this::standbyIsLeader, AT_ONCE, "a standby after the resume");
    }

    /** The lease has expired too, so there is no release of the lease that could notify the standbys. */
    void releaseExpiredTerm() {
        leader.setPartitioned(Store.POSTGRESQL, true);
        outlastTerm();
        leader.setPartitioned(Store.POSTGRESQL, false);
        leader.handle(new Event.StopRequested());
        await(this::standbyIsLeader, AT_ONCE, "a standby after the release");
    }

    /** The former leader is cordoned, so only its release can end the time without a leader. */
    void releaseDuringOutage() {
        var terms = simulation.stores().leadershipStore();
        simulation.operators().issueStepDown(terms.latestTerm(), Optional.empty(), Duration.ZERO);
        await(
                () -> leader.role() instanceof Role.SteppingDown role && role.phase() == StepDownPhase.RELEASING_TERM,
                TTL,
                "a step-down");
        leader.setPartitioned(Store.POSTGRESQL, true);
        terms.setCordoned(leader.toString(), true);
        outlastTerm();
        leader.setPartitioned(Store.POSTGRESQL, false);
        await(() -> !terms.hasUnreleasedTerm(), Setup.TIMING.callTimeout().multipliedBy(2), "the release");
        await(this::standbyIsLeader, AT_ONCE, "a standby after the release");
    }

    /** Runs for two to four TTLs. Once the term has expired, each standby may hold the lease only once, and briefly. */
    private void outlastTerm() {
        Map<String, Long> firstClaims = new HashMap<>();
        long end = now() + simulation.random().nextLong(2 * TTL.toNanos(), 4 * TTL.toNanos());
        simulation.runUntil(end, () -> {
            for (var standby : standbys) {
                if (standby.role() instanceof Role.Claiming
                        && simulation.stores().leadershipStore().readBack().isEmpty()
                        && now() - firstClaims.computeIfAbsent(standby.toString(), _ -> now()) > AT_ONCE.toNanos()) {
                    throw new InvariantViolation(
                            Invariant.PAUSE_KEEPS_NO_LEADER_OUT, standby + " still holds the lease");
                }
            }
            return false;
        });
    }

    private long now() {
        return simulation.scheduler().now();
    }

    private boolean standbyIsLeader() {
        return standbys.stream().anyMatch(it -> it.verifiedRecord().isPresent());
    }

    private void await(BooleanSupplier condition, Duration limit, String state) {
        simulation.log("script", () -> "waits for " + state);
        simulation.runUntil(now() + limit.toNanos(), condition);
        if (!condition.getAsBoolean()) {
            throw new InvariantViolation(
                    Invariant.PAUSE_KEEPS_NO_LEADER_OUT, "timed out after " + limit + " waiting for " + state);
        }
    }
}
