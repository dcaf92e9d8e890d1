package io.incumbent.election.work;

import io.incumbent.election.EndReason;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.work.WorkMachine.FailedRun;
import io.incumbent.election.work.WorkMachine.FailedTerm;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.election.work.WorkRun.Verdict;
import java.time.Duration;
import java.util.Optional;

/** Computes one step of the {@link WorkMachine}, and is used only once. */
final class WorkTransition {

    private final WorkMachine before;
    private final WorkMachine.Context context;
    private Optional<HealthPolicy> health;
    private WorkRun run;
    private int failedChecks;
    private long failureCount;
    private Optional<FailedRun> latestFailure;
    private RecentFailures failuresInTerm;
    private boolean failedInEarlierTerm;
    private Optional<Progress> progress;
    private Optional<FailedTerm> failedTerm;
    private Optional<FailedRun> newFailure = Optional.empty();

    WorkTransition(WorkMachine before, WorkMachine.Context context) {
        this.before = before;
        this.context = context;
        this.health = before.health();
        this.run = before.run();
        this.failedChecks = before.failedChecks();
        this.failureCount = before.failureCount();
        this.latestFailure = before.latestFailure();
        this.failuresInTerm = before.failuresInTerm();
        this.failedInEarlierTerm = before.failedInEarlierTerm();
        this.progress = before.progress();
        this.failedTerm = before.failedTerm();
    }

    WorkMachine.Step apply(WorkEvent event) {
        advanceTime();
        switch (event) {
            case WorkEvent.Tick _ -> {}
            case WorkEvent.Reported(var state, var term) -> onReported(state, term);
            case WorkEvent.Failed(var failure, boolean restarts) -> onFailed(failure, restarts);
            case WorkEvent.ChecksEnabled(var policy) -> {
                health = Optional.of(policy);
                failedChecks = policy.failureThreshold(); // The work counts as unhealthy until a check passes.
            }
            case WorkEvent.Checked check when !before.acceptsCheck(check.run()) -> {}
            case WorkEvent.Checked check when check.passed() -> onPassedCheck(WorkRun.Stage.READY);
            case WorkEvent.Checked _ -> onFailedCheck();
            case WorkEvent.NotReady(long number) -> {
                if (before.acceptsCheck(number)) { // The program is healthy, but has not passed its readiness probe.
                    onPassedCheck(WorkRun.Stage.NOT_READY);
                }
            }
            case WorkEvent.Closing _ -> {
                if (run.verdict() == Verdict.NONE) {
                    run = run.with(Verdict.CLOSING);
                }
            }
            case WorkEvent.HandoverRequested _ -> {
                if (run.verdict() == Verdict.ENDING) {
                    failedTerm = Optional.of(new FailedTerm(run.term(), EndReason.FAILED, run.number()));
                }
            }
            case WorkEvent.HandoverRejected(var rejected) -> onHandoverRejected(rejected);
        }
        health.ifPresent(this::failIfUnhealthy);
        var next = new WorkMachine(
                context.now(),
                health,
                run,
                failedChecks,
                failureCount,
                latestFailure,
                failuresInTerm,
                failedInEarlierTerm,
                progress,
                failedTerm);
        return new WorkMachine.Step(next, newFailure);
    }

    private void advanceTime() {
        run = run.after(Duration.ofNanos(context.now() - before.asOf()));
        if (run.hasBeenReadyFor(WorkFailure.RESET_TIME)) {
            failuresInTerm = RecentFailures.NONE;
            progress = Optional.of(new Progress(run.term(), failureCount, WorkFailure.RESET_TIME));
        } else if (run.hasBeenReadyFor(WorkFailure.STARTED_TIME)) {
            progress = Optional.of(new Progress(run.term(), failureCount, run.readyFor()));
        }
    }

    private void onReported(WorkState state, Term term) {
        boolean continuesRun = isStartingOrRunning(run.reported()) && run.term().equals(term);
        if (isStartingOrRunning(state) && !continuesRun) {
            beginRun(term, state);
            return;
        }
        if (state == WorkState.STOPPED && run.reported().isActive() && run.awaitsCheck() && canFail()) {
            run = run.with(Verdict.RECYCLED_WHILE_STARTING); // Restarting must not reset the start timeout.
        }
        run = run.with(state);
    }

    private static boolean isStartingOrRunning(WorkState state) {
        return state == WorkState.STARTING || state == WorkState.RUNNING;
    }

    private void beginRun(Term term, WorkState state) {
        run = run.next(term, state, before.checksProgram());
        if (run.awaitsCheck()) {
            failedChecks = health.orElseThrow().failureThreshold(); // Not healthy until its first check passes.
        } else {
            failedTerm = Optional.empty(); // Other work is ready as soon as it starts.
        }
    }

    private void onHandoverRejected(FailedTerm rejected) {
        if (rejected.run() != run.number()) {
            return;
        }
        if (run.isUnhealthy()) {
            run = run.with(Verdict.UNHEALTHY_WITHOUT_STANDBY);
        } else if (run.verdict() == Verdict.ENDING) {
            run = run.with(Verdict.ENDED_WITHOUT_STANDBY);
        }
    }

    private void onFailedCheck() {
        var policy = health.orElseThrow();
        failedChecks = Math.min(failedChecks + 1, policy.failureThreshold());
        boolean startTimedOut = run.awaitsCheck() && run.age().compareTo(policy.startTimeout()) >= 0;
        if (startTimedOut && canFail()) {
            onUnhealthy(WorkFailure.Cause.NOT_READY);
        }
    }

    private void onPassedCheck(WorkRun.Stage reached) {
        if (run.isUnhealthy()) { // Each run fails at most once, so work that recovers begins a new run.
            beginRun(run.term(), run.reported());
        }
        boolean becomesReady = run.awaitsReadiness() && reached == WorkRun.Stage.READY;
        if (becomesReady && run.verdict() == Verdict.NONE) {
            failedTerm = Optional.empty();
        }
        failedChecks = 0;
        run = run.with(reached);
    }

    private void failIfUnhealthy(HealthPolicy policy) {
        // Until a program has passed its first check, only the start timeout applies; see onFailedCheck.
        boolean started = !run.awaitsCheck() && run.reported().isActive();
        if (failedChecks >= policy.failureThreshold() && started && canFail()) {
            onUnhealthy(WorkFailure.Cause.UNHEALTHY);
        }
    }

    /**
     * A run fails at most once. During a shutdown, a process manager may signal the work directly, so only overdue work
     * can fail. Otherwise, the shutdown would wait forever for a session whose work is stuck.
     */
    private boolean canFail() {
        return run.verdict() == Verdict.NONE && (!context.shuttingDown() || run.reported() == WorkState.OVERDUE);
    }

    private void onUnhealthy(WorkFailure.Cause cause) {
        recordFailure(new WorkFailure(run.term(), cause), Verdict.UNHEALTHY);
        failedTerm = Optional.of(new FailedTerm(run.term(), EndReason.UNHEALTHY, run.number()));
    }

    private void onFailed(WorkFailure failure, boolean restarts) {
        if (!canFail()) {
            return;
        }
        recordFailure(failure, Verdict.ENDING);
        // Work that restarts keeps the term, unless it recently failed in an earlier term or is now at the limit.
        if (restarts && (failedInEarlierTerm || failuresInTerm.hasReachedLimit())) {
            failedTerm = Optional.of(new FailedTerm(failure.term(), EndReason.FAILED, run.number()));
        }
    }

    private void recordFailure(WorkFailure failure, Verdict verdict) {
        boolean quick = run.age().compareTo(WorkFailure.STABLE_RUN_TIME) < 0;
        var failed = new FailedRun(++failureCount, failure, quick, run.readyFor());
        newFailure = Optional.of(failed);
        run = run.with(verdict);
        countAgainstInstance(failed);
    }

    private void countAgainstInstance(FailedRun failed) {
        var latestTerm = latestFailure.map(it -> it.failure().term()).orElse(Term.NONE);
        boolean isFirstInTerm = !failed.failure().term().equals(latestTerm);
        // The count also starts over within a term, once no earlier failure counts against this instance any longer.
        if (isFirstInTerm || !context.hasRecentFailures()) {
            failuresInTerm = RecentFailures.NONE;
            failedInEarlierTerm = context.hasRecentFailures();
        }
        failuresInTerm = failuresInTerm.plus(/* age= */ Duration.ZERO, failed.quick());
        latestFailure = Optional.of(failed);
    }
}
