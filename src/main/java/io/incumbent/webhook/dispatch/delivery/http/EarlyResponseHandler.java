package io.incumbent.webhook.dispatch.delivery.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;

/**
 * Preserves the response of a target that responds and closes the connection before it has read the whole request, for
 * example to reject a large body with 413.
 */
final class EarlyResponseHandler extends ChannelInboundHandlerAdapter {

    /** Whether the latest response is complete, or has a status other than 2xx, for which the status suffices. */
    private boolean resultKnown;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // By default, a failed write closes the socket and discards the response that is waiting to be read.
        context.channel().config().setAutoClose(false);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpResponse response) {
            resultKnown = response.status().codeClass() != HttpStatusClass.SUCCESS;
        }
        resultKnown |= message instanceof LastHttpContent;
        context.fireChannelRead(message);
    }

    /**
     * Reports a connection reset that follows a response as a normal close. Vert.x delivers a close in order with the
     * response, but an exception can overtake a response that is still queued.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (resultKnown && cause instanceof IOException) {
            var _ = context.close();
        } else {
            context.fireExceptionCaught(cause);
        }
    }
}
