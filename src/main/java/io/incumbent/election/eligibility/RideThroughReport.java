package io.incumbent.election.eligibility;

import java.util.Locale;
import java.util.Optional;

/**
 * What an instance publishes about riding through a PostgreSQL outage.
 *
 * @param canConsent whether it would consent to another leader's request
 * @param obstacle why it could not ride through as the leader
 * @param warning why a ride-through would be unsafe
 * @param assessed whether it is the leader, is configured to ride through, and has looked for obstacles
 * @param redisReplicas the most online Redis replicas that it knows of
 */
public record RideThroughReport(
        boolean canConsent, Optional<String> obstacle, Optional<String> warning, boolean assessed, int redisReplicas) {
    static final RideThroughReport WITHOUT_REDIS =
            new RideThroughReport(false, Optional.of("The lease is stored in PostgreSQL."), Optional.empty(), false, 0);

    /** The verdict for the metrics. */
    public enum State {
        AVAILABLE,
        UNAVAILABLE,
        UNSAFE;

        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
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
