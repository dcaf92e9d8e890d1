package io.incumbent.webhook.intake.rejection;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.query.RejectedWebhooks;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

/**
 * Adds up this instance's rejected webhooks, and stores the totals for the status of the group. However many requests
 * are rejected, it makes at most one write per second, and no request waits for it.
 */
@Singleton
class RejectionTotals implements RejectedSignals.Listener {

    private static final Log LOG = Log.of(RejectionTotals.class);
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);
    private static final SqlStatement SAVE =
            SqlStatement.load("webhook/rejections.sql", "save").expendable();

    private record Key(String source, String reason, boolean authenticated) {}

    private record Total(long count, long firstNanos, long lastNanos) {}

    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final Ticker ticker;
    private final BatchQueue<Boolean> writes; // Only runs write() serially in the background. The items are dummies.
    private final SequencedMap<Key, Total> totals = new LinkedHashMap<>();
    private boolean writeRequested;
    private boolean stopped;

    RejectionTotals(ConnectionPool connections, InstanceIdentity identity, Ticker ticker, Loops loops) {
        this.connections = connections;
        this.identity = identity;
        this.ticker = ticker;
        this.writes =
                new BatchQueue<>("intake-rejections", 1, 1, _ -> 0, _ -> write(), Thread::startVirtualThread, loops);
    }

    @Override
    public synchronized void onRejection(String source, String reason, boolean authenticated) {
        long now = ticker.nanos();
        totals.values().removeIf(total -> now - total.lastNanos() > RejectedWebhooks.MAX_AGE.toNanos());
        var key = new Key(source, reason, authenticated);
        var previous = totals.getOrDefault(key, new Total(0, now, now));
        totals.putLast(key, new Total(previous.count() + 1, previous.firstNanos(), now));
        // Each kind has its own limit, so that unauthenticated clients cannot displace the lost webhooks.
        var sameKind = totals.keySet().stream()
                .filter(other -> other.authenticated() == authenticated)
                .toList();
        if (sameKind.size() > RejectedWebhooks.MAX_ENTRIES) {
            totals.remove(sameKind.getFirst());
        }
        requestWrite();
    }

    @PreDestroy
    synchronized void stop() {
        stopped = true;
    }

    private synchronized void requestWrite() {
        if (!writeRequested && !stopped) {
            writes.add(true);
            writeRequested = true;
        }
    }

    private void write() {
        var statement = beginWrite();
        try {
            if (connections.withConnection(statement::execute) == 0) {
                requestWrite(); // The instance has not registered yet.
            }
        } catch (SQLException | RuntimeException e) {
            // The election and the signal writer already report database problems.
            LOG.debug("failed to store the totals of rejected webhooks; retrying", e);
            requestWrite();
        }
        LockSupport.parkNanos(WRITE_INTERVAL.toNanos()); // Delays the next write.
    }

    private synchronized SqlStatement beginWrite() {
        writeRequested = false;
        return SAVE.with("instance", identity.instance())
                .with(
                        "authenticated",
                        totals.keySet().stream().map(Key::authenticated).toArray(Boolean[]::new))
                .with("sources", totals.keySet().stream().map(Key::source).toArray(String[]::new))
                .with("reasons", totals.keySet().stream().map(Key::reason).toArray(String[]::new))
                .with("counts", column(Total::count))
                .with("first_ages", column(total -> millisSince(total.firstNanos())))
                .with("last_ages", column(total -> millisSince(total.lastNanos())));
    }

    private long[] column(ToLongFunction<Total> value) {
        return totals.values().stream().mapToLong(value).toArray();
    }

    private long millisSince(long nanos) {
        return Duration.ofNanos(ticker.nanos() - nanos).toMillis();
    }
}
