package io.incumbent.cli.smoke;

import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.http.HttpResult;
import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.platform.logging.LogText;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** The smoke tests that send a webhook to the release. */
record WebhookChecks(SmokeTestSettings settings, HttpConnector http, Retry retry) {

    private static final String BODY = "{\"smokeTest\":true}";

    private enum Outcome {
        ACCEPTED,
        /** The signal was already stored by an earlier request. */
        DUPLICATE,
        UNAUTHENTICATED
    }

    /**
     * Verifies that an authenticated webhook is stored. All attempts use the same ID, because a request that got no
     * response may still have been stored.
     */
    String testSignedSignal() throws SmokeTestFailure {
        var credentials = settings.credentials();
        var id = "smoke-test-" + UUID.randomUUID();
        return retry.untilDeadline(() -> {
            var response = postSignal(id, credentials.apply(id, BODY));
            return switch (parseOutcome(response)) {
                case ACCEPTED ->
                    "accepted with ID "
                            + LogText.sanitizeValue(response.json().path("id").asText()) + " in term "
                            + LogText.sanitizeValue(response.json().path("term").asText());
                case DUPLICATE -> "accepted on an earlier attempt whose response was lost (webhook-id " + id + ")";
                case UNAUTHENTICATED -> throw new SmokeTestFailure(describe(response));
            };
        });
    }

    /**
     * Verifies that an unauthenticated webhook is rejected and not stored. The test resends it with credentials and
     * expects it not to be a duplicate. Each attempt uses a new ID, because an earlier attempt may have stored the
     * signal even though its response was lost.
     */
    String testUnsignedSignal() throws SmokeTestFailure {
        var credentials = settings.credentials();
        return retry.untilDeadline(() -> {
            var id = "smoke-test-" + UUID.randomUUID();
            var unsigned = postSignal(id, Map.of());
            if (parseOutcome(unsigned) != Outcome.UNAUTHENTICATED) {
                throw new SmokeTestFailure("an unauthenticated webhook was accepted: " + describe(unsigned));
            }
            var signed = postSignal(id, credentials.apply(id, BODY));
            return switch (parseOutcome(signed)) {
                case ACCEPTED -> "rejected with HTTP 401 and not stored (an authenticated retry was not a duplicate)";
                case DUPLICATE ->
                    throw new SmokeTestFailure(
                            "an unauthenticated webhook was stored even though it was rejected with HTTP 401");
                case UNAUTHENTICATED ->
                    throw new SmokeTestFailure("the webhook was rejected even with credentials: " + describe(signed));
            };
        });
    }

    private HttpResult postSignal(String id, Map<String, String> authentication) throws IOException {
        var headers = new HashMap<>(authentication);
        headers.put(StandardWebhooks.ID_HEADER, id);
        headers.put("Content-Type", "application/json");
        return http.send("POST", settings.serviceUrl().resolve("signals"), headers, BODY);
    }

    private static Outcome parseOutcome(HttpResult response) throws IOException, SmokeTestFailure {
        var bodyStatus = response.json().path("status").asText();
        // HTTP 200 reports its outcome in the body. Any other response is identified by its status code.
        var outcome = response.status() == 200 ? bodyStatus : String.valueOf(response.status());
        if (response.status() >= 500 || outcome.equals("rejected")) {
            throw new IOException(describe(response)); // Retry, because the request may have reached a standby.
        }
        return switch (outcome) {
            case "accepted" -> Outcome.ACCEPTED;
            case "duplicate" -> Outcome.DUPLICATE;
            case "401" -> Outcome.UNAUTHENTICATED;
            default -> throw new SmokeTestFailure(describe(response));
        };
    }

    private static String describe(HttpResult response) {
        return "POST /signals returned HTTP " + response.excerpt();
    }
}
