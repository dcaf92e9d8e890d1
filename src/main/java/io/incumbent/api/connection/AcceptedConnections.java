package io.incumbent.api.connection;

import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.quarkus.arc.Arc;

/**
 * Installs the connection limits on every listening channel and accepted connection. It is a Netty extension because
 * neither Quarkus nor Vert.x reports a connection before its first request is complete. Netty loads it through
 * META-INF/services if {@link #enable} has been called. Netty applies it only to channels that a bootstrap creates, so
 * it does not affect the proxy, which uses none.
 */
public final class AcceptedConnections extends ChannelInitializerExtension {

    /** Enables this extension. Must be called before the first connection is opened or accepted. */
    public static void enable() {
        System.setProperty(ChannelInitializerExtension.EXTENSIONS_SYSTEM_PROPERTY, "serviceload");
    }

    @Override
    public void postInitializeServerListenerChannel(ServerChannel channel) {
        // The port, and therefore the limit, is known only after the channel has been bound.
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                context.pipeline()
                        .replace(this, null, limits().limitFor(context.channel().localAddress()));
                context.fireChannelActive();
            }
        });
    }

    @Override
    public void postInitializeServerChildChannel(Channel channel) {
        limits().onAccepted(channel);
    }

    private static ConnectionLimits limits() {
        return Arc.container().instance(ConnectionLimits.class).get();
    }
}
