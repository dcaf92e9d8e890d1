package io.incumbent.webhook.intake.parse;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import io.incumbent.webhook.intake.source.Credentials;
import io.incumbent.webhook.intake.source.Handshake;
import io.incumbent.webhook.intake.source.RetryBehavior;
import io.incumbent.webhook.intake.source.Source;
import java.util.List;
import java.util.Optional;

/**
 * The rules for the requests of one source. {@link SourceResolver} selects them once per request, and every step of the
 * intake receives them with the request.
 *
 * @param settings the source's settings, or empty if the source is not configured by name
 * @param nameAllowed whether the request may name its source in the query parameter {@code source}
 */
public record ResolvedSource(
        Optional<Source> settings,
        SenderAuthentication authentication,
        Credentials credentials,
        boolean nameAllowed,
        StandbyPolicy standbyPolicy) {

    public RetryBehavior retryBehavior() {
        return settings.map(Source::retryBehavior).orElse(RetryBehavior.OF_API_CLIENT);
    }

    /** Returns whether the sender is known to retry a rejected request. */
    public boolean retries() {
        return retryBehavior().retries();
    }

    /** Returns whether an instance other than the leader may store the source's signals. */
    public boolean standbyMayStore() {
        return switch (standbyPolicy) {
            case STORE -> true;
            case RETRY -> !retries();
            case REJECT -> false;
        };
    }

    /** Returns whether authenticating a request takes public-key operations, which are too slow for an event loop. */
    public boolean isExpensiveToVerify() {
        return authentication.isExpensive();
    }

    /** Returns the handshakes that match the head of a POST request. Only the body can confirm such a match. */
    List<Handshake> possibleHandshakes(IntakeRequest.Head head) {
        return settings.map(Source::handshakes).orElse(List.of()).stream()
                .filter(handshake -> handshake.matchesHead("POST", head.values()))
                .toList();
    }
}
