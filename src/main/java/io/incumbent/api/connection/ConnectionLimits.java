package io.incumbent.api.connection;

import io.incumbent.platform.config.ConfigRules;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Limits the number of connections per port and how long a connection may stay open without a request, so that a client
 * that opens many connections and sends little cannot lock out webhook senders or probes.
 *
 * <p>The built-in limits of Quarkus are not sufficient, because its timers restart with every byte and it counts the
 * connections of both ports together.
 */
@Singleton
class ConnectionLimits {

    /** Enough for probes, a few metrics scrapers, and manual requests. */
    private static final int MAX_MANAGEMENT_CONNECTIONS = 256;

    /**
     * How long a connection may stay open without a request while the management port is full. It can be short, because
     * probes send their request immediately over a low-latency network.
     */
    private static final Duration PROBE_REQUEST_TIMEOUT = Duration.ofMillis(50);

    /**
     * The number of bytes to process from one connection before serving the others. Without this limit, a client could
     * occupy the event loop by pipelining thousands of requests.
     */
    private static final int MAX_READ_BYTES = 512;

    private static final int MIN_READ_BYTES = 64;

    /**
     * The memory for a connection with a typical webhook. Connections that would not fit into the budget wait in the
     * kernel's backlog, so that a burst of webhooks is delayed rather than lost.
     */
    private static final int BYTES_PER_CONNECTION = 12 * 1024;

    private static final int HEAP_PERCENT = 30;
    private static final int MAX_PORT = 65_535;

    private final AcceptLimit mainLimit;
    private final AcceptLimit managementLimit;
    private final int managementPort;
    private final Duration headerTimeout;
    private final long budgetBytes = Runtime.getRuntime().maxMemory() / 100 * HEAP_PERCENT;
    private final MemoryBudget memoryBudget = new MemoryBudget(
            budgetBytes, channel -> limitFor(channel.localAddress()).evictForMemory(channel));

    ConnectionLimits(
            HttpConfig config,
            @ConfigProperty(name = "quarkus.http.port", defaultValue = "8080") int mainPort,
            @ConfigProperty(name = "quarkus.management.port", defaultValue = "9000") int managementPort,
            MeterRegistry registry) {
        // The last three arguments of each check are the minimum, the maximum, and an example for the error message.
        ConfigRules.requireBetween("quarkus.http.port", mainPort, 0, MAX_PORT, 8080);
        ConfigRules.requireBetween("quarkus.management.port", managementPort, 0, MAX_PORT, 9000);
        if (mainPort == managementPort && mainPort != 0) {
            throw new ConfigurationException("quarkus.management.port and quarkus.http.port are both " + mainPort
                    + ". Use two different ports, for example 9000 and 8080.");
        }
        ConfigRules.requireBetween("incumbent.http.max-connections", config.maxConnections(), 32, 1_000_000, 4096);
        ConfigRules.requireBetween(
                "incumbent.http.header-timeout",
                config.headerTimeout(),
                Duration.ofSeconds(1),
                Duration.ofMinutes(5),
                Duration.ofSeconds(10));
        this.headerTimeout = config.headerTimeout();
        this.managementPort = managementPort;
        this.mainLimit = new AcceptLimit(
                "main",
                Math.clamp(budgetBytes / BYTES_PER_CONNECTION, 1, config.maxConnections()),
                /* firstRequestTimeout= */ headerTimeout.dividedBy(10),
                registry);
        this.managementLimit =
                new AcceptLimit("management", MAX_MANAGEMENT_CONNECTIONS, PROBE_REQUEST_TIMEOUT, registry);
    }

    AcceptLimit limitFor(SocketAddress localAddress) {
        return localAddress instanceof InetSocketAddress address && address.getPort() == managementPort
                ? managementLimit
                : mainLimit;
    }

    /** Sets up a new connection. {@link AcceptedConnections} calls this before the first byte is read. */
    void onAccepted(Channel channel) {
        var allocator = new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MAX_READ_BYTES, MAX_READ_BYTES);
        channel.config().setRecvByteBufAllocator(allocator.maxMessagesPerRead(1));
        MemoryMeter.install(channel, memoryBudget);
        channel.pipeline().addFirst(new ProblemBodyHandler()).addFirst(getOrCreateTracker(channel));
    }

    OpenConnection getOrCreateTracker(Channel channel) {
        return OpenConnection.of(channel)
                .orElseGet(() ->
                        new OpenConnection(channel, headerTimeout, limitFor(channel.localAddress())::isNearLimit));
    }

    /** Stops accepting connections on the main port. */
    void closeMainPort() {
        mainLimit.close();
    }
}
