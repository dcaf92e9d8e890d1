package io.incumbent.api.connection;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Limits the memory for the request headers of all connections. The server limits only the size of each request, and
 * short headers take 40 times their size once they are parsed. When the budget is exceeded, the connection that uses
 * the most is closed, so that ordinary requests keep working. This class is thread-safe.
 */
final class HeaderBudget {

    private final long maxBytes;
    private final Consumer<Channel> evict;
    private final Map<Channel, Long> bytesByConnection = new HashMap<>();
    private long totalBytes;

    /** @param evict closes a connection */
    HeaderBudget(long maxBytes, Consumer<Channel> evict) {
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
        replaceAndFindExcess(connection, bytes).ifPresent(evict);
    }

    /** One connection is enough, because the largest one uses at least as much as has just been added. */
    private synchronized Optional<Channel> replaceAndFindExcess(Channel connection, long bytes) {
        var previous = bytesByConnection.replace(connection, bytes);
        totalBytes += previous == null ? 0 : bytes - previous;
        if (totalBytes <= maxBytes) {
            return Optional.empty();
        }
        var largest = Collections.max(bytesByConnection.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        remove(largest);
        return Optional.of(largest);
    }

    private synchronized void remove(Channel connection) {
        totalBytes -= Objects.requireNonNullElse(bytesByConnection.remove(connection), 0L);
    }
}
