package io.incumbent.api.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.status.GroupStatus;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.RejectedWebhooks;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeliveryFindingsTest {
    @Test
    void failingDeliveriesDegradeTheGroup() {
        assertThat(DeliveryFindings.of(new DeliveryState(true, List.of(), List.of())))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.state()).contains(GroupStatus.State.DEGRADED);
                    assertThat(finding.label()).contains("deliveries failing");
                    assertThat(finding.problem()).contains(GroupStatus.Problem.DELIVERIES_FAILING);
                    assertThat(finding.action().orElseThrow()).startsWith("Check the target.");
                });
    }

    @Test
    void ignoresOldRejections() {
        var old = new RejectedWebhooks("shop", "malformed", 1, Instant.EPOCH, Instant.EPOCH, false);

        assertThat(DeliveryFindings.of(new DeliveryState(false, List.of(), List.of(old))))
                .isEmpty();
    }
}
