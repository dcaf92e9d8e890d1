package io.incumbent.election.eligibility;

import java.util.Optional;

/**
 * What an instance publishes about riding through a PostgreSQL outage.
 *
 * @param canConsent whether it would consent to another leader's request
 * @param obstacle why it could not ride through as the leader
 * @param redisReplicas the most online Redis replicas that it knows of
 */
public record RideThroughReport(boolean canConsent, Optional<String> obstacle, int redisReplicas) {

    static final RideThroughReport WITHOUT_REDIS =
            new RideThroughReport(false, Optional.of("The lease is stored in PostgreSQL."), 0);
}
