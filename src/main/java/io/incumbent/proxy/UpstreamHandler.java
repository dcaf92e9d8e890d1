package io.incumbent.proxy;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.http.HttpConnection;

/** Keeps Vert.x from losing the final response on a connection to an application or to another proxy. */
final class UpstreamHandler extends ChannelDuplexHandler {

    private UpstreamHandler() {}

    static void install(HttpConnection connection) {
        connection.exceptionHandler(_ -> {}); // The request reports the same errors.
        var channel = ProxyTransport.channelOf(connection);
        channel.config().setAutoClose(false);
        channel.pipeline().addBefore(ProxyTransport.VERTX_HANDLER, null, new UpstreamHandler());
    }

    /**
     * Ignores a failure to write the body. A server may reject an upload and close the connection without reading it.
     * The next read returns either that response or the error.
     */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpContent && !(message instanceof HttpRequest)) {
            var _ = context.write(message).addListener(_ -> promise.trySuccess());
        } else {
            var _ = context.write(message, promise);
        }
    }

    /** Vert.x skips the interim response 103, but would take one such as 102 for the final response. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpResponse response
                && response.status().compareTo(HttpResponseStatus.SWITCHING_PROTOCOLS) > 0
                && response.status().compareTo(HttpResponseStatus.OK) < 0) {
            response.setStatus(HttpResponseStatus.EARLY_HINTS);
        }
        context.fireChannelRead(message);
    }
}
