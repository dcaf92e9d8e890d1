package io.incumbent.election.postgres;

import io.incumbent.platform.database.waits.ReplicationWaits;
import io.smallrye.faulttolerance.api.Guard;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * Builds the timeout and retry policy for idempotent PostgreSQL calls other than term claims and renewals. Retries are
 * immediate.
 */
final class StoreRetryPolicy {

    private StoreRetryPolicy() {}

    /**
     * Creates the policy. It allows one retry per pooled connection, because a server restart breaks every connection
     * and each attempt may evict only one.
     *
     * @param timeout the timeout of each attempt, and also the time after which no new attempt starts
     */
    static Guard of(Duration timeout, int poolSize, Runnable beforeRetry) {
        preloadClasses();
        var withTimeout = Guard.create()
                .withDescription("call to PostgreSQL")
                .withTimeout()
                .duration(timeout.toMillis(), ChronoUnit.MILLIS);
        var withRetry = withTimeout.done().withRetry().maxRetries(poolSize).jitter(0, ChronoUnit.MILLIS);
        withRetry.maxDuration(timeout.toMillis(), ChronoUnit.MILLIS).beforeRetry(beforeRetry);
        withRetry.abortOn(ReplicationWaits.StalledException.class);
        return withRetry.done().build();
    }

    /**
     * Loads the fault tolerance classes up front. Virtual threads that load them concurrently can deadlock, and on a
     * busy machine, loading takes longer than the call timeout.
     */
    private static void preloadClasses() {
        var builder = Guard.create().withTimeout().duration(1, ChronoUnit.HOURS).done();
        var _ = builder.withRetry().done().withCircuitBreaker().done().build().get(() -> true, Boolean.class);
    }
}
