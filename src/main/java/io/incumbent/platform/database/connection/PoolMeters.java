package io.incumbent.platform.database.connection;

import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Records how long callers wait for a connection of the traffic pool, and logs when the pool is exhausted. */
final class PoolMeters {

    private final Semaphore permits;
    private final int size;
    private final Timer waitTimer;
    private final Counter exhaustions;
    private final OutageLog outages;

    PoolMeters(MeterRegistry registry, Semaphore permits, int size) {
        this.permits = permits;
        this.size = size;
        this.outages = new OutageLog(
                Log.of(PoolMeters.class),
                _ -> PostgresFailure.NO_CONNECTION_IN_TIME,
                cause -> LogMessage.of(
                                cause.getMessage() + ". Increase the pool size if PostgreSQL has spare connections, or"
                                        + " check pg_stat_activity for the sessions that are holding them.")
                        .with("key", "incumbent.pool.max-size")
                        .with("value", size),
                "the pool has free connections again");
        waitTimer = registry.timer("incumbent.pool.wait");
        exhaustions = registry.counter("incumbent.pool.exhausted");
        registry.gauge("incumbent.pool.waiting", permits, Semaphore::getQueueLength);
        registry.gauge("incumbent.pool.in.use", permits, semaphore -> size - semaphore.availablePermits());
    }

    /** Returns when the pool became exhausted, or empty if it is not exhausted. */
    Optional<Instant> exhaustedSince() {
        return outages.status().filter(status -> !status.reachable()).map(OutageLog.Status::since);
    }

    /** Records that a connection was available immediately, which means that the pool is no longer exhausted. */
    void recordImmediateAcquisition() {
        waitTimer.record(Duration.ZERO);
        outages.recordSuccess();
    }

    void recordWait(Duration waited) {
        waitTimer.record(waited);
    }

    PoolExhaustedException recordTimeout(Duration waited) {
        waitTimer.record(waited);
        exhaustions.increment();
        var exception = new PoolExhaustedException(size, waited, permits.getQueueLength());
        outages.recordFailure(exception);
        return exception;
    }
}
