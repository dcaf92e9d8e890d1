package io.incumbent.api.connection;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of connections to a port, like Tomcat's {@code maxConnections}. At the limit, the port stops
 * accepting until a connection is closed. New connections wait in the kernel's backlog instead of being rejected,
 * because the count may include connections that the client has already closed. To free capacity, connections that do
 * not send a request promptly are evicted.
 *
 * <p>This handler is installed on the listening channels. With TLS, the main port has two of them.
 */
@Sharable
final class AcceptLimit extends ChannelInboundHandlerAdapter {

    private static final Log LOG = Log.of(AcceptLimit.class);

    /** How often to evict unused connections while the port is at its limit. */
    private static final Duration EVICTION_INTERVAL = Duration.ofMillis(50);

    private static final int MAX_EVICTIONS_PER_RUN = 64;

    private final String portName;
    private final int maxConnections;
    private final Duration firstRequestTimeout;
    private final Counter evictions;
    private final LogRateLimiter warningLimit = new LogRateLimiter(Duration.ofMinutes(1), System::nanoTime);
    private final Set<Channel> serverChannels = new HashSet<>();
    private final Set<Channel> openChannels = new LinkedHashSet<>();
    private boolean evicting;

    /**
     * @param portName the name of the port in metrics and logs
     * @param firstRequestTimeout how long a connection may stay open without a request while the port is full
     */
    AcceptLimit(String portName, int maxConnections, Duration firstRequestTimeout, MeterRegistry registry) {
        this.portName = portName;
        this.maxConnections = maxConnections;
        this.firstRequestTimeout = firstRequestTimeout;
        this.evictions = registry.counter("incumbent.http.connections.refused", "port", portName);
    }

    /** Returns whether more than 75% of the allowed connections are open. OpenConnection then closes idle ones. */
    synchronized boolean isNearLimit() {
        return openChannels.size() > maxConnections / 4 * 3;
    }

    /** Stops accepting connections. */
    synchronized void close() {
        serverChannels.forEach(channel -> {
            var _ = channel.close();
        });
    }

    @Override
    public synchronized void handlerAdded(ChannelHandlerContext context) {
        serverChannels.add(context.channel());
    }

    @Override
    public synchronized void handlerRemoved(ChannelHandlerContext context) {
        serverChannels.remove(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        var connection = (Channel) accepted;
        onOpened(connection, context.executor());
        connection.closeFuture().addListener(_ -> onClosed(connection));
        context.fireChannelRead(accepted);
    }

    private synchronized void onOpened(Channel connection, EventExecutor executor) {
        openChannels.add(connection);
        if (openChannels.size() >= maxConnections) {
            serverChannels.forEach(channel -> channel.config().setAutoRead(false));
            if (!evicting) {
                evicting = true;
                scheduleEviction(executor);
            }
        }
    }

    private synchronized void onClosed(Channel connection) {
        openChannels.remove(connection);
        if (openChannels.size() < maxConnections) {
            serverChannels.forEach(channel -> channel.config().setAutoRead(true));
        }
    }

    private void scheduleEviction(EventExecutor executor) {
        var _ = executor.schedule(
                () -> evictUnusedConnections(executor), EVICTION_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void evictUnusedConnections(EventExecutor executor) {
        List<Channel> oldestFirst;
        synchronized (this) {
            if (openChannels.size() < maxConnections) {
                evicting = false;
                return;
            }
            oldestFirst = List.copyOf(openChannels);
        }
        if (warningLimit.shouldLog(portName)) {
            LOG.warn(LogMessage.of("connection limit reached; closing connections that have not sent a"
                            + " request, while new connections wait")
                    .with("port", portName)
                    .with("max", maxConnections));
        }
        oldestFirst.stream().filter(this::isUnused).limit(MAX_EVICTIONS_PER_RUN).forEach(connection -> {
            evictions.increment();
            var _ = connection.close();
        });
        scheduleEviction(executor);
    }

    /** Closes a connection on behalf of the {@link MemoryBudget}. */
    void evictForMemory(Channel connection) {
        if (warningLimit.shouldLog("memory")) {
            LOG.warn(LogMessage.of("the memory for connections is full; closing those that use the most."
                            + " If this is normal traffic, increase the heap size")
                    .with("port", portName));
        }
        evictions.increment();
        // Bypass the HTTP handlers, which would first wait for the client to read its response.
        var first = connection.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    private boolean isUnused(Channel connection) {
        return OpenConnection.of(connection)
                .filter(open -> open.isUnusedFor(firstRequestTimeout))
                .isPresent();
    }
}
