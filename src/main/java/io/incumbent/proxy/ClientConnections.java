package io.incumbent.proxy;

import io.netty.channel.Channel;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks the accepted connections, and keeps them within the {@link Limits}. */
final class ClientConnections {

    /**
     * How long a connection must have been idle before the proxy closes it. A busy client sends another request sooner,
     * and is then told to close, which cannot fail a request. Other proxies close their idle connections sooner, too.
     */
    private static final Duration IDLE_TIME = Duration.ofSeconds(2);

    private static final int RECLAIM_MILLIS = 5;

    private final Limits limits;
    private final Map<HttpConnection, ClientConnection> open = new HashMap<>();
    private @Nullable Channel listener;
    private long inputBytes;
    private long unreclaimedBytes;
    private boolean stopping;
    private boolean accepting = true;

    ClientConnections(Limits limits) {
        this.limits = limits;
    }

    void add(HttpConnection http) {
        var channel = ProxyTransport.channelOf(http);
        listener = channel.parent();
        http.exceptionHandler(_ -> {}); // The connection is closed afterward.
        open.put(http, new ClientConnection(channel, this::isShedding, change -> onInputChanged(http, change)));
        var _ = channel.closeFuture().addListener(_ -> remove(http));
        updateListener();
    }

    /** Returns the connection, or empty if it accepts no further request. */
    Optional<ClientConnection> of(HttpServerRequest request) {
        return Optional.ofNullable(open.get(request.connection())).filter(connection -> !connection.isClosing());
    }

    private void remove(HttpConnection http) {
        var connection = open.remove(http);
        if (connection != null) {
            long bytes = connection.inputBytes();
            inputBytes -= bytes;
            if (bytes > 0) {
                unreclaimedBytes += bytes;
                var _ = ProxyTransport.channelOf(http)
                        .eventLoop()
                        .schedule(() -> unreclaimedBytes -= bytes, RECLAIM_MILLIS, TimeUnit.MILLISECONDS);
            }
            connection.onClosed();
            updateListener();
        }
    }

    /** Beyond the limit, new connections wait in the kernel's backlog. */
    private void updateListener() {
        if (listener != null && accepting) {
            listener.config().setAutoRead(open.size() < limits.connections());
        } else if (listener != null) {
            var _ = listener.close();
        }
    }

    private void onInputChanged(HttpConnection http, long change) {
        if (open.containsKey(http)) {
            inputBytes += change;
        }
        while (change > 0 && inputBytes > limits.inputBytes()) {
            var largest = Collections.max(open.entrySet(), Comparator.comparingLong(it -> it.getValue()
                    .inputBytes()));
            var evicted = largest.getKey();
            largest.getValue().evict();
            remove(evicted);
        }
    }

    /** Returns whether another upload would risk the eviction of a request that has already been accepted. */
    boolean isLowOnMemory() {
        return inputBytes > limits.inputBytes() / 4 * 3;
    }

    /** Netty releases a closed connection only after it has read from all others, which could fill the heap first. */
    boolean isReclaimingMemory() {
        return unreclaimedBytes > limits.inputBytes() / 4;
    }

    private boolean isShedding() {
        return stopping || open.size() > limits.requests();
    }

    void closeIdle(long now) {
        boolean closeAll = !accepting || open.size() > limits.requests();
        open.values().stream()
                .filter(connection -> (closeAll || connection.isClosing()) && connection.isIdleFor(IDLE_TIME, now))
                .toList()
                .forEach(ClientConnection::abort);
    }

    /** Makes every response the last one on its connection. */
    void beginShutdown() {
        stopping = true;
    }

    void stopAccepting() {
        accepting = false;
        updateListener();
    }

    boolean isEmpty() {
        return open.isEmpty();
    }
}
