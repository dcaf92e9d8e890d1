package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.StoredHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which of the sender's signature headers reach the target. */
class DeliveryHeadersTest {

    private static final Map<String, String> STORED = Map.of(
            "Svix-Id", "msg_1",
            "svix-timestamp", "1798012800",
            "SVIX-SIGNATURE", "v1,sender",
            "Webhook-Signature", "v1,sender",
            "svix-event-type", "user.created",
            "X-Hub-Signature-256", "sha256=sender");

    @Test
    void signedDeliveryOmitsHeadersThatSvixLibrariesPrefer() {
        var signer = StandardWebhooks.of("secrets", List.of("whsec_" + "A".repeat(43) + "="));

        var headers = headers(Optional.of(signer));

        assertThat(headers).doesNotContainKeys("svix-id", "svix-timestamp", "svix-signature");
        assertThat(headers).doesNotContainValue("v1,sender").containsKeys("svix-event-type", "X-Hub-Signature-256");
    }

    @Test
    void unsignedDeliveryKeepsStoredHeaders() {
        assertThat(headers(Optional.empty())).containsAllEntriesOf(STORED);
    }

    private static Map<String, String> headers(Optional<StandardWebhooks> signer) {
        var signal = new ClaimedSignal(
                new ClaimHandle(UUID.randomUUID(), "me", 1),
                0,
                "shop",
                "k",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(StoredHeaders.of(List.copyOf(STORED.entrySet()))),
                true,
                new SignalBody(new byte[] {'1'}),
                Instant.EPOCH,
                Duration.ZERO,
                Duration.ZERO,
                Optional.empty());
        return new DeliveryHeaders("orders", signer, Optional.empty(), InstantSource.system()).headers(signal);
    }
}
