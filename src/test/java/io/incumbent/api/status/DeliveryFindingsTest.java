package io.incumbent.api.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.status.GroupStatus;
import io.incumbent.webhook.query.DeliveryState;
import io.incumbent.webhook.query.RejectedWebhooks;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryFindingsTest {
    @Test
    void failingDeliveriesDegradeTheGroup() {
        assertThat(DeliveryFindings.of(new DeliveryState(true, 0, List.of(), List.of())))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.state()).contains(GroupStatus.State.DEGRADED);
                    assertThat(finding.label()).contains("deliveries failing");
                    assertThat(finding.problem()).contains(GroupStatus.Problem.DELIVERIES_FAILING);
                    assertThat(finding.action().orElseThrow()).startsWith("Check the target.");
                });
    }

    @ParameterizedTest
    @CsvSource({"1, 1 signal is", "2, 2 signals are", "10000, 10000 or more signals are"})
    void deadLettersNeedAttentionWithoutChangingTheState(int count, String subject) {
        assertThat(DeliveryFindings.of(new DeliveryState(false, count, List.of(), List.of())))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.state()).isEmpty();
                    assertThat(finding.problem()).contains(GroupStatus.Problem.DEAD_LETTERS);
                    assertThat(finding.reason()).isEqualTo(subject + " dead-lettered and must be retried or deleted.");
                    assertThat(finding.action().orElseThrow()).contains("incumbent retry", "incumbent queue delete");
                });
    }

    @Test
    void deadLettersAreTheLeastUrgentFinding() {
        var recent = new RejectedWebhooks("shop", "malformed", 1, Instant.EPOCH, Instant.EPOCH, true);

        assertThat(DeliveryFindings.of(new DeliveryState(true, 1, List.of(), List.of(recent))))
                .hasSize(3)
                .last()
                .satisfies(finding -> assertThat(finding.problem()).contains(GroupStatus.Problem.DEAD_LETTERS));
    }

    @Test
    void ignoresOldRejections() {
        var old = new RejectedWebhooks("shop", "malformed", 1, Instant.EPOCH, Instant.EPOCH, false);

        assertThat(DeliveryFindings.of(new DeliveryState(false, 0, List.of(), List.of(old))))
                .isEmpty();
    }
}
