package io.incumbent.platform.loop;

import io.quarkus.arc.All;
import io.quarkus.scheduler.Scheduled.ConcurrentExecution;
import io.quarkus.scheduler.Scheduler;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Starts and stops the Quarkus scheduler, which triggers all {@code @Scheduled} methods and each {@link RetentionJob}.
 * The scheduler is initially paused, so no job runs until {@link #start} is called.
 */
@Singleton
public final class Housekeeping {

    private static final int RUNS_PER_RETENTION_PERIOD = 10;

    /** The resolution of the scheduler. */
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private static final Duration MAX_INTERVAL = Duration.ofMinutes(5);

    /** An upper bound for one statement, including the wait for a connection. */
    private static final Duration MAX_STATEMENT_TIME = Duration.ofMinutes(10);

    private final Scheduler scheduler;
    private final List<RetentionJob> retentionJobs;
    private final Loops loops;
    private final CountDownLatch stopped = new CountDownLatch(1);

    Housekeeping(Scheduler scheduler, @All List<RetentionJob> retentionJobs, Loops loops) {
        this.scheduler = scheduler;
        this.retentionJobs = retentionJobs;
        this.loops = loops;
    }

    /** Starts triggering jobs, unless {@link #stop} has already been called. */
    public synchronized void start() {
        if (stopped.getCount() > 0) {
            retentionJobs.forEach(this::schedule);
            scheduler.resume();
        }
    }

    /** Stops triggering jobs. Returns immediately, without waiting for a transaction in progress. */
    public synchronized void stop() {
        stopped.countDown();
        if (scheduler.isStarted()) {
            scheduler.pause();
        }
    }

    /** Returns how often to run a cleanup job with the given retention period. */
    static Duration interval(Duration retention) {
        long millis = retention.dividedBy(RUNS_PER_RETENTION_PERIOD).toMillis();
        return Duration.ofMillis(Math.clamp(millis, MIN_INTERVAL.toMillis(), MAX_INTERVAL.toMillis()));
    }

    private void schedule(RetentionJob job) {
        var loop = createLoop(job);
        var interval = interval(job.shortestRetention()).toString();
        scheduler
                .newJob(job.name())
                .setInterval(interval)
                .setDelayed(interval)
                .setConcurrentExecution(ConcurrentExecution.SKIP)
                .setAsyncTask(_ -> Uni.createFrom().completionStage(execute(job, loop)))
                .schedule();
    }

    Loop createLoop(RetentionJob job) {
        return loops.create("maintenance-" + job.name(), Loop.Work.CALLS_STORES);
    }

    /**
     * Runs a job as one iteration of its loop, which reports failures and hangs. The returned stage completes normally
     * even if the job fails, and the job must not be run again until then.
     *
     * <p>Each run gets its own virtual thread. Quarkus waits for its managed threads at shutdown, so a job that ran on
     * one of them would delay the exit while the database is unresponsive.
     */
    CompletionStage<Void> execute(RetentionJob job, Loop loop) {
        return CompletableFuture.runAsync(
                () -> run(job, loop), Thread.ofVirtual().name("maintenance")::start);
    }

    private void run(RetentionJob job, Loop loop) {
        StopCheck stopCheck = pause -> {
            // Extend the deadline before each pause, so that a long-running job is not reported as hung.
            loop.expectProgressWithin(pause.plus(MAX_STATEMENT_TIME));
            return stopped.await(pause.toNanos(), TimeUnit.NANOSECONDS);
        };
        loop.expectProgressWithin(MAX_STATEMENT_TIME);
        loop.runOnce(() -> job.run(stopCheck));
    }
}
