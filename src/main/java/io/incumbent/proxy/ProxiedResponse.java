package io.incumbent.proxy;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Locale;

/** Writes the response to one request, in a form that lets the client tell whether it is complete. */
final class ProxiedResponse {

    private final ProxiedRequest request;
    private final HttpChannel client;

    private boolean continueSent;
    private boolean started;
    private boolean endless;
    private boolean keepAlive;

    /** Whether the body from the next hop has no framing, so that it ends when that connection is closed. */
    private boolean receivedUntilClose;

    /** Whether the body for the client has no framing either, because HTTP/1.0 has no chunks. */
    private boolean sentUntilClose;

    ProxiedResponse(ProxiedRequest request, HttpChannel client) {
        this.request = request;
        this.client = client;
    }

    /** Tells the forwarding instance's proxy to send the body, now that the request has reached an application. */
    void sendAccepted() {
        var response = interim();
        response.headers().set(Headers.ACCEPTED, "true");
        client.send(response);
    }

    /** Tells the client to send the body, if it is waiting for that. */
    void sendContinue() {
        if (isContinuePending()) {
            continueSent = true;
            client.send(interim());
        }
    }

    boolean isContinuePending() {
        return request.expectsContinue() && !continueSent && !started;
    }

    private static HttpResponse interim() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER);
    }

    void switchProtocols(HttpResponse head) {
        started = true;
        endless = true;
        client.send(head);
        client.switchProtocols();
    }

    void start(HttpResponse head, boolean closeAfterResponse) {
        var headers = head.headers();
        Headers.removeHopByHop(headers);
        boolean hasBody = !request.hasMethod(HttpMethod.HEAD)
                && !head.status().equals(HttpResponseStatus.NO_CONTENT)
                && !head.status().equals(HttpResponseStatus.NOT_MODIFIED);
        receivedUntilClose = hasBody && !Headers.hasFraming(headers);
        if (request.isHttp10()) {
            headers.remove(HttpHeaderNames.TRANSFER_ENCODING);
        } else if (receivedUntilClose) {
            headers.set("Transfer-Encoding", "chunked");
        }
        sentUntilClose = hasBody && !Headers.hasFraming(headers); // The headers are now those for the client.
        if (sentUntilClose) {
            client.setResetOnClose(true); // After an orderly close, a truncated body would look complete.
        }
        keepAlive = request.isKeepAlive() && !closeAfterResponse && !sentUntilClose;
        if (!keepAlive || request.isHttp10()) {
            headers.set("Connection", keepAlive ? "keep-alive" : "close");
        }
        started = true;
        endless = headers.get(HttpHeaderNames.CONTENT_TYPE, "")
                .toLowerCase(Locale.ROOT)
                .startsWith("text/event-stream");
        client.send(head.setProtocolVersion(request.isHttp10() ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1));
    }

    /** Sends no response. The connection is closed instead, after the earlier responses have been delivered. */
    void omit() {
        keepAlive = false;
    }

    /**
     * Ends the body after the next hop has closed the connection, or has violated the framing.
     *
     * @param orderly whether the next hop has closed the connection on purpose
     * @return false if only a reset can tell the client that the body is truncated
     */
    boolean tryEndAtClose(boolean orderly) {
        if (receivedUntilClose && orderly) {
            client.send(LastHttpContent.EMPTY_LAST_CONTENT);
            return true;
        }
        keepAlive = false;
        return !sentUntilClose;
    }

    /**
     * Call this if the response ends while the client is still sending. If the response body has no framing, this
     * half-closes the connection, so that the client sees the end of the body and can finish its upload.
     */
    void endBeforeUpload() {
        if (sentUntilClose) {
            client.shutDownOutput();
        }
    }

    /** Call this when the last byte has been written. Returns whether the connection can take another request. */
    boolean complete() {
        if (sentUntilClose) {
            client.setResetOnClose(false);
        }
        return keepAlive;
    }

    boolean hasStarted() {
        return started;
    }

    /** Returns whether this is a WebSocket or an event stream. */
    boolean mayBeEndless() {
        return endless;
    }

    /** Returns whether the response may be endless, and its client can simply reconnect. */
    boolean isStream() {
        return endless && request.hasMethod(HttpMethod.GET);
    }
}
