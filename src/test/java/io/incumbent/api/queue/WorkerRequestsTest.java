package io.incumbent.api.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.api.queue.WorkerRequests.ClaimRequest;
import io.incumbent.api.queue.WorkerRequests.FailRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests the validation of worker requests: which error takes precedence, and how an invalid value appears in the
 * message.
 */
class WorkerRequestsTest {

    private static final String KNOWN_ID = "019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70";

    @Test
    void parsesSignalIdAndBody() {
        var request = parseFailRequest(KNOWN_ID, "{\"token\": \"abcdefghij0123456789.3\", \"retryAfterSeconds\": 9.0}");

        assertThat(request.claim().signal()).hasToString(KNOWN_ID);
        assertThat(request.retryAfter()).contains(Duration.ofSeconds(9));
        assertThat(request.detail()).isEqualTo("failed");
    }

    @Test
    void reportsUnknownFieldBeforeMalformedSignalId() {
        assertThatThrownBy(() -> parseFailRequest("malformed", "{\"dead\": 1, \"id\": 1}"))
                .hasMessage("Unknown field 'id' in the request body."
                        + " Supported fields: token, retryAfterSeconds, dead, detail.");
    }

    @Test
    void reportsMalformedSignalIdBeforeInvalidField() {
        assertThatThrownBy(() -> parseFailRequest("malformed", "{\"token\": 1}"))
                .hasMessageStartingWith("No signal with this ID exists.");
    }

    @Test
    void validatesFieldsInFixedOrder() {
        assertThatThrownBy(() -> parseFailRequest(KNOWN_ID, "{\"dead\": 1, \"token\": null}"))
                .hasMessageStartingWith("The field 'token'")
                .hasMessageEndingWith("but it is missing.");
    }

    @Test
    void showsRejectedValueAsJson() {
        var body = "{\"max\": [1.50, 1e999, 99999999999999999999, {\"a\": null}]}".getBytes(UTF_8);

        assertThatThrownBy(() -> ClaimRequest.parse(body))
                .hasMessageEndingWith("but it is '[1.5,\"Infinity\",99999999999999999999,{\"a\":null}]'.");
    }

    private static FailRequest parseFailRequest(String id, String body) {
        return FailRequest.parse(id, body.getBytes(UTF_8));
    }
}
