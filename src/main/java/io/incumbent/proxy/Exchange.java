package io.incumbent.proxy;

import io.incumbent.platform.logging.Causes;
import io.incumbent.proxy.HttpChannel.Transfer;
import io.incumbent.proxy.MessageReader.Format;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Relays one request and its response. {@link Exchanges} decides when, and to where. */
final class Exchange {

    interface Listener {

        void onStarted(Exchange exchange);

        /** The leader's proxy has returned the request without passing it on, so it can be sent again. */
        void onReturned(Exchange exchange);

        /** The client has either left or half-closed its connection. This may be reported more than once. */
        void onHalfClosed(Exchange exchange);

        void onRejected(Rejection rejection, String detail);

        void onFinished(Exchange exchange);

        void onError(Throwable error);

        /** Returns false if the application may have closed a connection only because it was being stopped. */
        boolean isServing(Route route);
    }

    private enum Upload {
        HELD,
        FLOWING,
        COMPLETE,
        TRUNCATED
    }

    private final ProxiedRequest request;
    private final ProxiedResponse response;
    private final ClientConnection connection;
    private final HttpChannel client;
    private final Listener listener;
    private final long arrivedAt = System.nanoTime();

    /** The next hop, from the moment at which the request may have reached an application. */
    private @Nullable Upstream upstream;

    private Upload upload;
    private boolean bodyBegan;
    private boolean responseEnded;
    private boolean needsWholeUpload;
    private boolean keepsUpstream;

    Exchange(ProxiedRequest request, ClientConnection connection, Listener listener) {
        this.request = request;
        this.connection = connection;
        this.client = connection.channel();
        this.response = new ProxiedResponse(request, client);
        this.listener = listener;
        this.upload = request.hasBody() ? Upload.HELD : Upload.COMPLETE;
    }

    void send(Upstream next, boolean queueHalfFull) {
        upstream = next;
        next.channel()
                .reader()
                .expect(request.hasMethod(HttpMethod.HEAD) ? Format.RESPONSES_TO_HEAD : Format.RESPONSES);
        next.channel().send(request.headFor(next.route(), queueHalfFull));
        if (!request.hasBody()) {
            next.channel().send(LastHttpContent.EMPTY_LAST_CONTENT);
        }
        if (next.route() instanceof Route.Local) {
            onAccepted();
        }
        connection.advance();
    }

    /** The request has been passed to an application. */
    private void onAccepted() {
        request.discardHead();
        if (upload == Upload.HELD) {
            upload = Upload.FLOWING;
            if (request.isForwarded()) {
                response.sendAccepted();
            }
        }
    }

    /** Relays whatever has arrived from either side. Only the connection calls this. */
    void advance() {
        if (upstream != null && !responseEnded) {
            relayResponse(upstream);
        }
        if (upstream != null && !connection.isClosed()) {
            relayRequest(upstream.channel());
        }
        if (upstream != null && responseEnded && !isUploading(upstream.channel())) {
            upstream.release(request.mayBeLarge(), System.nanoTime());
            upstream = null;
            if (!keepsUpstream || upload != Upload.COMPLETE) {
                connection.closeUpstream();
            }
        }
        if (upstream != null && responseEnded) {
            response.endBeforeUpload();
        }
        if (client.hasInputEnded() && !isAnswered()) {
            listener.onHalfClosed(this);
        }
    }

    private boolean isUploading(HttpChannel next) {
        return needsWholeUpload
                && !next.isBroken()
                && !next.hasInputEnded()
                && (upload == Upload.FLOWING || !next.isWritable());
    }

    private void relayRequest(HttpChannel next) {
        bodyBegan |= !client.reader().isEmpty();
        var transfer = upload == Upload.FLOWING ? client.relayBodyTo(next) : Transfer.PENDING;
        next.flushOutput();
        switch (transfer) {
            case PENDING -> {}
            case COMPLETE -> upload = Upload.COMPLETE;
            case CLOSED -> upload = Upload.TRUNCATED;
            case MALFORMED -> fail(Rejection.MALFORMED, "");
        }
        if (upload == Upload.TRUNCATED
                || (upload == Upload.COMPLETE
                        && client.hasInputEnded()
                        && client.reader().isEmpty())) {
            next.shutDownOutput(); // As without a proxy, the application decides whether this cancels the request.
        }
    }

    private void relayResponse(Upstream from) {
        var channel = from.channel();
        while (upstream != null && !response.hasStarted()) {
            var part = channel.reader().next();
            if (part instanceof HttpResponse head) {
                onHead(head, from);
            } else if (part == null && channel.hasInputEnded()) {
                onClosedWithoutResponse(from);
            } else if (part == null) {
                return;
            }
        }
        keepsUpstream &= client.isWritable(); // The application's idle timeout may be running while the client is slow.
        var transfer = upstream == null ? Transfer.PENDING : channel.relayBodyTo(client);
        if (transfer == Transfer.CLOSED || transfer == Transfer.MALFORMED) {
            keepsUpstream = false;
            needsWholeUpload = false;
            if (!response.endAtClose(!channel.wasReset() && listener.isServing(from.route()))) {
                connection.abort();
                return;
            }
        }
        responseEnded |= transfer != Transfer.PENDING;
    }

    /**
     * A server may close a keep-alive connection while a request is on its way. The client's connection has then been
     * reused too, so closing it makes the client retry (RFC 9112, 9.3.1), as it would without a proxy. Other requests
     * get HTTP 502, because browsers retry even a POST after such a close.
     */
    private void onClosedWithoutResponse(Upstream from) {
        if (from.isSilentSinceReuse() && request.isSafeToRepeat()) {
            upstream = null;
            responseEnded = true;
            response.omit();
            connection.closeUpstream();
        } else {
            fail(Rejection.NO_RESPONSE, "the connection was closed");
        }
    }

    private void onHead(HttpResponse head, Upstream from) {
        boolean returned =
                from.route() instanceof Route.Remote && head.headers().contains(Headers.RETURNED);
        var headers = head.headers().remove(Headers.RETURNED);
        if (head.decoderResult().isFailure()) {
            ReferenceCountUtil.release(head);
            fail(Rejection.INVALID_RESPONSE, Causes.message(head.decoderResult().cause()));
        } else if (!Headers.hasSupportedCoding(headers)) {
            fail(Rejection.INVALID_RESPONSE, "Transfer-Encoding is not chunked");
        } else if (returned) {
            onReturned();
        } else if (head.status().code() >= HttpResponseStatus.OK.code()) {
            keepsUpstream = allowsReuse(head, from.route());
            needsWholeUpload = head.status().codeClass() == HttpStatusClass.SUCCESS
                    && (!response.isContinuePending() || bodyBegan);
            startResponse(head);
        } else {
            onInterimResponse(head, from.channel());
        }
    }

    /**
     * Some applications mistakenly send a body after the response to HEAD. Some servers, such as uvicorn, close the
     * connection shortly after they have reported an exception, without announcing it.
     */
    private boolean allowsReuse(HttpResponse head, Route route) {
        boolean applicationFailed =
                route instanceof Route.Local && head.status().codeClass() == HttpStatusClass.SERVER_ERROR;
        return HttpUtil.isKeepAlive(head) && !request.hasMethod(HttpMethod.HEAD) && !applicationFailed;
    }

    private void onInterimResponse(HttpResponse head, HttpChannel from) {
        var status = head.status();
        if (status.equals(HttpResponseStatus.CONTINUE) && request.hasBody()) {
            onAccepted();
            if (!head.headers().contains(Headers.ACCEPTED)) {
                response.sendContinue();
            }
        } else if (status.equals(HttpResponseStatus.SWITCHING_PROTOCOLS) && request.isWebSocket()) {
            request.discardHead();
            response.switchProtocols(head);
            from.switchProtocols();
            connection.onStreamStarted();
            upload = Upload.FLOWING;
        } else if (status.equals(HttpResponseStatus.SWITCHING_PROTOCOLS)
                || status.codeClass() != HttpStatusClass.INFORMATIONAL) {
            fail(Rejection.INVALID_RESPONSE, "unexpected status " + status.code());
        }
    }

    private void startResponse(HttpResponse head) {
        boolean bodyMayNotFollow = upload != Upload.COMPLETE
                && (upstream == null || upload == Upload.HELD || response.isContinuePending());
        request.discardHead();
        response.start(head, bodyMayNotFollow || connection.isShedding());
        if (response.isStream()) {
            connection.onStreamStarted();
        }
    }

    private void onReturned() {
        upstream = null;
        connection.closeUpstream();
        if (upload == Upload.HELD || !request.hasBody()) {
            listener.onReturned(this);
        } else {
            fail(Rejection.LEADER_UNREACHABLE, "an intermediary between the proxies responded with HTTP 100");
        }
    }

    /** Responds with HTTP 100 on behalf of an application that ignores the Expect header. */
    void requestBody() {
        if (upload == Upload.FLOWING && response.isContinuePending()) {
            response.sendContinue();
            connection.advance();
        }
    }

    /**
     * Ends the exchange early. If a response has begun, the connection is closed instead of sending another.
     *
     * @param detail the cause, for the log, or an empty string
     */
    void fail(Rejection rejection, String detail) {
        if (isAnswered()) {
            return;
        }
        if (!client.hasInputEnded() && (!response.hasStarted() || rejection == Rejection.OVERLOADED)) {
            listener.onRejected(rejection, detail);
        }
        if (response.hasStarted()) {
            connection.abort();
            return;
        }
        var effective = upstream != null && rejection.isSafeToRetry() ? Rejection.NO_RESPONSE : rejection;
        upstream = null;
        responseEnded = true;
        startResponse(effective.toResponse(!request.hasMethod(HttpMethod.HEAD)));
        connection.closeUpstream();
        connection.advance();
    }

    /** Returns whether the exchange has ended, or only its last bytes remain to be written to the client. */
    boolean isAnswered() {
        return connection.isClosed() || (responseEnded && upstream == null);
    }

    ProxiedRequest request() {
        return request;
    }

    ProxiedResponse response() {
        return response;
    }

    ClientConnection connection() {
        return connection;
    }

    boolean isOlderThan(Duration age) {
        return System.nanoTime() - arrivedAt >= age.toNanos();
    }
}
