package io.incumbent.proxy;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.impl.transports.JDKTransport;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Objects;

/**
 * Configures the proxy's sockets. By default, Netty buffers more than a megabyte for each slow connection, and Vert.x
 * has no option to reduce that.
 */
public final class ProxyTransport extends JDKTransport {

    /** The name of Vert.x's own handler, which is the last one in each pipeline. */
    static final String VERTX_HANDLER = "handler";

    private static final AttributeKey<Boolean> OWNED = AttributeKey.valueOf("incumbent.proxy");

    private final WriteBufferWaterMark waterMark = new WriteBufferWaterMark(4 * 1024, 8 * 1024);
    private final ReadSize upstreamReads = new ReadSize(() -> false);
    private final ReadSize clientReads;

    ProxyTransport(ClientConnections connections) {
        this.clientReads = new ReadSize(connections::isReclaimingMemory);
    }

    /** Returns whether the channel is the proxy's listener, or a connection that the proxy has accepted. */
    public static boolean owns(Channel channel) {
        return Objects.requireNonNullElse(channel.parent(), channel).hasAttr(OWNED);
    }

    static Channel channelOf(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    /** Closes a connection immediately. Vert.x would first wait until the peer has read all pending data. */
    static void abort(Channel channel) {
        var first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    @Override
    public void configure(ClientOptionsBase options, boolean domainSocket, Bootstrap bootstrap) {
        super.configure(options, domainSocket, bootstrap);
        bootstrap
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark)
                .option(ChannelOption.RCVBUF_ALLOCATOR, upstreamReads);
    }

    @Override
    public void configure(NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
        super.configure(options, domainSocket, bootstrap);
        bootstrap
                .attr(OWNED, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark)
                .childOption(ChannelOption.RCVBUF_ALLOCATOR, clientReads);
    }
}
