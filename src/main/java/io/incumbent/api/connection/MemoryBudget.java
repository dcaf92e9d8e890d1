package io.incumbent.api.connection;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Limits the total memory of all connections. The HTTP server's own limits, on the number of connections and the size
 * of each request, do not suffice, because short headers take 40 times their size once parsed. Over the budget, the
 * connections that use the most are closed, so that ordinary requests keep working. This class is thread-safe.
 */
final class MemoryBudget {

    private final long maxBytes;
    private final Consumer<Channel> evict;
    // In order of the last update, oldest first.
    private final Map<Channel, Long> bytesByConnection = new LinkedHashMap<>();
    private long totalBytes;

    MemoryBudget(long maxBytes, Consumer<Channel> evict) {
        this.maxBytes = maxBytes;
        this.evict = evict;
    }

    void add(Channel connection) {
        synchronized (this) {
            bytesByConnection.put(connection, 0L);
        }
        connection.closeFuture().addListener(_ -> remove(connection));
    }

    /** Records how much memory a connection uses now. */
    void update(Channel connection, long bytes) {
        updateAndRemoveExcess(connection, bytes).forEach(evict);
    }

    private synchronized List<Channel> updateAndRemoveExcess(Channel connection, long bytes) {
        var previous = bytesByConnection.remove(connection);
        if (previous == null) {
            return List.of(); // The connection has already been closed or evicted.
        }
        bytesByConnection.put(connection, bytes);
        totalBytes += bytes - previous;
        var excess = new ArrayList<Channel>();
        while (totalBytes > maxBytes) {
            excess.add(chooseConnectionToClose());
            remove(excess.getLast());
        }
        return List.copyOf(excess);
    }

    /** Picks the longest-idle connection that uses over half as much as the largest. This spares new requests. */
    private Channel chooseConnectionToClose() {
        long largest = Collections.max(bytesByConnection.values());
        return bytesByConnection.entrySet().stream()
                .filter(entry -> entry.getValue() > largest / 2)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private synchronized void remove(Channel connection) {
        totalBytes -= Objects.requireNonNullElse(bytesByConnection.remove(connection), 0L);
    }
}
