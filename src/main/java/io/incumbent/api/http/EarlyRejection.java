package io.incumbent.api.http;

import io.netty.channel.ChannelFutureListener;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;

/** Rejects a request before its body has been read. */
public final class EarlyRejection {

    /**
     * How long to keep draining the body of a rejected request. A client that is disconnected while it is still sending
     * may never read the response.
     */
    private static final Duration LINGER_TIMEOUT = Duration.ofSeconds(5);

    private EarlyRejection() {}

    public static void send(Vertx vertx, HttpServerRequest request, Problem problem) {
        discardBody(vertx, request);
        problem.send(request.response());
    }

    /**
     * Discards the rest of the request, for callers that send the response themselves. If the client is still sending
     * after {@link #LINGER_TIMEOUT}, the HTTP/1 connection is closed or the HTTP/2 stream is reset.
     */
    public static void discardBody(Vertx vertx, HttpServerRequest request) {
        discardBody(vertx, request, LINGER_TIMEOUT);
    }

    static void discardBody(Vertx vertx, HttpServerRequest request, Duration linger) {
        if (request.isEnded()) {
            return;
        }
        boolean http2 = request.version() == HttpVersion.HTTP_2;
        if (!http2 && request.headers().contains(HttpHeaders.EXPECT)) {
            // A client that is waiting for 100 Continue will not send the body. Close the connection so that its next
            // request is not read as that body.
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        long timer = vertx.setTimer(linger.toMillis(), _ -> {
            if (http2) {
                request.response().reset();
            } else {
                request.connection().close();
            }
        });
        // Cancel the timer when the connection closes, because it keeps the connection in memory. Vert.x does not
        // report a close to an HTTP/1 request that already has its response, so listen on the channel.
        var closed = ((ConnectionBase) request.connection()).channel().closeFuture();
        ChannelFutureListener onClose = _ -> vertx.cancelTimer(timer);
        Runnable stopWaiting = () -> {
            vertx.cancelTimer(timer);
            closed.removeListener(onClose);
        };
        if (!http2) {
            closed.addListener(onClose);
        }
        request.handler(_ -> {});
        request.exceptionHandler(_ -> stopWaiting.run());
        request.endHandler(_ -> stopWaiting.run());
    }
}
