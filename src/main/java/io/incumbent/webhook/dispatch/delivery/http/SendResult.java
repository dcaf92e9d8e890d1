package io.incumbent.webhook.dispatch.delivery.http;

import java.util.Optional;

/** The result of one request. Failures carry a one-line description. */
public sealed interface SendResult {

    /**
     * A response was received. A 2xx response is complete, whereas the body of any other may have been cut off.
     *
     * @param retryAfter the raw value of the Retry-After header
     * @param location the raw value of the Location header
     * @param body the beginning of the body, decoded as UTF-8
     */
    record Response(int status, Optional<String> retryAfter, Optional<String> location, String body)
            implements SendResult {}

    /** The request was at least partly sent, but no complete response arrived. Its effect is unknown. */
    record NoResponse(String reason) implements SendResult {}

    /** No connection could be opened. */
    record NotConnected(String reason) implements SendResult {}

    /** A connection was available, but the caller's {@code maySend} check returned false. Nothing was sent. */
    record NotPermitted() implements SendResult {}
}
