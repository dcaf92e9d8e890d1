package io.incumbent.api.status;

import static java.util.stream.Collectors.joining;

import io.incumbent.election.status.Finding;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.webhook.query.DeliveryPause;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.query.RejectedWebhooks;
import java.util.ArrayList;
import java.util.List;

/** Reports deliveries that are paused or failing, webhooks that were rejected, and dead letters. */
public final class DeliveryFindings {
    private DeliveryFindings() {}

    public static List<Finding> of(DeliveryState deliveries) {
        var findings = new ArrayList<Finding>();
        if (!deliveries.pauses().isEmpty()) {
            var pauses =
                    deliveries.pauses().stream().map(DeliveryFindings::describe).collect(joining(", "));
            // The pause of all sources has to end first, and leaves the others in place.
            var option = deliveries.pauses().stream()
                            .allMatch(pause -> pause.source().isPresent())
                    ? " --source " + deliveries.pauses().getFirst().source().orElseThrow()
                    : "";
            findings.add(Finding.of("Delivery is paused for %s.".formatted(pauses))
                    .withLabel("delivery paused")
                    .withAction("Run 'incumbent queue resume%s' when the target is ready.".formatted(option)));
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
        if (deliveries.dead() > 0) {
            findings.add(deadLetters(deliveries.dead())); // They may be old, so any other action takes precedence.
        }
        return findings;
    }

    /**
     * Dead letters remain until an operator acts, and say nothing about whether the group works now. They therefore
     * change neither the state, which alerts depend on, nor the headline, where they would look like the cause of an
     * outage.
     */
    private static Finding deadLetters(int count) {
        var subject = count == 1
                ? "1 signal is"
                : "%d%s signals are".formatted(count, count >= QueueCounts.MAX_COUNT ? " or more" : "");
        return Finding.of(subject + " dead-lettered and must be retried or deleted.")
                .withProblem(Problem.DEAD_LETTERS)
                .withAction("Run 'incumbent signals --status dead' to see the errors. Then use 'incumbent retry' or"
                        + " 'incumbent queue delete'.");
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
