package io.incumbent.webhook.intake.schedule;

import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@link ScheduledSignals} on its own thread. The Quarkus scheduler is not used, because the next run time comes
 * from the database's clock and must be met more precisely than the scheduler's resolution of one second.
 */
@Singleton
public final class ScheduledSignalsLoop {

    /** An upper bound for one iteration, including the wait for a connection. */
    private static final Duration MAX_ITERATION_TIME = Duration.ofMinutes(10);

    private final ScheduledSignals signals;
    private final Loop loop;
    private final CountDownLatch stopped = new CountDownLatch(1);

    ScheduledSignalsLoop(ScheduledSignals signals, Loops loops) {
        this.signals = signals;
        this.loop = loops.create("maintenance-ScheduledSignals", Work.CALLS_STORES);
    }

    public void start() {
        Thread.ofVirtual().name("scheduled-signals").start(() -> loop.run(this::awaitNextRun, signals::run));
    }

    /** Returns immediately, without waiting for a transaction in progress. */
    public void stop() {
        stopped.countDown();
    }

    /** Waits until the next run is due. Returns false if the loop was stopped in the meantime. */
    private boolean awaitNextRun() throws InterruptedException {
        var interval = signals.timeUntilNextRun();
        loop.expectProgressWithin(interval.plus(MAX_ITERATION_TIME));
        return !stopped.await(interval.toNanos(), TimeUnit.NANOSECONDS);
    }
}
