package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpRequestEncoder;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the next hop. It belongs to one client connection and is never shared, because an application can
 * send excess bytes at any time after a response, and these would be read as the response to another client.
 */
final class Upstream {

    /**
     * Shorter than the idle timeout of common servers. If the server closed a connection while a request was on its
     * way, that request would fail, because the proxy never sends it again.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    private static final int CONNECT_TIMEOUT_MILLIS = 2000;

    private final Route route;
    private final HttpChannel channel;
    private final ChannelFuture connected;
    private final Set<Upstream> idle;
    private final boolean forRemoteClient;
    private final boolean hasLoopbackSource;
    private final BooleanSupplier tryTakeSparePort;

    /** Set between requests, and null while the connection is in use. */
    private @Nullable Deadline idleUntil;

    private boolean mayBeSending;
    private long receivedBeforeReuse;

    /**
     * @param remotePeer the sender of the request, if it {@linkplain ProxiedRequest#isRemote is remote}
     * @param idle the set to which this connection adds itself between requests
     * @param tryTakeSparePort reserves one of a limited number of local ports that may be left in TIME_WAIT
     * @param sizeBuffers runs before the handshake, which determines the largest receive window
     * @throws BindException if a remote request could be sent only from a loopback address
     */
    Upstream(
            Route route,
            Optional<Peer> remotePeer,
            EventLoop loop,
            ProxyMemory memory,
            Set<Upstream> idle,
            BooleanSupplier tryTakeSparePort,
            Consumer<SocketBuffers.Usage> sizeBuffers,
            Runnable onChange)
            throws UnknownHostException, BindException {
        var host = InetAddress.getByName(route.address().host());
        // The kernel would choose a loopback source for these targets, and the application would see localhost.
        boolean needsSource = remotePeer.isPresent() && (host.isLoopbackAddress() || host.isAnyLocalAddress());
        var source = needsSource ? sourceFor(host, remotePeer.get()) : null;
        var socket = new NioSocketChannel();
        socket.config().setConnectTimeoutMillis(CONNECT_TIMEOUT_MILLIS);
        this.route = route;
        this.idle = idle;
        this.forRemoteClient = remotePeer.isPresent();
        this.hasLoopbackSource = host.isLoopbackAddress() && !needsSource;
        this.tryTakeSparePort = tryTakeSparePort;
        this.channel = new HttpChannel(socket, new HttpRequestEncoder(), memory, onChange);
        sizeBuffers.accept(channel.buffers());
        var _ = loop.register(socket);
        this.connected =
                socket.connect(new InetSocketAddress(host, route.address().port()), source);
    }

    private static InetSocketAddress sourceFor(InetAddress target, Peer peer) throws BindException {
        var source = peer.sourceFor(target);
        if (source.isEmpty()) {
            var family = target instanceof Inet4Address ? "IPv4" : "IPv6";
            throw new BindException("a remote client would look like localhost, because this host has no other "
                    + family + " address from which to connect to " + target.getHostAddress()
                    + ". Set incumbent.proxy.target to another address of the application, such as one of the other"
                    + " IP version.");
        }
        return new InetSocketAddress(source.get(), 0);
    }

    Route route() {
        return route;
    }

    HttpChannel channel() {
        return channel;
    }

    ChannelFuture connected() {
        return connected;
    }

    /** @param mayBeSending whether the kernel may still be sending a large request that got an early response */
    void release(boolean mayBeSending, long now) {
        this.mayBeSending = mayBeSending;
        idle.add(this);
        idleUntil = Deadline.after(IDLE_TIMEOUT, now);
    }

    boolean tryReuse(Route wanted, boolean remoteRequest, long now) {
        // A standby or a reverse proxy on this host sends both local and remote requests over one connection.
        if (!isIdle() || isStale(now) || !route.equals(wanted) || remoteRequest != forRemoteClient) {
            return false;
        }
        idle.remove(this);
        idleUntil = null;
        receivedBeforeReuse = channel.receivedBytes();
        return true;
    }

    /** Returns whether the connection has carried an earlier response, and no byte of the current one. */
    boolean isSilentSinceReuse() {
        return receivedBeforeReuse > 0 && receivedBeforeReuse == channel.receivedBytes();
    }

    boolean isIdle() {
        return idleUntil != null;
    }

    /** Returns whether the connection is idle and must not carry another request. */
    boolean isStale(long now) {
        return idleUntil != null && (idleUntil.hasPassed(now) || !channel.isReusable());
    }

    void close() {
        idle.remove(this);
        if (shouldReset()) {
            channel.setResetOnClose(true);
        }
        channel.abort();
    }

    private boolean shouldReset() {
        if (!isIdle()) {
            // A request is being aborted. Another proxy could mistake a normal close for a half-close, so reset.
            return route instanceof Route.Remote;
        }
        if (mayBeSending) {
            return false; // A reset would discard the part of the request that the kernel has yet to send.
        }
        // A normal close leaves the local port in TIME_WAIT, so clients without keep-alive could use up all ports. A
        // reset avoids that, but some applications log resets. The connection to the local application is therefore
        // closed normally if it comes from loopback, where Linux reuses ports, or if a spare port is left.
        boolean closesNormally = route instanceof Route.Local && (hasLoopbackSource || tryTakeSparePort.getAsBoolean());
        return !closesNormally;
    }
}
