package io.incumbent.election.work;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import java.time.Duration;
import java.util.Optional;

/** Computes one step of the {@link WorkMachine}, and is used only once. */
final class WorkTransition {

    private final WorkMachine.Context context;
    private WorkRun run;
    private int failedChecks;
    private Optional<FailedRun> latestFailure;
    private int failuresInARow;
    private boolean failedInEarlierTerm;
    private Optional<FailedTerm> failedTerm;
    private Optional<FailedRun> newFailure = Optional.empty();

    WorkTransition(WorkMachine before, WorkMachine.Context context) {
        this.context = context;
        this.run = before.run().after(Duration.ofNanos(context.now() - before.asOf()));
        this.failedChecks = before.failedChecks();
        this.latestFailure = before.latestFailure();
        this.failuresInARow = before.failuresInARow();
        this.failedInEarlierTerm = before.failedInEarlierTerm();
        this.failedTerm = before.failedTerm();
    }

    WorkMachine.Step apply(WorkEvent event) {
        switch (event) {
            case WorkEvent.Tick _ -> {}
            case WorkEvent.Reported(var state, var term) -> onReported(state, term);
            // A process manager that stops this instance may signal the work directly.
            case WorkEvent.Failed _ when context.shuttingDown() -> {}
            case WorkEvent.Failed(var failure, boolean restarts) -> onFailed(failure, restarts);
            case WorkEvent.ChecksEnabled _ -> failedChecks = WorkMachine.FAILURE_THRESHOLD;
            case WorkEvent.Checked(boolean passed) -> onChecked(passed);
        }
        if (!context.shuttingDown()) {
            evaluateHealth();
        }
        var next = new WorkMachine(
                context.now(), run, failedChecks, latestFailure, failuresInARow, failedInEarlierTerm, failedTerm);
        return new WorkMachine.Step(next, newFailure);
    }

    private void onReported(WorkState state, Term term) {
        if (isStartingOrRunning(state)
                && !(isStartingOrRunning(run.reported()) && run.term().equals(term))) {
            beginRun(term, state);
        } else {
            run = run.with(state);
        }
    }

    private static boolean isStartingOrRunning(WorkState state) {
        return state == WorkState.STARTING || state == WorkState.RUNNING;
    }

    private void beginRun(Term term, WorkState state) {
        run = WorkRun.begin(term, state);
        failedTerm = Optional.empty();
    }

    private void onChecked(boolean passed) {
        failedChecks = passed ? 0 : Math.min(failedChecks + 1, WorkMachine.FAILURE_THRESHOLD);
        if (passed && run.unhealthy()) {
            beginRun(run.term(), run.reported());
        }
    }

    private void evaluateHealth() {
        if (failedChecks < WorkMachine.FAILURE_THRESHOLD
                || run.unhealthy()
                || !run.reported().isActive()) {
            return;
        }
        record(new WorkFailure(run.term(), WorkFailure.Cause.UNHEALTHY));
        run = run.asUnhealthy();
        failedTerm = Optional.of(new FailedTerm(run.term(), EndReason.UNHEALTHY, context.now()));
    }

    private void onFailed(WorkFailure failure, boolean restarts) {
        if (run.unhealthy()) {
            return; // This run has already been counted.
        }
        record(failure);
        if (restarts && (failedInEarlierTerm || failuresInARow >= WorkFailure.QUICK_FAILURE_LIMIT)) {
            failedTerm = Optional.of(new FailedTerm(failure.term(), EndReason.FAILED, context.now()));
        }
    }

    private void record(WorkFailure failure) {
        var latestTerm = latestFailure.map(latest -> latest.failure().term()).orElse(Term.NONE);
        if (!context.hasRecentFailures() || !failure.term().equals(latestTerm)) {
            failedInEarlierTerm = context.hasRecentFailures();
            failuresInARow = 0;
        }
        boolean quick = run.reported() != WorkState.STOPPED && run.age().compareTo(WorkFailure.STABLE_RUN_TIME) < 0;
        failuresInARow = quick ? failuresInARow + 1 : 0;
        newFailure =
                Optional.of(new FailedRun(latestFailure.map(FailedRun::number).orElse(0L) + 1, failure, quick));
        latestFailure = newFailure;
    }
}
