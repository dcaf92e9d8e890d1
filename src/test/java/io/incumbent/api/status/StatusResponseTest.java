package io.incumbent.api.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.status.GroupStatus;
import io.incumbent.webhook.query.DeliveryHealth;
import io.incumbent.webhook.query.RejectedWebhooks;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusResponseTest {

    @Test
    void groupIsNotHealthyWhileEveryDeliveryFails() {
        var healthy = new GroupStatus(
                "g",
                Instant.EPOCH,
                null,
                GroupStatus.State.HEALTHY,
                "Leader: a",
                "Fine.",
                null,
                null,
                null,
                null,
                1,
                null,
                null,
                null,
                null,
                List.of(),
                List.of(),
                null,
                null,
                List.of());

        var old = new RejectedWebhooks("shop", "malformed", 1, Instant.EPOCH, Instant.EPOCH, false);
        var failing = StatusResponse.of(healthy, new DeliveryHealth(0, 0, true, List.of(), List.of()))
                .election();

        assertThat(failing.state()).isEqualTo(GroupStatus.State.DEGRADED);
        assertThat(failing.title()).isEqualTo("Leader: a (deliveries failing)");
        assertThat(failing.problems()).containsExactly(GroupStatus.Problem.DELIVERIES_FAILING);
        assertThat(failing.action()).startsWith("Check the target.");
        assertThat(StatusResponse.of(healthy, new DeliveryHealth(43, 0, false, List.of(), List.of(old)))
                        .election())
                .isEqualTo(healthy);
    }
}
