package io.incumbent.election.store;

import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.apache.commons.lang3.function.FailableSupplier;

/**
 * Counts and times the election's calls to Redis and PostgreSQL, which the metrics call <em>syncs</em>. A call that the
 * store rejects counts as a success, because the store responded.
 */
@Singleton
public class SyncMeters {

    /** The measured calls. Of the reads, only READ_BACK counts. The lowercase name is the {@code operation} label. */
    public enum Operation {
        /** A bid for the lease in Redis, or a claim of a term in PostgreSQL. */
        CLAIM,
        /** A renewal. In Redis, this includes storing the term with the lease after a claim. */
        RENEWAL,
        RELEASE,
        /** A query for the holder of the term, on a new connection. */
        READ_BACK,
        /** An instance heartbeat. Its label is {@code sign_of_life}. */
        HEARTBEAT,
        /** A bid, renewal or release of a lease that is stored in PostgreSQL. */
        LEASE
    }

    /** The store that is called. The lowercase name is the value of the {@code store} label. */
    public enum Store {
        REDIS,
        POSTGRES
    }

    /** The number of most recent calls from which the failure ratio and the mean duration are computed. */
    private static final int RECENT_WINDOW_SIZE = 100;

    private final MeterRegistry registry;
    private final Ticker ticker;
    private final StoreMeters redis;
    private final StoreMeters postgres;
    private final Counter claimLockTimeouts;
    private volatile Optional<Instant> lastHeartbeatAt = Optional.empty();

    private record OperationMeters(Counter attempts, Counter successes, Counter failures, Timer time) {}

    /** @param failures 1 if the call failed and 0 otherwise, so that the mean is the failure ratio */
    private record CompletedCall(long nanos, int failures) {}

    public SyncMeters(MeterRegistry registry, Ticker ticker, LeaseStoreType leaseStore) {
        this.registry = registry;
        this.ticker = ticker;
        boolean usesRedis = leaseStore == LeaseStoreType.REDIS;
        redis = new StoreMeters(
                Store.REDIS, usesRedis ? EnumSet.of(Operation.CLAIM, Operation.RENEWAL, Operation.RELEASE) : Set.of());
        postgres = new StoreMeters(
                Store.POSTGRES,
                usesRedis ? EnumSet.complementOf(EnumSet.of(Operation.LEASE)) : EnumSet.allOf(Operation.class));
        claimLockTimeouts = registry.counter("incumbent.fence.claim.waits");
    }

    public <T, E extends Exception> T measure(Store store, Operation operation, FailableSupplier<T, E> call) throws E {
        var storeMeters = store == Store.REDIS ? redis : postgres;
        var meters = Objects.requireNonNull(storeMeters.byOperation.get(operation));
        meters.attempts.increment();
        long startNanos = ticker.nanos();
        boolean responded = false;
        try {
            T result = call.get();
            responded = true;
            storeMeters.lastSuccessMillis = System.currentTimeMillis();
            if (store == Store.POSTGRES && (operation == Operation.RENEWAL || operation == Operation.HEARTBEAT)) {
                lastHeartbeatAt = Optional.of(Instant.now());
            }
            return result;
        } finally {
            long nanos = ticker.nanos() - startNanos;
            (responded ? meters.successes : meters.failures).increment();
            meters.time.record(nanos, TimeUnit.NANOSECONDS);
            storeMeters.add(new CompletedCall(nanos, responded ? 0 : 1));
        }
    }

    /** Returns the local time at which PostgreSQL last responded to a renewal or an instance heartbeat, if ever. */
    public Optional<Instant> lastHeartbeatAt() {
        return lastHeartbeatAt;
    }

    /**
     * Passes the statistics for one store to the consumer. Each name is the suffix of a JSON field in
     * {@code /coordinator/metrics}.
     */
    public void reportTotals(Store store, BiConsumer<String, Object> consumer) {
        var meters = store == Store.REDIS ? redis : postgres;
        var operations = meters.byOperation.values();
        long successes = operations.stream()
                .mapToLong(operation -> (long) operation.successes.count())
                .sum();
        long failures = operations.stream()
                .mapToLong(operation -> (long) operation.failures.count())
                .sum();
        consumer.accept("Success", successes);
        consumer.accept("Failure", failures);
        consumer.accept("FailureRate", (double) failures / Math.max(1, successes + failures));
        // The means are NaN before the first call, and are then reported as absent.
        consumer.accept(
                "RecentFailureRate",
                Optional.of(meters.mean(CompletedCall::failures)).filter(Double::isFinite));
        consumer.accept(
                "AvgLatencyMs",
                Optional.of(meters.mean(CompletedCall::nanos) / 1e6).filter(Double::isFinite));
    }

    public void recordClaimLockTimeout() {
        claimLockTimeouts.increment();
    }

    private final class StoreMeters {

        private final Map<Operation, OperationMeters> byOperation = new EnumMap<>(Operation.class);
        private final Deque<CompletedCall> recent = new ArrayDeque<>();
        private volatile double lastSuccessMillis = Double.NaN;

        /** Registers the meters of a store. A store without operations is not in use and has no meters. */
        StoreMeters(Store store, Set<Operation> operations) {
            if (operations.isEmpty()) {
                return;
            }
            var tags = Tags.of("store", label(store));
            for (var operation : operations) {
                byOperation.put(operation, registerMeters(tags.and("operation", label(operation))));
            }
            registry.gauge(
                    "incumbent.sync.recent.failure.ratio", tags, this, meters -> meters.mean(CompletedCall::failures));
            registry.gauge("incumbent.sync.recent.mean", tags, this, meters -> meters.mean(CompletedCall::nanos) / 1e9);
            registry.gauge(
                    "incumbent.sync.last.success.timestamp", tags, this, meters -> meters.lastSuccessMillis / 1e3);
        }

        synchronized void add(CompletedCall call) {
            if (recent.size() == RECENT_WINDOW_SIZE) {
                recent.removeFirst();
            }
            recent.addLast(call);
        }

        /** Returns the mean over the recent calls, or NaN before the first call. */
        synchronized double mean(ToLongFunction<CompletedCall> value) {
            return recent.stream().mapToLong(value).average().orElse(Double.NaN);
        }
    }

    private OperationMeters registerMeters(Tags tags) {
        return new OperationMeters(
                registry.counter("incumbent.sync.attempts", tags),
                registry.counter("incumbent.syncs", tags.and("outcome", "success")),
                registry.counter("incumbent.syncs", tags.and("outcome", "failure")),
                registry.timer("incumbent.sync", tags));
    }

    private static String label(Enum<?> value) {
        return value == Operation.HEARTBEAT ? "sign_of_life" : value.name().toLowerCase(Locale.ROOT);
    }
}
