package io.incumbent.election.store;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.FailureMessage;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Runs each call on its own thread. A call that times out is interrupted, and its response is discarded. This class
 * also logs failures and tracks the latest status of each store.
 */
public final class TimeLimitedCalls implements StoreCalls {

    private static final Log LOG = Log.of(TimeLimitedCalls.class);

    /**
     * Timeouts shorter than this are not logged as store failures. A leader uses very short timeouts when its validity
     * period is about to end, and even a healthy store may not respond in time.
     */
    private static final Duration MIN_REPORTED_TIMEOUT = Duration.ofMillis(100);

    private final Executor threads;
    private final LeaseStoreType leaseStore;
    private final Map<Store, OutageLog> outageLogs = new EnumMap<>(Store.class);

    /**
     * Creates the executor for store calls.
     *
     * @param minOutage how long failures must persist to count as an outage, since the first calls of a process are
     *     slow on a busy machine
     */
    public TimeLimitedCalls(
            Executor threads,
            LeaseStoreType leaseStore,
            FailureMessage postgres,
            FailureMessage redis,
            Duration minOutage,
            InstantSource clock) {
        this.threads = threads;
        this.leaseStore = leaseStore;
        for (var store : Store.values()) {
            var message = store == Store.REDIS ? redis : postgres;
            outageLogs.put(
                    store,
                    new OutageLog(
                            LOG,
                            message::kind,
                            e -> LogMessage.of(store.failureMessage)
                                    .append(message.explain(e).toLogMessage()),
                            store.recoveryMessage,
                            minOutage,
                            clock));
        }
    }

    @Override
    public <T> void submit(CallKind kind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
        try {
            threads.execute(() -> {
                Optional<T> response = Optional.empty();
                try {
                    response = callWithTimeout(kind, timeout, call);
                } finally { // Invoke the callback even after an Error. Otherwise, the caller would wait forever.
                    callback.accept(response);
                }
            });
        } catch (RuntimeException | Error e) { // No thread was started, so the callback must be invoked here.
            recordFailure(kind, e);
            callback.accept(Optional.empty());
        }
    }

    @Override
    public Optional<OutageLog.Status> status(Store store) {
        return outageLog(store).status();
    }

    private OutageLog outageLog(Store store) {
        return Objects.requireNonNull(outageLogs.get(store));
    }

    private void recordSuccess(CallKind kind) {
        for (var other : CallKind.values()) {
            if (kind.implies(other)) {
                outageLog(other.store(leaseStore)).recordSuccess(other.name());
            }
        }
    }

    private void recordFailure(CallKind kind, Throwable cause) {
        outageLog(kind.store(leaseStore)).recordFailure(kind.name(), cause);
    }

    private <T> Optional<T> callWithTimeout(CallKind kind, Duration timeout, Callable<T> call) {
        var pending = new FutureTask<>(call);
        try {
            threads.execute(pending);
            var response = pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            recordSuccess(kind);
            return Optional.of(response);
        } catch (TimeoutException e) {
            pending.cancel(true);
            if (timeout.compareTo(MIN_REPORTED_TIMEOUT) >= 0) {
                recordFailure(kind, new TimeoutException("no response within " + DurationText.of(timeout)));
            }
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException | Error e) {
            recordFailure(kind, e.getCause() == null ? e : e.getCause());
        }
        return Optional.empty();
    }
}
