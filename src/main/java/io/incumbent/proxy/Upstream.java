package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpRequestEncoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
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
    private final boolean isLoopback;
    private final BooleanSupplier tryTakeSparePort;

    /** Set between requests, and null while the connection is in use. */
    private @Nullable Deadline idleUntil;

    private boolean mayBeSending;
    private long receivedBeforeReuse;

    /**
     * @param idle the set to which this connection adds itself between requests
     * @param tryTakeSparePort reserves one of a limited number of local ports that may be left in TIME_WAIT
     * @param sizeBuffers runs before the handshake, which determines the largest receive window
     */
    Upstream(
            Route route,
            EventLoop loop,
            ProxyMemory memory,
            Set<Upstream> idle,
            BooleanSupplier tryTakeSparePort,
            Consumer<SocketBuffers.Usage> sizeBuffers,
            Runnable onChange)
            throws UnknownHostException {
        var host = InetAddress.getByName(route.address().host());
        var socket = new NioSocketChannel();
        socket.config().setConnectTimeoutMillis(CONNECT_TIMEOUT_MILLIS);
        this.route = route;
        this.idle = idle;
        this.isLoopback = host.isLoopbackAddress();
        this.tryTakeSparePort = tryTakeSparePort;
        this.channel = new HttpChannel(socket, new HttpRequestEncoder(), memory, onChange);
        sizeBuffers.accept(channel.buffers());
        var _ = loop.register(socket);
        this.connected =
                socket.connect(new InetSocketAddress(host, route.address().port()));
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

    boolean tryReuse(Route wanted, long now) {
        if (!isIdle() || isStale(now) || !route.equals(wanted)) {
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
        // closed normally if it is on loopback, where Linux reuses ports, or if a spare port is left.
        boolean closesNormally = route instanceof Route.Local && (isLoopback || tryTakeSparePort.getAsBoolean());
        return !closesNormally;
    }
}
