package io.incumbent.proxy;

import io.incumbent.platform.network.ServerAddress;
import io.incumbent.platform.time.Deadline;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Accepts connections, and keeps them within the {@link Limits}. */
final class ClientConnections extends ChannelInboundHandlerAdapter {

    /**
     * When the proxy wants to close a connection, it waits until the connection has been idle this long, because a
     * request may be in transit. A busy client gets {@code Connection: close} in a response instead. The proxies of
     * other instances close their idle connections sooner than this.
     */
    private static final Duration IDLE_TIME = Duration.ofSeconds(2);

    /**
     * The idle limit after a client's half-close. The client may be waiting for its response or may have left, and some
     * applications ignore a half-close.
     */
    private static final Duration HALF_CLOSED_IDLE_TIME = Duration.ofMinutes(1);

    /** How long a Service or load balancer may keep sending new connections to a former leader. */
    private static final Duration REROUTING_TIME = Duration.ofSeconds(10);

    private final HostAddresses hostAddresses = new HostAddresses();
    private final Channel listener = new NioServerSocketChannel();
    private final Set<ClientConnection> open = new HashSet<>();
    private final EventLoop loop;
    private final Upstreams upstreams;
    private final Limits limits;
    private final ProxyMemory memory;
    private final Exchanges exchanges;
    private boolean stopping;
    private long acceptedAt = System.nanoTime();

    /** Until when this instance may receive connections that are meant for the leader, because it was the leader. */
    private Deadline routedUntil = new Deadline(acceptedAt);

    ClientConnections(EventLoop loop, Limits limits, ProxyMemory memory, Exchanges exchanges) {
        this.loop = loop;
        this.upstreams = new Upstreams(loop, memory);
        this.limits = limits;
        this.memory = memory;
        this.exchanges = exchanges;
    }

    ChannelFuture listen(ServerAddress address) {
        memory.socketBuffers().configureListener(listener);
        listener.pipeline().addLast(this);
        var _ = loop.register(listener);
        return listener.bind(new InetSocketAddress(address.host(), address.port()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        var socket = (SocketChannel) accepted;
        acceptedAt = System.nanoTime();
        var _ = loop.register(socket);
        try {
            open.add(new ClientConnection(socket, this, upstreams, memory, hostAddresses, exchanges));
        } catch (ChannelException _) { // Some systems reject options for a socket that has already been reset.
            var _ = socket.close();
        }
        updateListener();
    }

    /** Suspends accepting until the next sweep, because the process has probably run out of file descriptors. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        listener.config().setAutoRead(false);
        exchanges.onError(cause);
    }

    void remove(ClientConnection connection) {
        open.remove(connection);
        updateListener();
    }

    /** Beyond the limit, new connections wait in the kernel's backlog. */
    private void updateListener() {
        memory.socketBuffers().configureListener(listener);
        listener.config().setAutoRead(listener.isOpen() && open.size() < limits.connections());
    }

    void reclaimBuffers(long now) {
        memory.socketBuffers().reclaim(now);
        updateListener();
    }

    void enforceMemoryLimit() {
        while (memory.isExceeded()) {
            Collections.max(open, Comparator.comparingLong(ClientConnection::evictionScore))
                    .evict();
        }
    }

    /** Returns whether each connection must close after its next response: in a shutdown, or if there are too many. */
    boolean isShedding() {
        return stopping || open.size() > limits.requests();
    }

    /**
     * Makes the clients of a former leader reconnect after their next response. If only the leader receives new
     * connections, these clients would otherwise depend on a standby's host for as long as they stay connected.
     */
    void followLeadership(boolean isLeader, long now) {
        if (isLeader) {
            routedUntil = Deadline.after(REROUTING_TIME, now);
        } else if (!routedUntil.hasPassed(now)) {
            open.forEach(ClientConnection::shed);
        }
    }

    void closeIdle(long now) {
        boolean closeAllIdle = !listener.isOpen() || open.size() > limits.requests();
        for (var connection : List.copyOf(open)) {
            connection.closeStaleUpstream(now);
            boolean unwanted = closeAllIdle || connection.isClosing();
            boolean abandoned =
                    connection.channel().hasInputEnded() && connection.isIdleFor(HALF_CLOSED_IDLE_TIME, now);
            if (abandoned || (unwanted && connection.isIdleFor(IDLE_TIME, now))) {
                connection.abort();
            }
        }
        updateListener();
    }

    /** Makes every response the last one on its connection. */
    void beginShutdown() {
        stopping = true;
    }

    void stopAccepting() {
        var _ = listener.close();
    }

    boolean hasAcceptedWithin(Duration duration, long now) {
        return now - acceptedAt < duration.toNanos();
    }

    boolean isEmpty() {
        return open.isEmpty();
    }
}
