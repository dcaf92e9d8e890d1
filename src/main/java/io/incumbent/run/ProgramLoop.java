package io.incumbent.run;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipEvents;
import io.incumbent.election.ProgramFailover;
import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.lifecycle.JobLifecycle;
import io.incumbent.run.lifecycle.Lifecycle;
import io.incumbent.run.lifecycle.ProgramCommand;
import io.incumbent.run.lifecycle.ProgramEvent;
import io.incumbent.run.lifecycle.ProgramLifecycle;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.lifecycle.ProgramState;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.CommandLineException;
import io.incumbent.run.supervisor.LeadershipReading;
import io.incumbent.run.supervisor.ProgramProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Runs the program while this instance is the leader. A single thread passes events to a {@link Lifecycle}, which
 * makes all decisions, and executes the resulting commands. That thread never calls a store.
 */
public final class ProgramLoop {

    private static final Log LOG = Log.of(ProgramLoop.class);

    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(1);

    /** The time for {@link ProgramProcess#killAndWait}, which is added to the policy's maximum stop time. */
    private static final Duration STOP_ALLOWANCE = Duration.ofSeconds(20);

    private final ProgramOptions options;
    private final Leadership leadership;
    private final ProgramFailover failover;
    private final LeadershipEvents notifier;
    private final ProgramRecords records;
    private final Ticker ticker;
    private final Loop loop;
    private final ProgramExit exit;
    private final ProgramRunner runner;
    private final ProgramAvailability availability;
    private final Lifecycle lifecycle;
    private final Duration stopLimit;
    private final ProgramLog log = new ProgramLog();
    private final Thread thread = Thread.ofPlatform().name("program").daemon().unstarted(this::run);

    /** Work that other threads have submitted to the loop's thread. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    /** Completes when the program is gone and will never start again. */
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** Completes when all processes of the latest run are gone. The release of the term waits for it. */
    private volatile CompletableFuture<Void> runEnded = CompletableFuture.completedFuture(null);

    private volatile Optional<ProgramCommand.ExitAfterFailure> failureExit = Optional.empty();

    private ProgramState state;

    ProgramLoop(
            ProgramOptions options,
            ProgramPolicy policy,
            Leadership leadership,
            ProgramFailover failover,
            LeadershipEvents notifier,
            ProgramRecords records,
            Ticker ticker,
            Loop loop,
            ProgramExit exit,
            ProgramRunner runner) {
        this.options = options;
        this.leadership = leadership;
        this.failover = failover;
        this.notifier = notifier;
        this.records = records;
        this.ticker = ticker;
        this.loop = loop;
        this.runner = runner;
        this.availability = new ProgramAvailability(options, failover);
        this.exit = exit;
        this.lifecycle = options.job()
                .<Lifecycle>map(
                        job -> new JobLifecycle(policy, job.timeout(), job.startDeadline(), records.outageLimit()))
                .orElseGet(() -> new ProgramLifecycle(policy));
        this.stopLimit = policy.maxStopTime().plus(STOP_ALLOWANCE);
        this.state = lifecycle.initialState(ticker.nanos());
    }

    public void start() {
        state = lifecycle.initialState(ticker.nanos()); // The wait for a leader begins now.
        notifier.subscribe(loop::wake);
        notifier.delayReleaseUntil(() -> runEnded);
        new ProgramSignals(runner::signal).install();
        thread.start();
    }

    /**
     * Asks the program to stop and blocks until it has exited. It is not started again until {@link #resume} is called.
     * If the program cannot be stopped, this process exits instead of returning.
     */
    public void drain() throws InterruptedException {
        requestAndAwaitExit(Goal.DRAIN);
    }

    /** Returns whether the program is still running, but fails its health check. */
    public boolean isUnhealthy() {
        return records.work().state().equals(Optional.of(WorkState.FAILED));
    }

    /** Returns the failure because of which this process is exiting under {@code --exit-on-failure}. */
    public Optional<ProgramCommand.ExitAfterFailure> failureExit() {
        return failureExit;
    }

    public Duration stopTimeout() {
        return options.stopTimeout();
    }

    public void resume() {
        submit(() -> apply(new ProgramEvent.Requested(Goal.RUN)));
    }

    /** Stops the program permanently, and otherwise behaves like {@link #drain}. */
    public void stop() throws InterruptedException {
        requestAndAwaitExit(Goal.STOP);
        LOG.progress("stopped");
    }

    /** Kills the program without waiting for the stop timeout. */
    public void kill() {
        submit(() -> apply(new ProgramEvent.Requested(Goal.KILL)));
    }

    private void requestAndAwaitExit(Goal goal) throws InterruptedException {
        var gone = new CountDownLatch(1);
        submit(() -> {
            apply(new ProgramEvent.Requested(goal));
            var _ = runEnded.thenRun(gone::countDown);
        });
        if (thread.getState() == Thread.State.NEW) {
            return; // The loop has not started, so no program is running, and it will see the request first.
        }
        var _ = finished.thenRun(gone::countDown); // A loop that has finished never runs the submitted task.
        // Count short waits instead of measuring the time, so that a pause of this process does not use up the limit.
        for (long seconds = 0; !gone.await(1, TimeUnit.SECONDS); seconds++) {
            if (seconds >= stopLimit.toSeconds()) {
                exit.abandon("the program did not stop within " + DurationText.of(stopLimit));
            }
        }
    }

    private void submit(Runnable task) {
        inbox.add(task);
        loop.wake();
    }

    private void run() {
        loop.run(() -> !state.isFinal(), this::iterate);
        if (state.phase() instanceof ProgramState.Finished) {
            finished.complete(null);
        }
    }

    private void iterate() throws IOException, InterruptedException {
        // Check for an exit first, so that a simultaneous request to stop does not hide the program's exit code.
        if (state.isActive()) {
            detectExit();
        }
        for (var task = inbox.poll(); task != null; task = inbox.poll()) {
            task.run();
        }
        if (records.work().needsRestart()) {
            apply(new ProgramEvent.Unhealthy());
        }
        apply(observeLeadership());
        if (state.phase() instanceof ProgramState.Failed) {
            ProgramEvent.NoSuccessor.of(records.work(), leadership.state(), failover)
                    .ifPresent(this::apply);
        }
        if (!options.once()) {
            availability.checkIfDue(state.isActive(), ticker.nanos());
        }
        if (state.isWaiting()) {
            runner.prepare();
        }
        if (!state.isFinal()) {
            loop.await(timeUntilNextObservation());
        }
    }

    private Duration timeUntilNextObservation() {
        long now = ticker.nanos();
        var remaining =
                lifecycle.wakeAt(state, now).map(at -> at.remaining(now)).orElse(MAX_POLL_INTERVAL);
        return ComparableUtils.min(remaining, MAX_POLL_INTERVAL);
    }

    private void detectExit() throws InterruptedException {
        var process = runner.current();
        if (process.isEmpty()) {
            // The start has failed. Treat it as an exit, because another host may be able to run the program.
            runner.cleanUpFailedStart();
            apply(new ProgramEvent.Exited(CommandLineException.NOT_EXECUTABLE, /* deadlineExpired= */ false));
        } else if (!process.get().isAlive()) {
            var exited = runner.collectExit();
            apply(exited);
            var unhealthyTerm = records.work().unhealthyTerm();
            unhealthyTerm.ifPresent(term -> apply(new ProgramEvent.StoppedUnhealthy(term, exited.exitCode())));
        }
    }

    private ProgramEvent observeLeadership() {
        var reading = LeadershipReading.of(leadership, /* hasProcesses= */ !runEnded.isDone());
        var snapshot = reading.state();
        var otherLeader = snapshot.leader().filter(leader -> !leader.instance().equals(snapshot.instance()));
        return new ProgramEvent.Observed(reading.trust(), otherLeader.isPresent(), snapshot.waitsAfterPromotion());
    }

    private void apply(ProgramEvent event) {
        var step = lifecycle.step(state, event, ticker.nanos());
        state = step.state();
        for (var command : step.commands()) {
            execute(command);
            log.record(command);
        }
        if (!options.once()) {
            records.work().reportState(state.work(), state.term());
        }
    }

    private void execute(ProgramCommand command) {
        switch (command) {
            case ProgramCommand.CountFailures(var term) -> {
                var _ = records.work()
                        .failures()
                        .thenAccept(failures -> submit(() -> apply(new ProgramEvent.FailuresCounted(term, failures))));
            }
            case ProgramCommand.ReportFailure(var failure, boolean restarts) ->
                records.work().reportFailure(failure, restarts);
            case ProgramCommand.RequestHandover _ -> records.work().requestHandover();
            case ProgramCommand.OfferTerm(var term) -> {
                var _ = failover.offerTerm(term).thenRun(() -> submit(() -> apply(new ProgramEvent.OfferEnded(term))));
            }
            case ProgramCommand.TestLogin _ -> {
                var _ = failover.testLogin()
                        .thenAccept(passed -> submit(() -> apply(new ProgramEvent.LoginTested(passed))));
            }
            case ProgramCommand.ReportOverrun(var term) -> records.work().reportOverrun(term);
            case ProgramCommand.RecordRun(var extension) ->
                query(() -> records.runs().recordRun(extension));
            case ProgramCommand.ReadRuns _ -> query(records.runs()::readRuns);
            case ProgramCommand.RecordResult(var term, var result) ->
                query(() -> records.runs().recordResult(term, result));
            case ProgramCommand.BlockRelease _ -> runEnded = new CompletableFuture<>();
            case ProgramCommand.UnblockRelease _ -> runEnded.complete(null);
            case ProgramCommand.Start(var trust) -> runner.start(trust, leadership.state());
            case ProgramCommand.ExtendDeadline(long until) ->
                runner.current().ifPresent(it -> it.extendDeadline(until));
            case ProgramCommand.Terminate _ -> runner.signal(Kernel.SIGTERM);
            case ProgramCommand.Kill _ -> runner.current().ifPresent(ProgramProcess::kill);
            case ProgramCommand.ReportRestart restart -> records.recordRestart(restart.exitCode());
            // These commands are only logged.
            case ProgramCommand.ReportDelayedStart _,
                    ProgramCommand.ReportHistoryTimeout _,
                    ProgramCommand.ReportRestartInPlace _ -> {}
            case ProgramCommand.StepDownAndExit(var term, int exitCode) -> exit.programExited(term, exitCode);
            case ProgramCommand.ExitAfterFailure failure -> {
                failureExit = Optional.of(failure);
                exit.programExited(failure.term(), failure.exitCode());
            }
            case ProgramCommand.ReportUnknownOutcome(var run) -> exit.reportUnknownOutcome(run);
            case ProgramCommand.EndJob(var ending) -> {
                records.recordEnding(ending);
                exit.jobEnded(ending);
            }
            case ProgramCommand.Abandon _ -> exit.abandon("the program's supervisor is still running after SIGKILL");
        }
    }

    /** Runs a database query on another thread, and applies the event that it returns. */
    private void query(Supplier<ProgramEvent> query) {
        Thread.ofVirtual().name("program-history").start(() -> {
            var response = query.get();
            submit(() -> apply(response));
        });
    }
}
