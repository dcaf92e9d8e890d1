package io.incumbent.api.http;

import io.incumbent.platform.logging.LogText;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An error response in the format of RFC 9457. It is rendered without Jackson data binding, because it is also sent
 * from outside the REST layer.
 *
 * @param type the URI of the problem type, or {@code about:blank} if the status code is sufficient
 * @param extensions additional machine-readable fields
 * @param retryAfterSeconds the value of the Retry-After header, or empty if a retry cannot succeed
 */
public record Problem(
        int status, String type, String detail, Map<String, String> extensions, Optional<Integer> retryAfterSeconds) {

    public static final String MEDIA_TYPE = "application/problem+json";

    private static final String TYPE_PREFIX = "tag:incumbent.io,2026:problem/";

    /** The Retry-After value for overload responses. It is long enough for a short burst of requests to end. */
    static final int OVERLOAD_RETRY_SECONDS = 2;

    /**
     * Returns a generic problem for an error that the framework detected. The framework's own message is not used,
     * because it exposes class names.
     */
    public static Problem of(int status) {
        var detail = switch (status) {
            case 400 -> "The request is malformed.";
            case 404 -> "No endpoint exists at this path. See /q/openapi for the available endpoints.";
            case 405 ->
                "This endpoint does not support the request method." + " The Allow header lists the supported methods.";
            case 406 -> "None of the media types in the Accept header is supported. Use application/json.";
            case 413 -> "The request body is too large.";
            case 414 -> "The request URI is too long.";
            case 415 -> "The media type of the request body is not supported. Use application/json.";
            case 431 -> "The request headers are too large.";
            default -> "The request was rejected.";
        };
        return of(status, detail);
    }

    public static Problem of(int status, String detail) {
        return new Problem(status, "about:blank", detail, Map.of(), Optional.empty());
    }

    /** Returns a problem of a type that Incumbent defines. {@code kind} is the last segment of the type URI. */
    public static Problem of(int status, String kind, String detail) {
        return new Problem(status, TYPE_PREFIX + kind, detail, Map.of(), Optional.empty());
    }

    public Problem withExtensions(Map<String, String> extensions) {
        return new Problem(status, type, detail, extensions, retryAfterSeconds);
    }

    public Problem withRetryAfter(int seconds) {
        return new Problem(status, type, detail, extensions, Optional.of(seconds));
    }

    static Problem badParameter(String parameter, String value, String expected) {
        var excerpt = LogText.truncateToExcerpt(value);
        var detail = "The query parameter '%s' must be %s, but it is '%s'.".formatted(parameter, expected, excerpt);
        return invalidInput(detail, parameter, expected, Optional.of(excerpt));
    }

    private static Problem invalidInput(String detail, String parameter, String expected, Optional<String> value) {
        var fields = new HashMap<>(Map.of("parameter", parameter, "expected", expected));
        value.ifPresent(received -> fields.put("value", received));
        return of(400, "bad-parameter", detail).withExtensions(fields);
    }

    /** Returns the problem for an invalid field in a request body. An empty value means that the field is missing. */
    static Problem badField(String field, String expected, Optional<String> value) {
        var received = value.map("'%s'"::formatted).orElse("missing");
        var detail =
                "The field '%s' in the request body must be %s, but it is %s.".formatted(field, expected, received);
        return invalidInput(detail, field, expected, value);
    }

    public static Problem unknownParameter(String parameter, List<String> supported) {
        var names = String.join(", ", supported);
        var hint = supported.isEmpty() ? "This endpoint takes no query parameters" : "Supported parameters: " + names;
        var detail = "Unknown query parameter '%s'. %s.".formatted(parameter, hint);
        return invalidInput(detail, parameter, names, Optional.empty());
    }

    static Problem unknownField(String field, String supported) {
        var detail = "Unknown field '%s' in the request body. Supported fields: %s.".formatted(field, supported);
        return invalidInput(detail, field, supported, Optional.empty());
    }

    public static Problem noSuchSignal() {
        return of(404, "no-such-signal", "No signal with this ID exists. It may have been deleted.");
    }

    public static Problem badTerm(String value) {
        var expected = "a term (a positive integer of at most 18 digits)";
        var excerpt = LogText.truncateToExcerpt(value);
        var detail = "The path must end with %s, but it ends with '%s'.".formatted(expected, excerpt);
        return invalidInput(detail, "term", expected, Optional.of(excerpt));
    }

    /** Returns the problem for a request that was rejected because too many others are in progress. */
    public static Problem overloaded() {
        var detail = "This instance is handling too many requests. The request was not processed; retry later.";
        return of(503, "overloaded", detail).withRetryAfter(OVERLOAD_RETRY_SECONDS);
    }

    /** Returns the problem for a request that did not get a database connection in time. */
    public static Problem poolExhausted(String cause) {
        var detail = "The request was not processed: " + cause
                + ". Retry later. If the problem persists, increase incumbent.pool.max-size.";
        return of(503, "pool-exhausted", detail).withRetryAfter(OVERLOAD_RETRY_SECONDS);
    }

    public String toJson() {
        var json = new JsonObject()
                .put("type", type)
                .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
                .put("status", status)
                .put("detail", detail);
        extensions.forEach(json::put);
        return json.encode();
    }

    /** Sets the status and headers of the response, without writing the body. */
    public HttpServerResponse writeHeaders(HttpServerResponse response) {
        response.setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, MEDIA_TYPE)
                // Some errors occur before the handler that sets this header.
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        retryAfterSeconds.ifPresent(seconds -> response.putHeader(HttpHeaders.RETRY_AFTER, seconds.toString()));
        return response;
    }

    public Response toResponse() {
        var response = Response.status(status).type(MEDIA_TYPE).entity(toJson());
        retryAfterSeconds.ifPresent(seconds -> response.header(HttpHeaders.RETRY_AFTER.toString(), seconds));
        return response.build();
    }

    public void send(HttpServerResponse response) {
        writeHeaders(response).end(toJson());
    }
}
