package io.incumbent.api.status;

import static java.util.stream.Collectors.joining;

import io.incumbent.election.status.Finding;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.RejectedWebhooks;
import java.util.ArrayList;
import java.util.List;

/** Reports deliveries that are paused or failing, and webhooks that were rejected. */
public final class DeliveryFindings {
    private DeliveryFindings() {}

    public static List<Finding> of(DeliveryState deliveries) {
        var findings = new ArrayList<Finding>();
        if (!deliveries.pauses().isEmpty()) {
            var pauses =
                    deliveries.pauses().stream().map(DeliveryFindings::describe).collect(joining(", "));
            findings.add(Finding.of("Delivery is paused for %s.".formatted(pauses))
                    .withLabel("delivery paused")
                    .withAction("Run 'incumbent queue resume' when the target is ready."));
        }
        if (deliveries.failing()) {
            var reason = "Every recent delivery has failed.";
            findings.add(Finding.degraded(Problem.DELIVERIES_FAILING, "deliveries failing", reason)
                    .withAction("Check the target. To see the errors, run 'incumbent signals --status failed' or"
                            + " '--status dead'."));
        }
        if (deliveries.rejected().stream().anyMatch(RejectedWebhooks::recent)) {
            findings.add(rejected(deliveries.rejected().getFirst())); // The newest entry is first.
        }
        return findings;
    }

    private static Finding rejected(RejectedWebhooks latest) {
        var reason = "Authenticated webhooks were rejected within the last hour, most recently from source %s (%s)."
                .formatted(latest.source(), latest.reason());
        return Finding.of(reason)
                .withLabel("webhooks rejected")
                .withAction("Search the logs of the instances for 'signal not taken' to see the cause.");
    }

    private static String describe(DeliveryPause pause) {
        var scope = pause.source().map(name -> "source " + name).orElse("all sources");
        return scope + pause.reason().map(reason -> " (reason: " + reason + ")").orElse("");
    }
}
