package io.incumbent.proxy;

import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/** A response that the proxy generates itself. HTTP 503 always means that no application has seen the request. */
enum Rejection {
    NO_LEADER(503, "this instance found no leader with a proxy in time"),
    LEADER_UNREACHABLE(503, "the leader's proxy did not accept the request in time"),
    NOT_ACTIVE(503, "the leader's application did not become active in time"),
    APPLICATION_UNREACHABLE(503, "the leader's application did not accept a connection in time"),
    OVERLOADED(503, "too many requests are waiting or in progress"),

    NO_RESPONSE(502, "the application did not respond, but it may have processed the request"),
    UNSUPPORTED(501, "CONNECT and transfer codings other than chunked are not supported"),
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

    Future<Void> send(HttpServerResponse response) {
        response.headers().clear();
        if (status == SERVICE_UNAVAILABLE) {
            response.putHeader("Retry-After", "1");
        } else if (this == RETURNED) {
            response.putHeader(Headers.RETURNED, "true");
        }
        return response.setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain")
                .end("Incumbent: " + reason + ".\n");
    }
}
