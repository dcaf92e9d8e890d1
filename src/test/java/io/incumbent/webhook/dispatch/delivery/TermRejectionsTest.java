package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.webhook.dispatch.delivery.http.SendResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TermRejectionsTest {

    @Test
    @Timeout(30)
    void treatsTermAsStaleWhenCheckTimesOut() {
        var termCheck = new CompletableFuture<Boolean>();
        var rejections = new TermRejections(
                _ -> termCheck,
                Duration.ofMillis(20),
                "http://target",
                new LogRateLimiter(Duration.ofMinutes(1), System::nanoTime));

        assertThat(rejections
                        .isStaleTermRejection(
                                TestDelivery.signal("shop", 1, "{}"),
                                new SendResult.Response(412, Optional.empty(), Optional.empty(), ""))
                        .join())
                .isTrue();
        assertThat(termCheck).as("the check stays pending for other callers").isNotDone();
    }
}
