package io.incumbent.proxy;

import io.netty.util.AttributeKey;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.httpproxy.ProxyRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One request and its response. It performs the I/O, and {@link Exchanges} decides when. */
final class Exchange {

    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int OK = 200;
    private static final int NOT_MODIFIED = 304;

    /** Vert.x reuses a connection as soon as a response has arrived, which can be before its exchange has ended. */
    private static final AttributeKey<Integer> CURRENT_STREAM = AttributeKey.valueOf("incumbent.proxy.stream");

    interface Listener {
        /** The leader's proxy has returned the request without passing it on, so it can be sent again. */
        void onReturned(Exchange exchange);

        void onRejected(Rejection rejection);

        void onFinished(Exchange exchange);
    }

    private final HttpServerRequest request;
    private final ClientConnection connection;
    private final Listener listener;
    private final long arrivedAt = System.nanoTime();

    /** The request to the next hop, from the moment at which it may have reached an application. */
    private @Nullable HttpClientRequest outbound;

    private boolean responding;
    private boolean bodyHeldBack;
    private boolean stream;
    private boolean finished;

    Exchange(HttpServerRequest request, ClientConnection connection, Listener listener) {
        this.request = request;
        this.connection = connection;
        this.listener = listener;
        this.bodyHeldBack = Headers.hasBody(request);
        if (bodyHeldBack) {
            request.pause();
        }
        request.response().headersEndHandler(_ -> beforeResponse());
        connection.onStarted(this);
    }

    void send(HttpClientRequest next, Route route) {
        outbound = next;
        var channel = ProxyTransport.channelOf(next.connection());
        channel.attr(CURRENT_STREAM).set(next.streamId());
        var proxied = ProxyRequest.reverseProxy(request).setURI(Headers.requestTarget(request));
        Headers.prepare(proxied, next, route);
        if (bodyHeldBack) {
            next.continueHandler(_ -> releaseBody());
        } else {
            proxied.setBody(null);
            request.resume();
        }
        var _ = proxied.send(next);
        request.response().exceptionHandler(null); // See relay for why the library does not handle the response.
        next.response()
                .andThen(result -> {
                    if (result.succeeded() && !isAnswered()) {
                        onResponse(result.result(), route);
                    }
                })
                .onFailure(_ -> fail(Rejection.NO_RESPONSE));
        if (bodyHeldBack && route instanceof Route.Remote) {
            request.pause();
            next.sendHead();
        } else if (bodyHeldBack) {
            releaseBody();
            channel.eventLoop().execute(this::sendHeadUnlessSent);
        }
    }

    /** Vert.x writes the headers together with the first chunk, which saves a packet unless that chunk is late. */
    private void sendHeadUnlessSent() {
        if (outbound != null && request.bytesRead() == 0 && !request.isEnded()) {
            outbound.sendHead();
        }
    }

    private void releaseBody() {
        if (bodyHeldBack && !isAnswered()) {
            bodyHeldBack = false;
            if (request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)
                    && request.version() == HttpVersion.HTTP_1_1) {
                request.response().writeContinue();
            }
            request.resume();
        }
    }

    private void onResponse(HttpClientResponse response, Route route) {
        response.pause().exceptionHandler(_ -> {});
        // Vert.x would otherwise keep the connection until the very moment at which the application closes it.
        response.headers().remove(HttpHeaders.KEEP_ALIVE);
        if (route instanceof Route.Remote && response.headers().contains(Headers.RETURNED)) {
            onReturned();
            return;
        }
        response.headers().remove(Headers.RETURNED);
        if (response.statusCode() >= OK) {
            relay(response);
        } else if (response.statusCode() == SWITCHING_PROTOCOLS && Headers.isWebSocket(request)) {
            responding = true;
            stream = true;
            Tunnel.open(request, response);
        } else {
            fail(Rejection.NO_RESPONSE);
        }
    }

    /**
     * Streams the response. The library's own method is not used, because it fails on common headers such as {@code
     * Expires: 0}, buffers whole bodies for HTTP/1.0 clients, and can close a connection that is already being reused.
     */
    private void relay(HttpClientResponse from) {
        responding = true;
        stream = Headers.isEventStream(from);
        var to = request.response().setStatusCode(from.statusCode());
        if (from.statusCode() != NOT_MODIFIED) { // With a custom message, Vert.x would expect a body.
            to.setStatusMessage(from.statusMessage());
        }
        var headers = to.headers().addAll(from.headers());
        Headers.removeHopByHop(headers);
        if (request.version() == HttpVersion.HTTP_1_0) {
            headers.remove(HttpHeaders.TRANSFER_ENCODING);
        } else if (!headers.contains(HttpHeaders.CONTENT_LENGTH) && !headers.contains(HttpHeaders.TRANSFER_ENCODING)) {
            to.setChunked(true);
        }
        if (stream) {
            to.write(Buffer.buffer()); // Sends the headers, because the first event may take a long time.
        }
        from.pipe().endOnFailure(false).to(to).onComplete(_ -> onRelayed(), _ -> connection.abort());
    }

    private void onReturned() {
        abortOutbound();
        if (bodyHeldBack || !Headers.hasBody(request)) {
            listener.onReturned(this);
        } else {
            fail(Rejection.LEADER_UNREACHABLE); // Something between the proxies has asked for the body.
        }
    }

    private void beforeResponse() {
        boolean endsAtClose = request.version() == HttpVersion.HTTP_1_0
                && !request.response().headers().contains(HttpHeaders.CONTENT_LENGTH);
        connection.beforeResponse(request.response(), bodyHeldBack || endsAtClose);
    }

    private void onRelayed() {
        if (request.isEnded() || !Headers.hasBody(request)) {
            outbound = null; // The connection is back in the pool.
        }
        finish();
    }

    /**
     * Ends the exchange early. The client receives the given response only if no application can have seen the request.
     * If a response has begun, the connection is closed, so that the client does not mistake it for a complete one.
     */
    void fail(Rejection rejection) {
        if (isAnswered()) {
            return;
        }
        var effective = outbound == null ? rejection : Rejection.NO_RESPONSE;
        if (responding) {
            connection.abort();
        } else {
            listener.onRejected(effective);
            effective.send(request.response()).onComplete(_ -> finish());
            abortOutbound();
        }
    }

    void finish() {
        if (!finished) {
            finished = true;
            abortOutbound();
            listener.onFinished(this);
            connection.onFinished(this, request);
        }
    }

    private void abortOutbound() {
        var aborted = outbound;
        outbound = null;
        if (aborted == null) {
            return;
        }
        var channel = ProxyTransport.channelOf(aborted.connection());
        if (channel.attr(CURRENT_STREAM).get() == aborted.streamId()) {
            aborted.connection().close(); // Removes the connection from the pool.
            ProxyTransport.abort(channel);
        }
    }

    /** Returns whether the exchange has ended, or only its last bytes remain to be written. */
    boolean isAnswered() {
        return finished || (request.response().ended() && !stream);
    }

    /** Returns whether this is a WebSocket or an event stream, which does not end on its own. */
    boolean isStream() {
        return stream;
    }

    boolean isForwarded() {
        return request.headers().contains(Headers.FORWARDED);
    }

    boolean isBodyFlowing() {
        return outbound != null
                && !bodyHeldBack
                && ProxyTransport.channelOf(outbound.connection()).isWritable();
    }

    boolean isClientReading() {
        return connection.isWritable();
    }

    boolean isOlderThan(Duration age) {
        return System.nanoTime() - arrivedAt >= age.toNanos();
    }
}
