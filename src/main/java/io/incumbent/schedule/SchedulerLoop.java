package io.incumbent.schedule;

import io.incumbent.platform.loop.Loop;
import java.time.Duration;

/**
 * Runs a {@link Scheduler} on its own thread. The Quarkus scheduler is not used, because the next run time comes from
 * the database's clock and must be met more precisely than the scheduler's resolution of one second.
 */
public final class SchedulerLoop {

    /** An upper bound for one step, including the wait for a connection. */
    private static final Duration MAX_STEP_TIME = Duration.ofMinutes(10);

    private final Scheduler scheduler;
    private final Loop loop;
    private volatile boolean stopped;

    public SchedulerLoop(Scheduler scheduler, Loop loop) {
        this.scheduler = scheduler;
        this.loop = loop;
    }

    /** Uses a platform thread, because starting a process blocks its thread. */
    public void start() {
        Thread.ofPlatform().name("scheduler").daemon().start(() -> loop.run(() -> !stopped, this::iterate));
    }

    private void iterate() throws InterruptedException {
        loop.expectProgressWithin(MAX_STEP_TIME);
        loop.await(scheduler.step());
    }

    /** Returns immediately, without waiting for a transaction in progress. */
    public void stop() {
        stopped = true;
        loop.wake();
    }
}
