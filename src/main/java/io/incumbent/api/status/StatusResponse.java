package io.incumbent.api.status;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.webhook.query.DeliveryHealth;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.RejectedWebhooks;
import io.incumbent.webhook.query.SignalQueries;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Optional;

/**
 * The response of {@code GET /status}: the status of the election, and how deliveries affect its verdict.
 *
 * @param deliveries empty if PostgreSQL could not be queried
 */
@RegisterForReflection
public record StatusResponse(@JsonUnwrapped GroupStatus election, Optional<DeliveryHealth> deliveries) {

    /** Adds the deliveries. A failure to query them must not hide the status of the election. */
    static StatusResponse of(GroupStatus election, SignalQueries queries) {
        try {
            return election.instances() == null ? withoutDeliveries(election) : of(election, queries.health());
        } catch (DatabaseUnavailableException | PoolExhaustedException _) {
            return withoutDeliveries(election);
        }
    }

    static StatusResponse of(GroupStatus election, DeliveryHealth deliveries) {
        var state = new DeliveryState(deliveries.failing(), deliveries.pauses(), deliveries.rejected());
        return new StatusResponse(withDeliveries(election, state), Optional.of(deliveries));
    }

    /** Returns a status whose verdict takes the deliveries into account. */
    public static GroupStatus withDeliveries(GroupStatus election, DeliveryState deliveries) {
        var status = election;
        if (!deliveries.pauses().isEmpty()) {
            status = amend(
                    status,
                    status.state(),
                    "delivery paused",
                    "Delivery is paused for %s.".formatted(describe(deliveries.pauses())),
                    "Run 'incumbent queue resume' when the target is ready.",
                    List.of());
        }
        if (deliveries.failing()) {
            status = amend(
                    status,
                    status.state() == State.HEALTHY ? State.DEGRADED : status.state(),
                    "deliveries failing",
                    "Every recent delivery has failed.",
                    "Check the target. To see the errors, run 'incumbent signals --status failed' or '--status dead'.",
                    List.of(GroupStatus.Problem.DELIVERIES_FAILING));
        }
        if (deliveries.rejected().stream().anyMatch(RejectedWebhooks::recent)) {
            var latest = deliveries.rejected().getFirst();
            status = amend(
                    status,
                    status.state(),
                    "webhooks rejected",
                    "Authenticated webhooks were rejected within the last hour, most recently from source %s (%s)."
                            .formatted(latest.source(), latest.reason()),
                    "Search the logs of the instances for 'signal not taken' to see the cause.",
                    List.of());
        }
        return status;
    }

    static StatusResponse withoutDeliveries(GroupStatus election) {
        return new StatusResponse(election, Optional.empty());
    }

    /** An existing action is kept, because it concerns a condition that is more urgent or already known. */
    private static GroupStatus amend(
            GroupStatus status,
            State state,
            String label,
            String sentence,
            String action,
            List<GroupStatus.Problem> problems) {
        return status.withVerdict(
                state,
                "%s (%s)".formatted(status.title(), label),
                status.reason() + " " + sentence,
                status.action() == null ? action : status.action(),
                problems);
    }

    private static String describe(List<DeliveryPause> pauses) {
        return pauses.stream()
                .map(pause -> pause.source().map(name -> "source " + name).orElse("all sources")
                        + pause.reason()
                                .map(reason -> " (reason: " + reason + ")")
                                .orElse(""))
                .collect(joining(", "));
    }
}
