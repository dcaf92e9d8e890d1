package io.incumbent.platform.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the ticker against the real system clock. */
@EnabledOnOs(OS.LINUX)
class BootTimeTickerTest {

    private static final int THREAD_COUNT = 8;
    private static final int READINGS_PER_THREAD = 50_000;

    private static Ticker ticker;

    @BeforeAll
    static void createTicker() {
        ticker = SystemTicker.create(warning -> {
            throw new AssertionError(warning);
        });
    }

    @Test
    void isDefaultTickerOnLinux() {
        assertThat(ticker).isInstanceOf(BootTimeTicker.class);
    }

    /** {@code /proc/uptime} also uses {@code CLOCK_BOOTTIME}, which keeps counting while the system is suspended. */
    @Test
    void matchesKernelUptime() throws IOException {
        double before = ticker.nanos() / 1e9;
        var uptime =
                Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0]);

        assertThat(uptime).isBetween(before - 0.02, ticker.nanos() / 1e9); // The file rounds down to 10 ms.
    }

    @Test
    void advancesAtLeastAsFastAsNanoTime() {
        long tickerStart = ticker.nanos();
        long nanoTimeStart = System.nanoTime();
        long nanoTimeElapsed;
        do {
            nanoTimeElapsed = System.nanoTime() - nanoTimeStart;
        } while (nanoTimeElapsed < Duration.ofMillis(20).toNanos());

        // NTP adjusts both clocks at the same rate. Allow one microsecond for rounding errors.
        assertThat(ticker.nanos() - tickerStart).isGreaterThanOrEqualTo(nanoTimeElapsed - 1_000);
    }

    @Test
    void isMonotonicAcrossPlatformThreads() throws Exception {
        try (var threads = Executors.newFixedThreadPool(THREAD_COUNT)) {
            assertMonotonic(threads::submit);
        }
    }

    @Test
    void isMonotonicAcrossVirtualThreads() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertMonotonic(threads::submit);
        }
    }

    private interface TaskSubmitter {
        Future<Long> submit(Callable<Long> task);
    }

    /** Asserts that the ticker never moves backward, even when readings from different threads are compared. */
    private static void assertMonotonic(TaskSubmitter submitter) throws Exception {
        var latest = new AtomicLong(ticker.nanos());
        long first = latest.get();
        var futures = new ArrayList<Future<Long>>();
        for (int thread = 0; thread < THREAD_COUNT; thread++) {
            futures.add(submitter.submit(() -> countBackwardSteps(latest)));
        }
        for (var steps : futures) {
            assertThat(steps.get()).isZero();
        }
        assertThat(latest.get()).isGreaterThan(first);
    }

    private static long countBackwardSteps(AtomicLong latest) {
        long steps = 0;
        for (int reading = 0; reading < READINGS_PER_THREAD; reading++) {
            long latestSeen = latest.get();
            long now = ticker.nanos();
            if (now < latestSeen) {
                steps++;
            }
            latest.accumulateAndGet(now, Math::max);
        }
        return steps;
    }
}
