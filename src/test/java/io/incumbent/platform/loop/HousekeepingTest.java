package io.incumbent.platform.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.scheduler.Scheduler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HousekeepingTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Loops loops = new Loops(System::nanoTime, meters);
    private final List<String> schedulerCalls = new ArrayList<>();
    private final Housekeeping housekeeping = new Housekeeping(recordingScheduler(), List.of(), loops);

    @Test
    void jobsKeepRunningAfterFailure() {

        var failingRuns = new AtomicInteger();
        var otherRuns = new AtomicInteger();
        var failing = new SimpleJob("failing", () -> {
            failingRuns.incrementAndGet();
            throw new IllegalStateException("expected by the test");
        });
        var other = new SimpleJob("other", otherRuns::incrementAndGet);
        var failingLoop = housekeeping.createLoop(failing);
        var otherLoop = housekeeping.createLoop(other);

        for (int i = 0; i < 3; i++) {
            housekeeping.execute(failing, failingLoop).toCompletableFuture().join();
            housekeeping.execute(other, otherLoop).toCompletableFuture().join();
        }

        assertThat(failingRuns).hasValue(3);
        assertThat(otherRuns).hasValue(3);
        assertThat(meters.counter("incumbent.loop.failures", "loop", "maintenance-failing")
                        .count())
                .isEqualTo(3);
    }

    @Test
    void runningJobIsNotifiedOfShutdown() throws Exception {
        var job = new WaitingJob();
        var _ = housekeeping.execute(job, housekeeping.createLoop(job));
        assertThat(job.started.await(30, TimeUnit.SECONDS)).isTrue();

        housekeeping.stop();

        assertThat(job.stopped.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void schedulerRunsOnlyBetweenStartAndStop() {
        assertThat(schedulerCalls).isEmpty();

        housekeeping.start();
        housekeeping.stop();
        housekeeping.start();

        assertThat(schedulerCalls).containsExactly("resume", "isStarted", "pause");
    }

    @Test
    void clampsIntervalDerivedFromRetention() {
        assertThat(Housekeeping.interval(Duration.ofSeconds(1))).isEqualTo(Duration.ofSeconds(1));
        assertThat(Housekeeping.interval(Duration.ofSeconds(10))).isEqualTo(Duration.ofSeconds(1));
        assertThat(Housekeeping.interval(Duration.ofMinutes(10))).isEqualTo(Duration.ofMinutes(1));
        assertThat(Housekeeping.interval(Duration.ofMinutes(50))).isEqualTo(Duration.ofMinutes(5));
        assertThat(Housekeeping.interval(Duration.ofDays(365))).isEqualTo(Duration.ofMinutes(5));
    }

    private Scheduler recordingScheduler() {
        Class<?>[] interfaces = {Scheduler.class};
        return (Scheduler) Proxy.newProxyInstance(
                Scheduler.class.getClassLoader(), interfaces, (_, method, _) -> schedulerCalls.add(method.getName()));
    }

    private record SimpleJob(String name, Runnable work) implements RetentionJob {

        @Override
        public Duration shortestRetention() {
            return Duration.ofDays(1);
        }

        @Override
        public void run(StopCheck stopCheck) {
            work.run();
        }
    }

    /** A job that blocks until shutdown is requested. */
    private static final class WaitingJob implements RetentionJob {

        private final CountDownLatch started = new CountDownLatch(1);
        private final CountDownLatch stopped = new CountDownLatch(1);

        @Override
        public String name() {
            return "waiting";
        }

        @Override
        public Duration shortestRetention() {
            return Duration.ofDays(1);
        }

        @Override
        public void run(StopCheck stopCheck) throws InterruptedException {
            started.countDown();
            if (stopCheck.awaitStop(Duration.ofDays(1))) {
                stopped.countDown();
            }
        }
    }
}
