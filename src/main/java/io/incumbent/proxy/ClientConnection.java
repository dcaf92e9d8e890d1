package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.net.BindException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection from a client or from another proxy, and its {@link Upstream}. Every event on either socket calls {@link
 * #advance}, which reads a request, runs its {@link Exchange}, and then reads the next request or disconnects.
 */
final class ClientConnection {

    /** How long a client may keep sending after the last response. Many clients finish an upload before they read. */
    private static final Duration MAX_LINGER = Duration.ofSeconds(30);

    private final ClientConnections connections;
    private final Exchanges exchanges;
    private final Upstreams upstreams;
    private final ProxyMemory memory;
    private final HttpChannel channel;
    private final Peer peer;

    private @Nullable Exchange exchange;
    private @Nullable Upstream upstream;
    private long activeAt = System.nanoTime();
    private long memoryBytes;
    private boolean advancing;
    private boolean needsStep;
    private boolean shedding;
    private boolean closed;

    /** Set after the last response, while the connection waits for the client to close its side. */
    private @Nullable Deadline closeBy;

    ClientConnection(
            SocketChannel socket,
            ClientConnections connections,
            Upstreams upstreams,
            ProxyMemory memory,
            HostAddresses hostAddresses,
            Exchanges exchanges) {
        this.connections = connections;
        this.exchanges = exchanges;
        this.upstreams = upstreams;
        this.memory = memory;
        this.peer = new Peer(
                socket.remoteAddress().getAddress(), socket.localAddress().getAddress(), hostAddresses);
        this.channel = new HttpChannel(socket, new HttpResponseEncoder(), memory, this::advance);
        channel.buffers().expectInput(activeAt);
    }

    /** Does whatever is now possible on both sockets. A reentrant call only makes the outer call run another step. */
    void advance() {
        needsStep = true;
        if (advancing || closed) {
            return;
        }
        advancing = true;
        try {
            while (needsStep && !closed) {
                needsStep = false;
                step();
            }
        } catch (RuntimeException e) {
            exchanges.onError(e);
            abort();
        } finally {
            advancing = false;
        }
        if (!closed) {
            updateFlowControl();
        }
    }

    private void step() {
        if (channel.isBroken()) {
            abort();
        } else if (exchange != null) {
            advanceExchange(exchange);
        } else if (closeBy != null) {
            linger(closeBy);
        } else {
            readRequest();
        }
    }

    private void advanceExchange(Exchange current) {
        activeAt = System.nanoTime();
        current.advance();
        channel.flushOutput();
        boolean responseWritten = current.isAnswered() && channel.isWritable() && !channel.isBroken();
        if (responseWritten) {
            exchange = null;
            boolean keepAlive = current.response().complete();
            if (!keepAlive) {
                beginClose();
            }
            needsStep = true;
            exchanges.onFinished(current);
        }
    }

    private void readRequest() {
        var part = channel.reader().next();
        while (part instanceof HttpContent && part.decoderResult().isSuccess()) {
            activeAt = System.nanoTime();
            part = channel.reader().next(); // Skips the rest of a request that got an early response.
        }
        if (part instanceof HttpRequest head) {
            var request = new ProxiedRequest(head, channel.reader().lastHeadBytes(), peer);
            channel.buffers().expectInput(System.nanoTime());
            exchange = new Exchange(request, this, exchanges);
            needsStep = true;
            exchanges.onStarted(exchange);
        } else if (part != null || channel.hasInputEnded()) {
            beginClose(); // The skipped body is malformed, or the client has no more requests.
        }
    }

    private void beginClose() {
        closeBy = Deadline.after(MAX_LINGER, System.nanoTime());
        needsStep = true;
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

    /** Reads from each socket only while the other one is writable, and reports the memory that both now hold. */
    private void updateFlowControl() {
        closeStaleUpstream(activeAt);
        long bytes = channel.memoryBytes() + requestBytes();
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
    Upstream connect(Route route, ProxiedRequest request) throws UnknownHostException, BindException {
        long now = System.nanoTime();
        Consumer<SocketBuffers.Usage> sizeBuffers =
                request.isWebSocket() ? it -> it.expectWebSocket(now) : it -> it.expectInput(now);
        if (upstream != null && upstream.tryReuse(route, request.isRemote(), now)) {
            sizeBuffers.accept(upstream.channel().buffers());
        } else {
            closeUpstream();
            var remotePeer = request.isRemote() ? Optional.of(peer) : Optional.<Peer>empty();
            upstream = upstreams.open(route, remotePeer, sizeBuffers, this::advance);
        }
        return upstream;
    }

    /**
     * Called when a WebSocket or an event stream starts, to give back early the buffer space that both sockets have
     * borrowed from the shared pool. Such streams are mostly idle, and reconnect together after a handover. If they
     * kept the space for the usual time, the pool would run low, and connections that are opened meanwhile would get a
     * small TCP window, which cannot grow later.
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

    /** Closes the connection to free its memory. A request that has no response yet is rejected first. */
    void evict() {
        advancing = true; // Disables advance(), so that no further request starts.
        var detail = "the memory for headers and bodies is full";
        if (exchange == null || exchange.isAnswered()) {
            exchanges.onRejected(Rejection.OVERLOADED, detail);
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
            exchanges.onFinished(aborted);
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

    /** Closes the connection after its next response. */
    void shed() {
        shedding = true;
    }

    /** A connection with an open request is never idle, unless its client has half-closed it and may have left. */
    boolean isIdleFor(Duration duration, long now) {
        boolean clientMayHaveLeft = channel.hasInputEnded() && channel.isWritable();
        return (exchange == null || clientMayHaveLeft) && now - activeAt >= duration.toNanos();
    }

    /** Counts headers four times, so that large headers are evicted before an ordinary transfer that has stalled. */
    long evictionScore() {
        long headerBytes = channel.reader().decoderBytes()
                + requestBytes()
                + (upstream == null ? 0 : upstream.channel().reader().decoderBytes());
        return memoryBytes + 3 * headerBytes; // memoryBytes already includes them once.
    }

    private long requestBytes() {
        return exchange == null ? 0 : exchange.request().memoryBytes();
    }
}
