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
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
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

    private static final String CHECK_FAILED = "this standby may be unable to take over: ";
    private static final String CHECK_PASSED = "this standby has passed its store check again";

    private final Executor threads;
    private final LeaseStoreType leaseStore;
    private final FailureMessage postgres;
    private final FailureMessage redis;
    private final Map<Store, OutageLog> outageLogs = new EnumMap<>(Store.class);

    /** The failures of {@link #check}, which are tracked separately so that they do not affect {@link #status}. */
    private final Map<Store, OutageLog> checkLogs = new EnumMap<>(Store.class);

    /**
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
        this.postgres = postgres;
        this.redis = redis;
        // Checks also fail during an outage. They must fail for longer to be logged, so that the outage comes first.
        var minCheckOutage = minOutage.multipliedBy(3);
        for (var store : Store.values()) {
            outageLogs.put(store, newLog(store, store.failureMessage, store.recoveryMessage, minOutage, clock));
            checkLogs.put(store, newLog(store, CHECK_FAILED, CHECK_PASSED, minCheckOutage, clock));
        }
    }

    private OutageLog newLog(Store store, String failed, String recovered, Duration minOutage, InstantSource clock) {
        var message = messageFor(store);
        return new OutageLog(
                LOG,
                message::kind,
                e -> LogMessage.of(failed).append(message.explain(e).toLogMessage()),
                recovered,
                minOutage,
                clock);
    }

    private FailureMessage messageFor(Store store) {
        return store == Store.REDIS ? redis : postgres;
    }

    @Override
    public <T> void submit(CallKind kind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
        Consumer<Throwable> onFailure =
                cause -> outageLog(kind.store(leaseStore)).recordFailure(kind.name(), cause);
        start(timeout, call, () -> recordSuccess(kind), onFailure, callback);
    }

    @Override
    public void check(CallKind kind, Duration timeout, Runnable call, Consumer<Optional<String>> callback) {
        var store = kind.store(leaseStore);
        var log = Objects.requireNonNull(checkLogs.get(store));
        var code = new AtomicReference<>("timeout"); // A very short timeout or an interrupt skips onFailure.
        Consumer<Throwable> onFailure = cause -> {
            code.set(messageFor(store).kind(cause).code());
            if (!isUnreachable(store)) {
                log.recordFailure(cause);
            }
        };
        start(
                timeout,
                Executors.callable(call, /* result= */ true),
                log::recordSuccess,
                onFailure,
                response -> callback.accept(response.isPresent() ? Optional.empty() : Optional.of(code.get())));
    }

    /** For {@link Store#READ_BACK}, an outage of PostgreSQL counts, because it also explains a failed read-back. */
    private boolean isUnreachable(Store store) {
        return status(store == Store.REDIS ? Store.REDIS : Store.POSTGRES)
                .filter(status -> !status.reachable())
                .isPresent();
    }

    private <T> void start(
            Duration timeout,
            Callable<T> call,
            Runnable onSuccess,
            Consumer<Throwable> onFailure,
            Consumer<Optional<T>> callback) {
        try {
            threads.execute(() -> {
                Optional<T> response = Optional.empty();
                try {
                    response = callWithTimeout(timeout, call, onSuccess, onFailure);
                } finally { // Invoke the callback even after an Error. Otherwise, the caller would wait forever.
                    callback.accept(response);
                }
            });
        } catch (RuntimeException | Error e) { // No thread was started, so the callback must be invoked here.
            onFailure.accept(e);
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

    private <T> Optional<T> callWithTimeout(
            Duration timeout, Callable<T> call, Runnable onSuccess, Consumer<Throwable> onFailure) {
        var pending = new FutureTask<>(call);
        try {
            threads.execute(pending);
            var response = pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            onSuccess.run();
            return Optional.of(response);
        } catch (TimeoutException e) {
            pending.cancel(true);
            if (timeout.compareTo(MIN_REPORTED_TIMEOUT) >= 0) {
                onFailure.accept(new TimeoutException("no response within " + DurationText.of(timeout)));
            }
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException | Error e) {
            onFailure.accept(e.getCause() == null ? e : e.getCause());
        }
        return Optional.empty();
    }
}
