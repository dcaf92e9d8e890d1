package io.incumbent.webhook.intake.resend;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.resend.RequestTable.RequestKey;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Records that requests have received a success response, so that {@link ResendFilter} expects no resend for them. This
 * takes a second write, because the response is not known when the signal is committed. Recording failures instead
 * would not work: an instance that has crashed or lost PostgreSQL cannot record anything.
 */
@Singleton
public class Confirmations {
    private static final Log LOG = Log.of(Confirmations.class);

    /** Shorter than {@code OutageBuffer}'s, so that after an outage confirmations usually precede buffered signals. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    private static final int MAX_BATCH_SIZE = 1000;

    private final ConnectionPool connections;
    private final RequestTable requests;
    private final Ticker ticker;
    private final BatchQueue<RequestKey> queue;
    private final Set<RequestKey> pending = new HashSet<>();
    private volatile boolean stopped;

    public Confirmations(ConnectionPool connections, RequestTable requests, Ticker ticker, Loops loops) {
        this.connections = connections;
        this.requests = requests;
        this.ticker = ticker;
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("intake-confirm-", 0).factory());
        this.queue = new BatchQueue<>("intake-confirm", 1, MAX_BATCH_SIZE, _ -> 0, this::write, threads, loops);
    }

    /** Confirms a request without blocking. The write is repeated until it succeeds. */
    public synchronized void add(RequestKey key) {
        if (pending.add(key)) {
            queue.add(key);
        }
    }

    /** Returns the confirmations that may not be stored yet. To miss none, call this before reading the table. */
    public synchronized Set<RequestKey> pending() {
        return Set.copyOf(pending);
    }

    /** Waits until all confirmations are stored or the deadline has passed, and then stops retrying. */
    public synchronized void stop(Deadline deadline) throws InterruptedException {
        while (!pending.isEmpty() && !deadline.hasPassed(ticker.nanos())) {
            TimeUnit.NANOSECONDS.timedWait(
                    this, deadline.remaining(ticker.nanos()).toNanos());
        }
        stopped = true;
    }

    private void write(List<RequestKey> batch) {
        var toRetry = batch;
        try {
            toRetry = connections.withConnection(connection -> requests.confirm(connection, batch));
        } catch (SQLException | RuntimeException e) {
            // The election and the signal writer already report database problems.
            LOG.debug("failed to confirm webhook responses; retrying", e);
        }
        synchronized (this) {
            batch.forEach(pending::remove);
            pending.addAll(toRetry);
            notifyAll();
        }
        if (!toRetry.isEmpty() && !stopped) {
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            toRetry.forEach(queue::add);
        }
    }
}
