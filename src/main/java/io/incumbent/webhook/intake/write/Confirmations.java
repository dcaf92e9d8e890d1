package io.incumbent.webhook.intake.write;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.FenceTimeout;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.resend.OpenRequests;
import io.incumbent.webhook.intake.resend.RequestKey;
import io.incumbent.webhook.intake.resend.RequestTable;
import io.incumbent.webhook.signal.LocalWakeup;
import io.incumbent.webhook.transfer.SmallerParts;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Records that requests have received a success response, so that no resend is expected for them. This takes a second
 * write, because the response is not known when the signal is committed. Recording failures instead would not work: an
 * instance that has crashed or lost PostgreSQL cannot record anything.
 */
@Singleton
public class Confirmations {
    private static final Log LOG = Log.of(Confirmations.class);

    /** Shorter than {@code OutageBuffer}'s, so that after an outage confirmations usually precede buffered signals. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    /** The pause between two writes under load, because one large write costs less than several small ones. */
    static final Duration BATCH_INTERVAL = Duration.ofMillis(10);

    private static final int MAX_BATCH_SIZE = 1000;

    private final ConnectionPool connections;
    private final RequestTable requests;
    private final OpenRequests openRequests;
    private final BatchTransaction transaction;
    private final LocalWakeup wakeup;
    private final FenceTimeout fenceTimeout;
    private final Ticker ticker;
    private final BatchQueue<OpenRequests.Request> queue;
    private int pending;
    private volatile boolean stopped;

    Confirmations(
            ConnectionPool connections,
            RequestTable requests,
            OpenRequests openRequests,
            BatchTransaction transaction,
            LocalWakeup wakeup,
            FenceTimeout fenceTimeout,
            Ticker ticker,
            Loops loops) {
        this.connections = connections;
        this.requests = requests;
        this.openRequests = openRequests;
        this.transaction = transaction;
        this.wakeup = wakeup;
        this.fenceTimeout = fenceTimeout;
        this.ticker = ticker;
        var threads = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("intake-confirm-", 0).factory());
        this.queue = new BatchQueue<>("intake-confirm", 1, MAX_BATCH_SIZE, _ -> 0, this::write, threads, loops);
    }

    /**
     * Follows a request from its arrival, and confirms it if it succeeds. The write is repeated until it takes effect.
     *
     * @param canSucceed returns whether the sender is still waiting, and has not been sent an error
     * @param successSent completes with whether the sender has been sent a success response
     */
    public void track(RequestKey key, BooleanSupplier canSucceed, CompletableFuture<Boolean> successSent) {
        var request = openRequests.add(key, canSucceed);
        var _ = successSent.thenAccept(sent -> {
            if (sent) {
                request.markSucceeded();
                add(request);
            } else {
                openRequests.remove(request);
            }
        });
    }

    private synchronized void add(OpenRequests.Request request) {
        pending++;
        queue.add(request);
    }

    /** Returns the number of confirmations that are not stored yet. */
    public synchronized int pending() {
        return pending;
    }

    /** Waits until all confirmations are stored or the deadline has passed, and then stops retrying. */
    public synchronized void stop(Deadline deadline) throws InterruptedException {
        while (pending > 0 && !deadline.hasPassed(ticker.nanos())) {
            TimeUnit.NANOSECONDS.timedWait(
                    this, deadline.remaining(ticker.nanos()).toNanos());
        }
        stopped = true;
    }

    private void write(List<OpenRequests.Request> batch) {
        var failed = store(batch.stream().map(OpenRequests.Request::key).toList());
        var byFailure = batch.stream().collect(Collectors.partitioningBy(request -> failed.contains(request.key())));
        finish(requireNonNull(byFailure.get(false)));
        if (!failed.isEmpty() && !stopped) {
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            requireNonNull(byFailure.get(true)).forEach(queue::add);
        } else if (batch.size() > 1 && batch.size() < MAX_BATCH_SIZE) {
            LockSupport.parkNanos(BATCH_INTERVAL.toNanos());
        }
    }

    private synchronized void finish(List<OpenRequests.Request> confirmed) {
        confirmed.forEach(openRequests::remove);
        pending -= confirmed.size();
        notifyAll();
    }

    /** Returns the requests that may not have been confirmed. */
    private Set<RequestKey> store(List<RequestKey> keys) {
        var limits = new TransactionLimits(fenceTimeout.limit());
        var remaining = new HashSet<>(keys);
        try {
            var matched = new ArrayList<RequestKey>();
            SmallerParts.write(
                    keys,
                    ticker,
                    part -> matched.addAll(connections.withConnection(
                            connection -> requests.confirmUnlessMatched(connection, limits, part))));
            remaining.retainAll(new HashSet<>(matched));
            // One transaction for each body stays within the limits, even if all of them have to create signals.
            for (var identical : matched.stream()
                    .collect(Collectors.groupingBy(RequestKey::fingerprint))
                    .values()) {
                if (connections.withConnection(connection -> confirmMatched(connection, limits, identical))) {
                    wakeup.notifySignalsDue();
                }
                identical.forEach(remaining::remove);
            }
        } catch (SQLException | RuntimeException e) {
            // The election and the signal writer already report database problems.
            LOG.debug("failed to confirm webhook responses; retrying", e);
        }
        return remaining;
    }

    private boolean confirmMatched(Connection connection, TransactionLimits limits, List<RequestKey> identical)
            throws SQLException {
        limits.begin(connection);
        boolean createdSignals = transaction.confirm(connection, identical);
        connection.commit();
        return createdSignals;
    }
}
