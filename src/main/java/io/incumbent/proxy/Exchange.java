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

/**
 * Relays one request and its response. {@link Exchanges} decides when and where to {@link #send} it. The two bodies are
 * relayed independently, because a server may respond before it has read the request body (the <em>upload</em>).
 *
 * <p>If the next hop is the leader's proxy, that proxy either <em>accepts</em> the request or <em>returns</em> it to be
 * sent again. To accept a request, it passes it to its application, and responds with HTTP 100 if there is a body.
 */
final class Exchange {

    private enum Upload {
        /** The body stays unread until the request has reached an application, so that it can still be rerouted. */
        HELD,
        FLOWING,
        COMPLETE,
        /** The client has closed its side before the end of the body. */
        TRUNCATED
    }

    private final ProxiedRequest request;
    private final ProxiedResponse response;
    private final ClientConnection connection;
    private final HttpChannel client;
    private final Exchanges exchanges;
    private final long arrivedAt = System.nanoTime();

    /** The next hop. It is null before the request is sent, after it is returned, and after the relay has ended. */
    private @Nullable Upstream upstream;

    private Upload upload;
    private boolean clientBeganUpload;
    private boolean responseEnded;

    /** Whether to keep relaying the upload after the response, as an application may keep reading after HTTP 2xx. */
    private boolean needsWholeUpload;

    private boolean upstreamReusable;

    Exchange(ProxiedRequest request, ClientConnection connection, Exchanges exchanges) {
        this.request = request;
        this.connection = connection;
        this.client = connection.channel();
        this.response = new ProxiedResponse(request, client);
        this.exchanges = exchanges;
        this.upload = request.hasBody() ? Upload.HELD : Upload.COMPLETE;
    }

    void send(Upstream next, boolean queueHalfFull) {
        upstream = next;
        var channel = next.channel();
        channel.reader().expect(request.hasMethod(HttpMethod.HEAD) ? Format.RESPONSES_TO_HEAD : Format.RESPONSES);
        channel.send(request.headFor(next.route(), queueHalfFull));
        if (!request.hasBody()) {
            channel.send(LastHttpContent.EMPTY_LAST_CONTENT);
        }
        if (next.route() instanceof Route.Local) {
            onAccepted();
        }
        connection.advance();
    }

    private void onAccepted() {
        request.discardHead(); // It was kept only for sending the request again.
        if (upload == Upload.HELD) {
            upload = Upload.FLOWING;
            if (request.isForwarded()) {
                response.sendAccepted();
            }
        }
    }

    /**
     * Relays whatever has arrived from either side. Only {@link ClientConnection} calls this. Any step can end the
     * relay, so each step checks {@link #upstream} again.
     */
    void advance() {
        if (upstream != null && !responseEnded) {
            relayResponse(upstream);
        }
        if (upstream != null && !connection.isClosed()) {
            relayRequest(upstream.channel());
        }
        if (upstream != null && responseEnded) {
            if (mustContinueUpload(upstream.channel())) {
                response.endBeforeUpload();
            } else {
                releaseUpstream(upstream);
            }
        }
        if (client.hasInputEnded() && !isAnswered()) {
            exchanges.onHalfClosed(this);
        }
    }

    private void releaseUpstream(Upstream finished) {
        finished.release(request.mayBeLarge(), System.nanoTime());
        upstream = null;
        if (!upstreamReusable || upload != Upload.COMPLETE) {
            connection.closeUpstream();
        }
    }

    private boolean mustContinueUpload(HttpChannel next) {
        boolean nextIsOpen = !next.isBroken() && !next.hasInputEnded();
        boolean hasUnsentBody = upload == Upload.FLOWING || !next.isWritable();
        return needsWholeUpload && nextIsOpen && hasUnsentBody;
    }

    private void relayRequest(HttpChannel next) {
        clientBeganUpload |= !client.reader().isEmpty();
        var transfer = upload == Upload.FLOWING ? client.relayBodyTo(next) : Transfer.PENDING;
        next.flushOutput();
        switch (transfer) {
            case PENDING -> {}
            case COMPLETE -> upload = Upload.COMPLETE;
            case CLOSED -> upload = Upload.TRUNCATED;
            case MALFORMED -> fail(Rejection.MALFORMED, "");
        }
        boolean halfClosed = client.hasInputEnded() && client.reader().isEmpty();
        if (upload == Upload.TRUNCATED || (upload == Upload.COMPLETE && halfClosed)) {
            next.shutDownOutput(); // As without a proxy, the application decides whether this cancels the request.
        }
    }

    private void relayResponse(Upstream from) {
        var channel = from.channel();
        // Handling a head can fail or return the request, which sets upstream to null.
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
        if (!client.isWritable()) {
            upstreamReusable = false; // The application's idle timeout may be running while the client is slow.
        }
        if (upstream != null) {
            relayResponseBody(from);
        }
    }

    private void relayResponseBody(Upstream from) {
        switch (from.channel().relayBodyTo(client)) {
            case PENDING -> {}
            case COMPLETE -> responseEnded = true;
            case CLOSED, MALFORMED -> {
                upstreamReusable = false;
                needsWholeUpload = false;
                boolean closedOnPurpose = !from.channel().wasReset() && exchanges.isServing(from.route());
                if (response.tryEndAtClose(closedOnPurpose)) {
                    responseEnded = true;
                } else {
                    connection.abort();
                }
            }
        }
    }

    /**
     * A server may close a reused connection while a request is on its way. If the request is safe to repeat, close the
     * client's connection, which has been reused too, so that the client retries (RFC 9112, 9.3.1) as it would without
     * a proxy. Other requests get HTTP 502, because browsers retry even a POST after such a close.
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
        var headers = head.headers().remove(Headers.RETURNED); // A client never sees this header.
        if (head.decoderResult().isFailure()) {
            ReferenceCountUtil.release(head);
            fail(Rejection.INVALID_RESPONSE, Causes.message(head.decoderResult().cause()));
        } else if (!Headers.hasSupportedCoding(headers)) {
            fail(Rejection.INVALID_RESPONSE, "Transfer-Encoding is not chunked");
        } else if (returned) {
            onReturned();
        } else if (head.status().code() >= HttpResponseStatus.OK.code()) {
            upstreamReusable = allowsReuse(head, from.route());
            // A client that has sent "Expect: 100-continue" may never send its body if it gets no HTTP 100.
            boolean clientSendsBody = !response.isContinuePending() || clientBeganUpload;
            needsWholeUpload = head.status().codeClass() == HttpStatusClass.SUCCESS && clientSendsBody;
            startResponse(head);
        } else {
            onInterimResponse(head, from.channel());
        }
    }

    /**
     * A connection is not reused after HEAD, because some applications mistakenly send a body. Nor is it reused after
     * an application's HTTP 5xx, because some servers, such as uvicorn, then close it without announcing that.
     */
    private boolean allowsReuse(HttpResponse head, Route route) {
        boolean applicationFailed =
                route instanceof Route.Local && head.status().codeClass() == HttpStatusClass.SERVER_ERROR;
        return HttpUtil.isKeepAlive(head) && !request.hasMethod(HttpMethod.HEAD) && !applicationFailed;
    }

    /** Handles a status below 200. Informational responses other than HTTP 100 and 101 are dropped. */
    private void onInterimResponse(HttpResponse head, HttpChannel from) {
        var status = head.status();
        if (status.equals(HttpResponseStatus.CONTINUE) && request.hasBody()) {
            onAccepted();
            if (!head.headers().contains(Headers.ACCEPTED)) { // It comes from the application, not from a proxy.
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
        // An unfinished upload closes the connection, because the next request would be read as the rest of the body.
        boolean bodyIsNotRelayed = upstream == null || upload == Upload.HELD;
        boolean uploadMayNotFinish = upload != Upload.COMPLETE && (bodyIsNotRelayed || response.isContinuePending());
        request.discardHead();
        response.start(head, uploadMayNotFinish || connection.isShedding());
        if (response.isStream()) {
            connection.onStreamStarted();
        }
    }

    private void onReturned() {
        upstream = null;
        connection.closeUpstream();
        boolean canSendAgain = upload == Upload.HELD || !request.hasBody();
        if (canSendAgain) {
            exchanges.onReturned(this);
        } else {
            // The leader's proxy never sends HTTP 100 for a request that it returns, so another server started the
            // upload. The part of the body that has been relayed is lost.
            fail(Rejection.LEADER_UNREACHABLE, "an intermediary between the proxies responded with HTTP 100");
        }
    }

    /** Responds with HTTP 100 on behalf of an application that ignores the Expect header. */
    void sendOverdueContinue() {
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
        // A response that is cut off counts as a rejection only if the cause is overload.
        boolean countsAsRejection = !response.hasStarted() || rejection == Rejection.OVERLOADED;
        if (countsAsRejection && !client.hasInputEnded()) {
            exchanges.onRejected(rejection, detail);
        }
        if (response.hasStarted()) {
            connection.abort();
            return;
        }
        // An application may have processed a request that has been sent, so the response must not invite a retry.
        var effective = upstream != null && rejection.isSafeToRetry() ? Rejection.NO_RESPONSE : rejection;
        upstream = null;
        responseEnded = true;
        startResponse(effective.toResponse(/* withBody= */ !request.hasMethod(HttpMethod.HEAD)));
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
