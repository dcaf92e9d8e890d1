package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.redis.client.RedisFailure;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OutageLogTest {

    private static final String CATEGORY = Log.category(OutageLogTest.class.getName());

    static {
        // Disable console output, because these tests log thousands of lines.
        java.util.logging.Logger.getLogger(CATEGORY).setUseParentHandlers(false);
    }

    private final Exception timeout = new TimeoutException("no answer within 800 ms");
    private final Exception wrongPassword = new IllegalStateException("WRONGPASS invalid username-password pair");
    private final Exception busyError = new IllegalStateException("BUSY Redis is busy running a script");

    private final LogCapture log = new LogCapture(CATEGORY);
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-01-02T03:04:05Z"));
    private final OutageLog outageLog = new OutageLog(
            Log.of(OutageLogTest.class),
            RedisFailure::of,
            e -> LogMessage.of("store fails: " + e.getMessage()),
            "store works again",
            Duration.ZERO,
            now::get);

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void logsStartAndEndOfOutageWithFailureCount() {
        assertThat(outageLog.recordFailure(new IllegalStateException("refused")))
                .isEqualTo(1);
        assertThat(outageLog.recordFailure(new IllegalStateException("reset"))).isEqualTo(2);
        assertThat(outageLog.recordFailure(new IllegalStateException("reset"))).isEqualTo(3);
        outageLog.recordSuccess();
        outageLog.recordSuccess();

        assertThat(log.lines()).containsExactly("WARN store fails: refused", "INFO store works again failures=3");
    }

    @Test
    void logsAndCountsEachOutageSeparately() {
        outageLog.recordFailure(new IllegalStateException("one"));
        outageLog.recordSuccess();
        advanceSeconds(61);
        outageLog.recordFailure(new IllegalStateException("two"));
        outageLog.recordSuccess();

        assertThat(log.lines())
                .containsExactly(
                        "WARN store fails: one",
                        "INFO store works again failures=1",
                        "WARN store fails: two",
                        "INFO store works again failures=1");
    }

    @Test
    void logsFlappingStoreAtMostOncePerMinute() {
        for (int i = 0; i < 61; i++) {
            outageLog.recordFailure(timeout);
            outageLog.recordSuccess();
            advanceSeconds(1);
        }
        assertThat(outageLog.status().orElseThrow().reachable()).isTrue();
        assertThat(log.lines()).hasSize(2);

        outageLog.recordFailure(timeout);
        outageLog.recordSuccess();

        assertThat(log.lines())
                .containsExactly(
                        "WARN store fails: no answer within 800 ms",
                        "INFO store works again failures=1",
                        "WARN store fails: no answer within 800 ms",
                        "INFO store works again failures=61");
    }

    @Test
    void rateLimitsRecoveryMessages() {
        outageLog.recordFailure(timeout);
        outageLog.recordSuccess();
        outageLog.recordFailure(busyError);
        outageLog.recordSuccess();
        assertThat(log.lines()).hasSize(3);

        advanceSeconds(61);
        outageLog.recordSuccess();

        assertThat(log.lines()).hasSize(4).last().isEqualTo("INFO store works again failures=1");
    }

    @Test
    void logsEachNewCauseButSuppressesRepeatedTimeouts() {
        outageLog.recordFailure(timeout);
        outageLog.recordFailure(wrongPassword);
        outageLog.recordFailure(timeout);
        outageLog.recordFailure(wrongPassword);
        outageLog.recordFailure(busyError);
        advanceSeconds(600);
        outageLog.recordFailure(timeout);
        outageLog.recordFailure(wrongPassword);
        outageLog.recordSuccess();

        assertThat(log.lines())
                .containsExactly(
                        "WARN store fails: no answer within 800 ms",
                        "WARN store fails: WRONGPASS invalid username-password pair",
                        "WARN store fails: BUSY Redis is busy running a script",
                        "INFO store works again failures=7");
    }

    /** Simulates a store that has become read-only. */
    @Test
    void outageContinuesWhileOneOperationFails() {
        for (int i = 0; i < 20; i++) {
            outageLog.recordFailure("write", new IllegalStateException("read only"));
            outageLog.recordSuccess("read");
        }
        assertThat(outageLog.status().orElseThrow().reachable()).isFalse();

        outageLog.recordSuccess("write");

        assertThat(log.lines()).containsExactly("WARN store fails: read only", "INFO store works again failures=20");
        assertThat(outageLog.status().orElseThrow().reachable()).isTrue();
    }

    @Test
    void anySuccessEndsOutageOfUnreachableStore() {
        outageLog.recordFailure("write", new IllegalStateException(new ConnectException("refused")));
        outageLog.recordSuccess("read");

        assertThat(outageLog.status().orElseThrow().reachable()).isTrue();
        assertThat(log.lines()).last().isEqualTo("INFO store works again failures=1");
    }

    @Test
    void logsNothingWithoutFailures() {
        outageLog.recordSuccess();

        assertThat(log.lines()).isEmpty();
    }

    @Test
    void statusReportsCurrentStateAndItsStartTime() {
        assertThat(outageLog.status()).isEmpty();
        outageLog.recordSuccess();
        var healthyStatus = outageLog.status().orElseThrow();
        assertThat(healthyStatus.reachable()).isTrue();
        assertThat(healthyStatus.code()).isEmpty();

        advanceSeconds(1);
        outageLog.recordFailure(new IllegalStateException(new ConnectException("refused")));
        var unreachableStatus = outageLog.status().orElseThrow();
        outageLog.recordFailure(new IllegalStateException(new TimeoutException()));
        var timeoutStatus = outageLog.status().orElseThrow();

        assertThat(unreachableStatus.reachable()).isFalse();
        assertThat(unreachableStatus.code()).contains("unreachable");
        assertThat(timeoutStatus.code()).contains("timeout");
        assertThat(timeoutStatus.since()).isEqualTo(unreachableStatus.since()).isAfterOrEqualTo(healthyStatus.since());
        outageLog.recordFailure(new IllegalStateException("NOAUTH Authentication required."));
        outageLog.recordFailure(new IllegalStateException(new TimeoutException()));
        assertThat(outageLog.status().orElseThrow().code()).contains("password-missing");
        outageLog.recordFailure(new IllegalStateException("no kind"));
        assertThat(outageLog.status().orElseThrow().code()).contains("other");
        outageLog.recordSuccess();
        assertThat(outageLog.status().orElseThrow().reachable()).isTrue();
    }

    /** In any interleaving, each warning is followed by its recovery line, and each failure is counted once. */
    @Test
    void concurrentOutagesAreLoggedInOrder() throws InterruptedException {
        int threads = 8;
        int outagesPerThread = 500;
        var start = new CountDownLatch(1);
        try (var pool = Executors.newFixedThreadPool(threads)) {
            for (int i = 0; i < threads; i++) {
                pool.execute(() -> {
                    awaitUninterrupted(start);
                    for (int n = 0; n < outagesPerThread; n++) {
                        advanceSeconds(61);
                        outageLog.recordFailure(new IllegalStateException("x"));
                        outageLog.recordSuccess();
                    }
                });
            }
            start.countDown();
        }
        advanceSeconds(61);
        outageLog.recordFailure(new IllegalStateException("x"));
        advanceSeconds(61);
        outageLog.recordSuccess();

        int failures = 0;
        for (int i = 0; i < log.lines().size(); i += 2) {
            assertThat(log.lines().get(i)).isEqualTo("WARN store fails: x");
            assertThat(log.lines().get(i + 1)).startsWith("INFO store works again failures=");
            failures += Integer.parseInt(log.lines().get(i + 1).replaceAll(".*=", ""));
        }
        assertThat(failures).isEqualTo(threads * outagesPerThread + 1);
    }

    private void advanceSeconds(int seconds) {
        now.updateAndGet(instant -> instant.plusSeconds(seconds));
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
