package io.incumbent.api.status;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.election.status.Evidence;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.webhook.query.DeliveryHealth;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.SignalQueries;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.Optional;

/**
 * The response of {@code GET /status}: the status of the election, and how deliveries affect its verdict.
 *
 * @param deliveries empty if PostgreSQL could not be queried
 */
@RegisterForReflection
public record StatusResponse(@JsonUnwrapped GroupStatus election, Optional<DeliveryHealth> deliveries) {

    /** Queries the health of the deliveries. If that fails, the status of the election is still returned. */
    static StatusResponse of(Evidence evidence, SignalQueries queries) {
        if (evidence.snapshot().isEmpty()) {
            return withoutDeliveries(evidence);
        }
        try {
            var health = queries.health();
            var findings = DeliveryFindings.of(
                    new DeliveryState(health.failing(), health.dead(), health.pauses(), health.rejected()));
            return new StatusResponse(StatusEvaluator.evaluate(evidence, findings), Optional.of(health));
        } catch (DatabaseUnavailableException | PoolExhaustedException _) {
            return withoutDeliveries(evidence);
        }
    }

    static StatusResponse withoutDeliveries(Evidence evidence) {
        return new StatusResponse(StatusEvaluator.evaluate(evidence), Optional.empty());
    }
}
