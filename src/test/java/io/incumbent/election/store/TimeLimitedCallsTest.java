package io.incumbent.election.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.redis.client.RedisErrorMessage;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.FailureKind;
import io.incumbent.platform.logging.FailureMessage;
import io.incumbent.platform.logging.LogCapture;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests the store status that an instance reports as calls fail and recover. */
class TimeLimitedCallsTest {

    private static final Duration OUTAGE_THRESHOLD = Duration.ofSeconds(2);

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private boolean threadCreationFails;
    private final TimeLimitedCalls calls = new TimeLimitedCalls(
            this::startThread,
            LeaseStoreType.REDIS,
            DatabaseErrorMessages.of(TestConfig.of(DatabaseConfig.class, Map.of())),
            new RedisErrorMessage(TestConfig.of(RedisConfig.class, Map.of())),
            OUTAGE_THRESHOLD,
            now::get);

    @Test
    void attributesLeaseFailuresToPostgresqlWithoutRedis() {
        var postgresOnly = new TimeLimitedCalls(
                Runnable::run,
                LeaseStoreType.POSTGRESQL,
                DatabaseErrorMessages.of(TestConfig.of(DatabaseConfig.class, Map.of())),
                new RedisErrorMessage(TestConfig.of(RedisConfig.class, Map.of())),
                Duration.ZERO,
                InstantSource.system());

        for (int i = 0; i < 3; i++) {
            postgresOnly.submit(
                    CallKind.LEASE_GRANT,
                    Duration.ofMinutes(1),
                    () -> {
                        throw new IllegalStateException("failed");
                    },
                    _ -> {});
        }

        assertThat(postgresOnly.status(Store.REDIS)).isEmpty();
        assertThat(postgresOnly.status(Store.POSTGRES).orElseThrow().reachable())
                .isFalse();
    }

    /**
     * After recovering, a leader only renews its term and no longer reads it. A successful write must therefore clear
     * an earlier read failure.
     */
    @Test
    void successfulWriteClearsReadFailure() {
        simulateOutage(CallKind.TERM_READ);
        assertThat(calls.status(Store.POSTGRES).orElseThrow().reachable()).isFalse();

        callSuccessfully(CallKind.TERM);

        assertThat(calls.status(Store.POSTGRES).orElseThrow().reachable()).isTrue();
    }

    /** Reads can succeed while writes hang, for example when the synchronous standby is down. */
    @Test
    void successfulReadDoesNotClearWriteFailure() {
        simulateOutage(CallKind.TERM);
        callSuccessfully(CallKind.TERM_READ);

        assertThat(calls.status(Store.POSTGRES).orElseThrow().reachable()).isFalse();
    }

    /** Building the error message can throw, for example if a class fails to load. The callback must still run. */
    @Test
    void completesCallbackEvenIfErrorHandlingThrows() {
        var brokenCalls = new TimeLimitedCalls(
                this::startThread,
                LeaseStoreType.REDIS,
                new ThrowingFailureMessage(),
                new ThrowingFailureMessage(),
                OUTAGE_THRESHOLD,
                now::get);
        var result = new CompletableFuture<Optional<String>>();

        brokenCalls.submit(
                CallKind.TERM,
                Duration.ofMinutes(1),
                () -> {
                    throw new OutOfMemoryError("once");
                },
                result::complete);

        assertThat(result.orTimeout(30, TimeUnit.SECONDS).join()).isEmpty();
    }

    private static final class ThrowingFailureMessage implements FailureMessage {

        @Override
        public FailureKind kind(Throwable error) {
            throw new NoClassDefFoundError("x");
        }

        @Override
        public Diagnosis explain(Throwable error) {
            throw new NoClassDefFoundError("x");
        }
    }

    /**
     * Releasing a lease or term that is not held succeeds even on a read-only store. A successful release therefore
     * does not prove that the store has recovered.
     */
    @Test
    void successfulReleaseDoesNotClearGrantFailure() {
        for (var store : List.of(Store.POSTGRES, Store.REDIS)) {
            boolean isPostgres = store == Store.POSTGRES;
            simulateOutage(isPostgres ? CallKind.TERM_GRANT : CallKind.LEASE_GRANT);
            callSuccessfully(isPostgres ? CallKind.TERM : CallKind.LEASE);

            assertThat(calls.status(store).orElseThrow().reachable()).isFalse();
        }
    }

    /** The first call after startup often times out on a busy machine, so one timeout must not count as an outage. */
    @Test
    void singleTimeoutIsNotReportedAsOutage() {
        try (var log = new LogCapture(TimeLimitedCalls.class)) {
            callAndFail(CallKind.LEASE_GRANT);
            assertThat(calls.status(Store.REDIS)).isEmpty();
            callSuccessfully(CallKind.LEASE_GRANT);
            now.set(Instant.EPOCH.plusSeconds(60));
            callAndFail(CallKind.LEASE_GRANT);

            assertThat(calls.status(Store.REDIS).orElseThrow().reachable()).isTrue();
            assertThat(log.lines()).isEmpty();
        }
    }

    @Test
    void completesCallbackWhenThreadCreationFails() {
        threadCreationFails = true;
        assertThat(submit(CallKind.TERM, () -> "yes")).isEmpty();
        threadCreationFails = false;
        callSuccessfully(CallKind.TERM);
    }

    private void startThread(Runnable task) {
        if (threadCreationFails) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        Thread.startVirtualThread(task);
    }

    private void simulateOutage(CallKind callKind) {
        callAndFail(callKind);
        now.updateAndGet(time -> time.plus(OUTAGE_THRESHOLD));
        callAndFail(callKind);
    }

    private void callSuccessfully(CallKind callKind) {
        assertThat(submit(callKind, () -> "yes")).contains("yes");
    }

    private void callAndFail(CallKind callKind) {
        assertThat(submit(callKind, () -> {
                    throw new TimeoutException("no answer");
                }))
                .isEmpty();
    }

    private Optional<String> submit(CallKind callKind, Callable<String> call) {
        var result = new CompletableFuture<Optional<String>>();
        calls.submit(callKind, Duration.ofMinutes(1), call, result::complete);
        return result.join();
    }
}
