package io.incumbent.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerRequest;

/**
 * Copies the bytes of a WebSocket in one direction, no faster than the receiver reads them. The library's own tunnel
 * buffers without limit.
 */
final class Tunnel extends ChannelInboundHandlerAdapter {

    private final Channel peer;

    private Tunnel(Channel peer) {
        this.peer = peer;
    }

    /** Passes on an HTTP 101 response and joins the two connections. Call this while the response is being decoded. */
    static void open(HttpServerRequest request, HttpClientResponse response) {
        var client = ProxyTransport.channelOf(request.connection());
        var upstream = ProxyTransport.channelOf(response.request().connection());
        client.pipeline().addBefore(ProxyTransport.VERTX_HANDLER, null, new Tunnel(upstream));
        upstream.pipeline().addBefore(ProxyTransport.VERTX_HANDLER, null, new Tunnel(client));

        request.response().headersEndHandler(null).headers().addAll(response.headers());
        request.toNetSocket().onFailure(_ -> ProxyTransport.abort(client));
        upstream.pipeline().remove("codec");
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf) {
            var _ = peer.writeAndFlush(message);
            context.channel().config().setAutoRead(peer.isWritable());
        } else {
            ReferenceCountUtil.release(message); // If the response ended, Vert.x would reuse the connection.
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        peer.config().setAutoRead(context.channel().isWritable());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        var _ = peer.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ProxyTransport.abort(context.channel());
    }
}
