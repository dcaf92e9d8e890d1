package io.incumbent.run.cron;

import io.incumbent.election.Leadership;
import io.incumbent.election.StopLimit;
import io.incumbent.election.TermWork;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.crontab.CronJob;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;

/** What a change of leader does with the jobs. A planned change waits for them, and a forced one stops them. */
public final class CronWork implements TermWork {

    private static final Log LOG = Log.ofPackage(CronWork.class);

    /** The next leader records a run without a result as interrupted, so the results are written first. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_LOGGED_JOBS = 10;

    private final Leadership leadership;
    private final RunningJobs running;
    private final StartGate gate;
    private final ResultWriter results;
    private final LogRateLimiter waitLog;
    private volatile boolean interrupted;

    CronWork(Leadership leadership, RunningJobs running, StartGate gate, ResultWriter results, Ticker ticker) {
        this.waitLog = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
        this.leadership = leadership;
        this.running = running;
        this.gate = gate;
        this.results = results;
    }

    /** Returns what {@link #drain} would wait for, without keeping any run from starting. */
    public Optional<CompletionStage<?>> awaitQuiet(StopLimit limit) {
        if (limit == StopLimit.ENFORCE) {
            return Optional.empty();
        }
        boolean wasWaiting = gate.waitedFor().isPresent();
        var busy = gate.awaitQuiet();
        var names = running.jobs().stream()
                .map(CronJob::name)
                .sorted()
                .limit(MAX_LOGGED_JOBS)
                .toList();
        if (!wasWaiting && !names.isEmpty()) {
            LOG.info(LogMessage.of("the handover waits until no job is running. To stop the jobs, run"
                            + " 'incumbent step-down --force', or send a second SIGTERM during a shutdown.")
                    .with("jobs", String.join(",", names)));
        }
        return busy;
    }

    @Override
    public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
        if (limit == StopLimit.ENFORCE) {
            running.interruptAll("it was stopped for a forced change of leader", /* forGood= */ false);
            awaitRuns();
            return Optional.empty();
        }
        var busy = gate.closeIfQuiet();
        if (busy.isPresent()) {
            return busy;
        }
        results.flush(FLUSH_TIMEOUT);
        var state = leadership.state();
        if (results.unrecorded() > 0 && state.term().isPresent() && state.hasStoreOutage() && !interrupted) {
            // For as long as the leader rides through the outage, the results may still be recorded. Drain again.
            if (waitLog.shouldLog("results")) {
                LOG.warn("the handover waits until PostgreSQL has recorded the results of the runs");
            }
            gate.open();
            return Optional.of(CompletableFuture.completedStage(true));
        }
        return Optional.empty();
    }

    @Override
    public void resume() {
        gate.open();
    }

    /** Stops all runs and starts no more. This returns immediately. */
    public void interrupt() {
        interrupted = true;
        running.interruptAll("it was stopped for a forced shutdown", /* forGood= */ true);
    }

    /** The wait is bounded, because this process exits if it cannot kill a run. */
    void awaitRuns() throws InterruptedException {
        var gone = new CountDownLatch(1);
        var _ = gate.whenEmpty().thenRun(gone::countDown);
        gone.await();
        results.flush(FLUSH_TIMEOUT);
        if (results.unrecorded() > 0) {
            LOG.warn(LogMessage.of("PostgreSQL has not recorded the results of some runs, so they may appear as"
                            + " interrupted. Their lines 'job ended' in this log have the real results.")
                    .with("runs", results.unrecorded()));
        }
    }
}
