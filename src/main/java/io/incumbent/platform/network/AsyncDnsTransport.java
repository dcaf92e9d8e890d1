package io.incumbent.platform.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.proxy.ProxyHandler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.VertxBuilder;
import io.vertx.core.impl.transports.JDKTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A Vert.x transport for clients that resolves hostnames with the JVM's resolver, but not on the event loop.
 *
 * <p>By default, a DNS server that does not respond blocks the event loop for the resolver's timeout. Idle connections
 * expire in the meantime, and reopening them blocks the loop again, so the client never recovers. Netty's own DNS
 * client does not block, but it ignores the system's name service and does not keep stale addresses.
 */
public final class AsyncDnsTransport extends JDKTransport {

    /** Uses platform threads, because a DNS lookup would pin the carrier of a virtual thread. */
    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("dns-lookup").daemon().factory());

    private AsyncDnsTransport() {}

    /** Creates a Vert.x instance that uses this transport. Its servers can listen only on IP addresses. */
    public static Vertx createVertx(VertxOptions options) {
        return new VertxBuilder(options)
                .findTransport(new AsyncDnsTransport())
                .init()
                .vertx();
    }

    @Override
    public SocketAddress convert(io.vertx.core.net.SocketAddress address) {
        var converted = super.convert(address);
        return converted instanceof InetSocketAddress inet && inet.isUnresolved() ? new NamedAddress(inet) : converted;
    }

    @Override
    public ChannelFactory<Channel> channelFactory(boolean domainSocket) {
        var factory = super.channelFactory(domainSocket);
        return () -> {
            var channel = factory.newChannel();
            channel.pipeline().addLast(new LookupHandler());
            return channel;
        };
    }

    /** Wraps a hostname so that Netty does not resolve it: Netty passes unknown address types on unchanged. */
    private static final class NamedAddress extends SocketAddress {

        private final InetSocketAddress unresolved;

        NamedAddress(InetSocketAddress unresolved) {
            this.unresolved = unresolved;
        }
    }

    /** Delays a connection attempt until its hostname is resolved. */
    private final class LookupHandler extends ChannelOutboundHandlerAdapter {

        @Override
        public void connect(
                ChannelHandlerContext context,
                SocketAddress remote,
                @Nullable SocketAddress local,
                ChannelPromise promise) {
            if (!(remote instanceof NamedAddress named)) {
                var _ = context.connect(remote, local, promise);
            } else if (context.pipeline().get(ProxyHandler.class) != null) {
                var _ = context.connect(named.unresolved, local, promise); // The proxy resolves the name.
            } else {
                threads.execute(() -> resolveAndConnect(context, named.unresolved, local, promise));
            }
        }

        private static void resolveAndConnect(
                ChannelHandlerContext context,
                InetSocketAddress remote,
                @Nullable SocketAddress local,
                ChannelPromise promise) {
            try {
                var address = InetAddress.getByName(remote.getHostString());
                var _ = context.connect(new InetSocketAddress(address, remote.getPort()), local, promise);
            } catch (UnknownHostException e) {
                promise.tryFailure(e);
            }
        }
    }
}
