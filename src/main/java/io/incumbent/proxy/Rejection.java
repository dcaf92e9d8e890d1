package io.incumbent.proxy;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/** A response that the proxy generates itself. HTTP 503 always means that no application has seen the request. */
enum Rejection {
    NO_LEADER(503, "this instance found no leader with a proxy in time"),
    LEADER_UNREACHABLE(503, "the leader's proxy did not accept the request in time"),
    NOT_ACTIVE(503, "the leader's application did not become active in time"),
    APPLICATION_UNREACHABLE(503, "no connection to the leader's application could be opened"),
    OVERLOADED(503, "too many requests are waiting or in progress"),
    HALF_CLOSED(503, "the client closed its side of the connection while the request was waiting"),
    NO_RESPONSE(502, "the application did not respond, but it may have processed the request"),
    INVALID_RESPONSE(502, "the application sent an invalid response, but it may have processed the request"),
    MALFORMED(400, "the request is not valid HTTP"),
    INVALID_HOST(400, "the request must have exactly one valid Host header"),
    URI_TOO_LONG(414, "the request line is longer than 16 KiB"),
    HEADERS_TOO_LARGE(431, "the request headers are larger than 32 KiB"),
    UNSUPPORTED(501, "CONNECT, HTTP/2 and transfer codings other than chunked are not supported"),
    LOOP(508, "incumbent.proxy.target leads back to the proxy"),

    /** Returns a forwarded request to the proxy that sent it. */
    RETURNED(421, "this instance cannot pass the request to an active application");

    private static final int SERVICE_UNAVAILABLE = 503;

    private final int status;
    private final String reason;

    Rejection(int status, String reason) {
        this.status = status;
        this.reason = reason;
    }

    String reason() {
        return reason;
    }

    boolean isSafeToRetry() {
        return status == SERVICE_UNAVAILABLE || this == RETURNED;
    }

    HttpResponse toResponse(boolean withBody) {
        var body = ("Incumbent: " + reason + ".\n").getBytes(StandardCharsets.US_ASCII);
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(status),
                withBody ? Unpooled.wrappedBuffer(body) : Unpooled.EMPTY_BUFFER);
        var headers = response.headers().set("Content-Type", "text/plain").setInt("Content-Length", body.length);
        if (status == SERVICE_UNAVAILABLE) {
            headers.set("Retry-After", "1");
        } else if (this == RETURNED) {
            headers.set(Headers.RETURNED, "true");
        }
        return response;
    }
}
