package io.incumbent.election.eligibility;

import io.incumbent.platform.logging.Coded;
import java.util.Optional;

/**
 * What an instance publishes about riding through a PostgreSQL outage.
 *
 * @param canConsent whether this instance, as a standby, would consent to the leader's ride-through
 * @param obstacle why this instance could not ride through if it were the leader
 * @param warning why a ride-through would be unsafe
 * @param assessed whether this instance is the leader, is configured to ride through, and has looked for obstacles
 * @param redisReplicas the highest number of online Redis replicas that this instance knows of
 */
public record RideThroughReport(
        boolean canConsent, Optional<String> obstacle, Optional<String> warning, boolean assessed, int redisReplicas) {
    static final RideThroughReport WITHOUT_REDIS =
            new RideThroughReport(false, Optional.of("The lease is stored in PostgreSQL."), Optional.empty(), false, 0);

    /** The verdict for the metrics. */
    public enum State implements Coded {
        AVAILABLE,
        UNAVAILABLE,
        UNSAFE
    }

    /** Returns the verdict, or empty if no ride-through is expected of this instance. */
    public Optional<State> state() {
        if (!assessed) {
            return Optional.empty();
        }
        if (warning.isPresent()) {
            return Optional.of(State.UNSAFE);
        }
        return Optional.of(obstacle.isPresent() ? State.UNAVAILABLE : State.AVAILABLE);
    }
}
