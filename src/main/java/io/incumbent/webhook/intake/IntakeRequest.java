package io.incumbent.webhook.intake;

import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.signal.SignalBody;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A webhook request as it was received, before any validation.
 *
 * @param sender the connection on which the request arrived
 * @param successSent completed by the HTTP layer, with whether it has written a success response to an open connection
 */
public record IntakeRequest(
        Head head, SignalBody body, SenderConnection sender, CompletableFuture<Boolean> successSent) {

    /**
     * The part of a request that is available before its body has arrived.
     *
     * @param sourceNames the source name in the path, or else every name in the query string, which may be none
     * @param namedInPath whether the path names the source, which makes {@code source} an ordinary query parameter
     * @param headers returns all values of a header by its case-insensitive name, or an empty list if it is absent
     * @param query returns all values of a query parameter, as described in {@link RequestValues}
     * @param allHeaders supplies all headers as they were received
     * @param authenticated set once a token, secret or signature has been verified, so never for an open source
     */
    public record Head(
            List<String> sourceNames,
            boolean namedInPath,
            Function<String, List<String>> headers,
            Function<String, List<String>> query,
            Optional<String> contentType,
            Supplier<List<Map.Entry<String, String>>> allHeaders,
            AtomicBoolean authenticated) {

        /** Returns a lookup for the headers and query parameters of the request. */
        public RequestValues values() {
            return new RequestValues(headers, query, Optional.empty(), FormData.EMPTY);
        }
    }
}
