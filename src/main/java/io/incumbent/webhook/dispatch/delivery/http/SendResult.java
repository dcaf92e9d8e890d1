package io.incumbent.webhook.dispatch.delivery.http;

import java.util.Optional;

/** The result of one request. Failures carry a one-line description. */
public sealed interface SendResult {

    /** Describes the result for the log. It contains no text from the response, which may repeat the payload. */
    default String summary() {
        return switch (this) {
            case Response response -> String.valueOf(response.status());
            case NoResponse failure -> failure.redactedReason();
            case NotConnected(var reason) -> reason;
            case NotPermitted _ -> "requeued";
        };
    }

    /**
     * A response was received. A 2xx response is complete, whereas the body of any other may have been cut off.
     *
     * @param retryAfter the raw value of the Retry-After header
     * @param location the raw value of the Location header
     * @param body the beginning of the body, decoded as UTF-8
     */
    record Response(int status, Optional<String> retryAfter, Optional<String> location, String body)
            implements SendResult {}

    /**
     * The request was at least partly sent, but no complete response arrived. Its effect is unknown.
     *
     * @param redactedReason the reason without any excerpt from an invalid response
     */
    record NoResponse(String reason, String redactedReason) implements SendResult {

        /** Creates a result whose reason contains nothing that the target has sent. */
        public NoResponse(String reason) {
            this(reason, reason);
        }

        static NoResponse of(String problem, Throwable cause) {
            return new NoResponse(problem + ": " + FailureText.of(cause), problem + ": " + FailureText.redacted(cause));
        }
    }

    /** No connection could be opened. */
    record NotConnected(String reason) implements SendResult {}

    /** A connection was available, but the caller's {@code maySend} check returned false. Nothing was sent. */
    record NotPermitted() implements SendResult {}
}
