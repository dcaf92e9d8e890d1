package io.incumbent.election.routing;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.loop.LoopHealth;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.loop.Loops;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * Computes liveness and health for the probes and the HTTP API. Results are computed from in-memory state on each call,
 * so they stay correct even if all background threads hang.
 */
@Singleton
public class InstanceHealth {

    /**
     * The number of renew intervals without an iteration after which the election loop is considered stuck. The
     * threshold tolerates a process pause of one or two intervals.
     */
    private static final int MAX_MISSED_INTERVALS = 3;

    private final LoopHealth loopHealth;
    private final Loops loops;
    private final DatabaseReadiness database;
    private final Timing timing;
    private volatile boolean leavingServices;

    InstanceHealth(LoopHealth loopHealth, Loops loops, DatabaseReadiness database, Timing timing) {
        this.loopHealth = loopHealth;
        this.loops = loops;
        this.database = database;
        this.timing = timing;
    }

    /**
     * Returns whether the election loop and the dispatcher are running. The state of the stores is ignored, because
     * restarting this process would not fix them.
     */
    public boolean isAlive() {
        var maxIdleTime = timing.renewInterval().multipliedBy(MAX_MISSED_INTERVALS);
        return loopHealth.sinceLastIteration().compareTo(maxIdleTime) <= 0 && loops.isAlive();
    }

    Collection<String> stuckLoops() {
        return loops.stuckLoops();
    }

    /** Returns whether the database is ready for this version of Incumbent. */
    public boolean isStarted() {
        return database.isReady();
    }

    /**
     * Returns how long PostgreSQL has been unresponsive, or empty if it is responsive or the outage is no longer than
     * the call timeout. The result is based on the election's own calls and does not query the database.
     */
    public Optional<Duration> databaseUnresponsiveFor() {
        return loopHealth.databaseUnresponsiveFor().filter(elapsed -> elapsed.compareTo(timing.callTimeout()) > 0);
    }

    /** Returns whether this instance is the leader or could take over. */
    public boolean isHealthy(LeadershipState state) {
        return isAlive()
                && isStarted()
                && loopHealth.isRegistered()
                && isParticipating(state.role())
                && (state.isApplicationReady() || state.term().isPresent());
    }

    /** Returns whether this instance is a standby that could take over. */
    public boolean isStandby(LeadershipState state) {
        return isHealthy(state) && state.allowedByOperator() && state.term().isEmpty();
    }

    /**
     * Makes the readiness probe fail from now on. Call this when the process exits without its pod being deleted,
     * because only a failing probe then removes the pod from the Services that include standbys.
     */
    public void leaveServices() {
        leavingServices = true;
    }

    boolean isLeavingServices() {
        return leavingServices;
    }

    private static boolean isParticipating(LeadershipState.PublicRole role) {
        return switch (role) {
            case LEADER, FOLLOWER, CANDIDATE -> true;
            // A leader whose validity period has expired can neither act as the leader nor take over.
            case UNVERIFIED, STOPPED -> false;
        };
    }
}
