package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection from a client or from another proxy. It runs one {@link Exchange} at a time. */
final class ClientConnection {

    /** How long a client may keep sending after its last response. Many read it only after their upload. */
    private static final Duration MAX_LINGER = Duration.ofSeconds(30);

    private final ClientConnections connections;
    private final Exchange.Listener listener;
    private final Upstreams upstreams;
    private final ProxyMemory memory;
    private final HttpChannel channel;
    private final String address;

    private @Nullable Exchange exchange;
    private @Nullable Upstream upstream;
    private long activeAt = System.nanoTime();
    private long memoryBytes;
    private boolean advancing;
    private boolean changed;
    private @Nullable Deadline closeBy;
    private boolean shedding;
    private boolean closed;

    ClientConnection(
            SocketChannel socket,
            ClientConnections connections,
            Upstreams upstreams,
            ProxyMemory memory,
            Exchange.Listener listener) {
        this.connections = connections;
        this.listener = listener;
        this.upstreams = upstreams;
        this.memory = memory;
        this.address = socket.remoteAddress().getAddress().getHostAddress();
        this.channel = new HttpChannel(socket, new HttpResponseEncoder(), memory, this::advance);
        channel.buffers().expectInput(activeAt);
    }

    /** Does whatever is now possible on both sockets. A nested call only schedules another iteration. */
    void advance() {
        changed = true;
        if (advancing || closed) {
            return;
        }
        advancing = true;
        try {
            while (changed && !closed) {
                changed = false;
                step();
            }
        } catch (RuntimeException e) {
            listener.onError(e);
            abort();
        } finally {
            advancing = false;
        }
        if (!closed) {
            updateFlowControl();
        }
    }

    private void step() {
        var current = exchange;
        if (channel.isBroken()) {
            abort();
        } else if (current != null) {
            activeAt = System.nanoTime();
            current.advance();
            channel.flushOutput();
            if (current.isAnswered() && channel.isWritable() && !channel.isBroken()) {
                exchange = null;
                if (!current.response().complete()) {
                    beginClose();
                }
                changed = true;
                listener.onFinished(current);
            }
        } else if (closeBy != null) {
            linger(closeBy);
        } else {
            readRequest();
        }
    }

    private void readRequest() {
        var part = channel.reader().next();
        while (part instanceof HttpContent && part.decoderResult().isSuccess()) {
            activeAt = System.nanoTime();
            part = channel.reader().next(); // Skips the rest of a request that got an early response.
        }
        if (part instanceof HttpRequest head) {
            var request = new ProxiedRequest(head, channel.reader().latestBytes(), address);
            channel.buffers().expectInput(System.nanoTime());
            exchange = new Exchange(request, this, listener);
            changed = true;
            listener.onStarted(exchange);
        } else if (part != null || channel.hasInputEnded()) {
            beginClose();
        }
    }

    private void beginClose() {
        closeBy = Deadline.after(MAX_LINGER, System.nanoTime());
        changed = true;
    }

    /** Closes in stages, because closing a socket with unread data could destroy the response (RFC 9112, 9.6). */
    private void linger(Deadline limit) {
        closeUpstream();
        activeAt = System.nanoTime();
        if (channel.hasInputEnded() || limit.hasPassed(activeAt)) {
            abort();
        } else {
            channel.reader().clear();
            channel.shutDownOutput();
        }
    }

    private void updateFlowControl() {
        closeStaleUpstream(activeAt);
        long bytes = channel.memoryBytes()
                + (exchange == null ? 0 : exchange.request().memoryBytes());
        channel.updateReading(upstream == null || upstream.channel().isWritable());
        if (upstream != null) {
            upstream.channel().updateReading(channel.isWritable());
            bytes += upstream.channel().memoryBytes();
        }
        memory.add(bytes - memoryBytes);
        memoryBytes = bytes;
        connections.enforceMemoryLimit();
    }

    /** Returns a connection to the next hop, which may not be established yet. */
    Upstream connect(Route route, boolean webSocket) throws UnknownHostException {
        long now = System.nanoTime();
        Consumer<SocketBuffers.Usage> sizeBuffers =
                webSocket ? it -> it.expectWebSocket(now) : it -> it.expectInput(now);
        if (upstream != null && upstream.tryReuse(route, now)) {
            sizeBuffers.accept(upstream.channel().buffers());
        } else {
            closeUpstream();
            upstream = upstreams.open(route, sizeBuffers, this::advance);
        }
        return upstream;
    }

    /**
     * WebSockets and event streams are mostly idle, and reconnect together after a handover. If they kept their buffers
     * for the usual time, the connections that are opened meanwhile would get small windows for life.
     */
    void onStreamStarted() {
        long now = System.nanoTime();
        channel.buffers().expectSilence(now);
        if (upstream != null) {
            upstream.channel().buffers().expectSilence(now);
        }
        connections.reclaimBuffers(now);
    }

    void closeStaleUpstream(long now) {
        if (upstream != null && upstream.isStale(now)) {
            closeUpstream();
        }
    }

    void closeUpstream() {
        var previous = upstream;
        upstream = null;
        if (previous != null) {
            previous.close();
        }
    }

    /** Frees the connection's memory. */
    void evict() {
        advancing = true; // No further request may start.
        var detail = "the memory for headers and bodies is full";
        if (exchange == null || exchange.isAnswered()) {
            listener.onRejected(Rejection.OVERLOADED, detail);
        } else {
            exchange.fail(Rejection.OVERLOADED, detail);
        }
        abort();
    }

    /** Closes both sockets without waiting for the client to read. */
    void abort() {
        if (closed) {
            return;
        }
        closed = true;
        var aborted = exchange;
        exchange = null;
        if (aborted != null) {
            aborted.request().discardHead();
            listener.onFinished(aborted);
        }
        closeUpstream();
        channel.flushOutput();
        channel.abort();
        memory.add(-memoryBytes);
        connections.remove(this);
    }

    HttpChannel channel() {
        return channel;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isClosing() {
        return closeBy != null;
    }

    /** Returns whether the next response has to be the last one. */
    boolean isShedding() {
        return shedding || connections.isShedding();
    }

    void shed() {
        shedding = true;
    }

    /** A request does not count as activity if its client may have left. */
    boolean isIdleFor(Duration duration, long now) {
        return (exchange == null || (channel.hasInputEnded() && channel.isWritable()))
                && now - activeAt >= duration.toNanos();
    }

    /** Counts headers several times, so that they are evicted before an ordinary transfer that has stalled. */
    long evictionScore() {
        long headers = channel.reader().decoderBytes()
                + (exchange == null ? 0 : exchange.request().memoryBytes())
                + (upstream == null ? 0 : upstream.channel().reader().decoderBytes());
        return memoryBytes + 3 * headers;
    }
}
