package io.incumbent.run.lifecycle;

import io.incumbent.election.RecentFailures;
import io.incumbent.platform.time.Deadline;
import io.incumbent.run.lifecycle.JobPhase.InRun;
import io.incumbent.run.lifecycle.JobPhase.Overlap;
import io.incumbent.run.lifecycle.JobPhase.RecordingResult;
import io.incumbent.run.lifecycle.JobPhase.StartDeadline;
import io.incumbent.run.lifecycle.JobPhase.Waiting;
import io.incumbent.run.lifecycle.ProgramEvent.Observed;
import io.incumbent.run.lifecycle.ProgramEvent.RunsChecked;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import io.incumbent.run.lifecycle.ProgramState.Phase;
import io.incumbent.run.lifecycle.RunDecision.SkipReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The lifecycle of a {@code --once} job. The job starts only after its run has been recorded, and only under the term
 * that recorded it. {@link ProgramLifecycle} then supervises its processes, and restarts a failed job if the restart
 * mode allows that. Once the job has ended for good, its result is recorded and the invocation ends.
 *
 * <p>The pod of a Kubernetes Job is not skipped while its run is in progress in another pod. It waits for the result,
 * because Kubernetes never revises a Job that it has marked as complete.
 *
 * @param timeout how long the job may run, or empty for no limit
 * @param startDeadline how long to try to start the job, or empty for the default
 * @param outageLimit how long a leader may ride through a PostgreSQL outage, or zero if it does not
 */
public record JobLifecycle(
        ProgramPolicy policy, Optional<Duration> timeout, Optional<Duration> startDeadline, Duration outageLimit)
        implements Lifecycle {

    static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    /** The interval between checks while another run is in progress, which can take hours. */
    static final Duration RUN_POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long to try to store a result before it is left unknown. {@link #whileRecording} can extend the time. */
    static final Duration RESULT_TIMEOUT = Duration.ofSeconds(5);

    /** An invocation normally reads the recorded runs within this time, so a longer wait suggests an outage. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(2);

    @Override
    public ProgramState initialState(long now) {
        var deadline = StartDeadline.after(maxWait(), now);
        return new ProgramState(Waiting.until(deadline, new Deadline(now), /* awaitsResult= */ false), Goal.RUN);
    }

    @Override
    public Step step(ProgramState state, ProgramEvent event, long now) {
        var goal = state.goal().after(event);
        if (!(state.phase() instanceof JobPhase phase)) {
            return to(state.phase(), goal);
        }
        return switch (phase) {
            case Waiting waiting -> whileWaiting(waiting, goal, event, now);
            case InRun run -> duringRun(run, goal, event, now);
            case RecordingResult recording -> whileRecording(recording, goal, event, now);
        };
    }

    @Override
    public Optional<Deadline> wakeAt(ProgramState state, long now) {
        if (!(state.phase() instanceof JobPhase phase)) {
            return Optional.empty();
        }
        return switch (phase) {
            // A check that is already due is waiting for a leader. It needs no timer, because an election is an event.
            case Waiting waiting ->
                Optional.of(waiting.checkAt()
                        .filter(checkAt -> !checkAt.hasPassed(now))
                        .map(waiting.giveUpAt()::earlier)
                        .orElse(waiting.giveUpAt()));
            case InRun run -> {
                var programWakeAt =
                        new ProgramLifecycle(policy).wakeAt(new ProgramState(run.program(), state.goal()), now);
                var timeoutAt = run.stopReason().isEmpty() ? run.timeoutAt() : Optional.<Deadline>empty();
                yield Stream.concat(programWakeAt.stream(), timeoutAt.stream()).reduce(Deadline::earlier);
            }
            case RecordingResult recording -> Optional.of(recording.giveUpAt());
        };
    }

    private Duration maxWait() {
        return startDeadline.orElseGet(policy::defaultStartDeadline);
    }

    private Step whileWaiting(Waiting waiting, Goal goal, ProgramEvent event, long now) {
        var nextCheck = Deadline.after(CHECK_INTERVAL, now);
        return switch (event) {
            case Observed observed -> {
                var deadline = waiting.deadline().afterObservation(observed.waitsAfterPromotion(), now);
                yield checkOrGiveUp(waiting.withDeadline(deadline), goal, observed, now);
            }
            case RunsChecked(RunDecision.Recorded recorded) -> prepareStart(recorded, goal);
            case RunsChecked(RunDecision.Skip(var reason, var run)) -> {
                boolean mayAwaitResult = reason == SkipReason.STILL_RUNNING && mayFollowOutage(waiting, now);
                var skipAt = waiting.overlap().map(Overlap::skipAt).orElse(Deadline.after(RESULT_TIMEOUT, now));
                yield mayAwaitResult && !skipAt.hasPassed(now)
                        ? to(waiting.afterCheck(Optional.of(new Overlap(run, skipAt)), nextCheck), goal)
                        : end(goal, new JobEnding.Skipped(reason, run));
            }
            // Reset the deadline, so that it limits how long an outage lasts, not how long the run takes.
            case RunsChecked(RunDecision.Shared(var run))
            when run.status() == RecordedRun.Status.RUNNING -> {
                var deadline = StartDeadline.after(maxWait(), now);
                yield to(
                        Waiting.until(deadline, Deadline.after(RUN_POLL_INTERVAL, now), /* awaitsResult= */ true),
                        goal);
            }
            case RunsChecked(RunDecision.Shared(var run)) -> end(goal, new JobEnding.Shared(run));
            case RunsChecked(RunDecision.Blocked(var run)) -> {
                var overlap = Optional.of(new Overlap(run, waiting.giveUpAt()));
                yield to(waiting.afterCheck(overlap, Deadline.after(RUN_POLL_INTERVAL, now)), goal);
            }
            case RunsChecked(RunDecision.OutOfRange(var scheduledAt)) ->
                end(goal, new JobEnding.OutOfRange(scheduledAt));
            case RunsChecked(RunDecision.Vacant _) -> to(waiting.afterCheck(Optional.empty(), nextCheck), goal);
            case RunsChecked(RunDecision.NoSchedule _) -> end(goal, new JobEnding.NoSchedule());
            case RunsChecked(RunDecision.TooLate _) ->
                end(goal, new JobEnding.Unconfirmed(maxWait(), "PostgreSQL responded only after the deadline"));
            case ProgramEvent.CheckFailed(var cause) -> to(waiting.afterFailedCheck(cause, nextCheck), goal);
            case ProgramEvent.Requested _,
                    ProgramEvent.FailuresCounted _,
                    ProgramEvent.Unhealthy _,
                    ProgramEvent.StoppedUnhealthy _,
                    ProgramEvent.NoSuccessor _,
                    ProgramEvent.LoginTested _,
                    ProgramEvent.OfferEnded _,
                    ProgramEvent.Exited _,
                    ProgramEvent.ResultRecorded _ -> to(waiting, goal);
        };
    }

    /**
     * Returns whether a PostgreSQL outage may have delayed this invocation. An earlier run that ended during the outage
     * still appears to be running, so it gets time to record its result before this invocation is skipped.
     */
    private boolean mayFollowOutage(Waiting waiting, long now) {
        var allowedWait = maxWait().plus(waiting.deadline().extension());
        var waited = allowedWait.minus(waiting.giveUpAt().remaining(now));
        boolean wasDelayed =
                waiting.failure().isPresent() || waiting.overlap().isPresent() || waited.compareTo(USUAL_WAIT) > 0;
        return outageLimit.isPositive() && wasDelayed;
    }

    private Step checkOrGiveUp(Waiting waiting, Goal goal, Observed observed, long now) {
        if (goal.isPermanent()) {
            return to(new ProgramState.Finished(), goal);
        }
        if (waiting.giveUpAt().hasPassed(now)) {
            return end(goal, reasonToGiveUp(waiting, observed));
        }
        if (!Deadline.isDue(waiting.checkAt(), now)) {
            return to(waiting, goal);
        }
        var checking = waiting.whileChecking();
        if (policy.startable(observed, goal).isPresent()) {
            var extension = waiting.deadline().extension();
            return to(checking, goal, new ProgramCommand.RecordRun(extension));
        }
        return observed.otherLeader() ? to(checking, goal, new ProgramCommand.ReadRuns()) : to(waiting, goal);
    }

    private JobEnding reasonToGiveUp(Waiting waiting, Observed observed) {
        if (waiting.overlap().isPresent()) {
            return new JobEnding.Skipped(
                    SkipReason.STILL_RUNNING, waiting.overlap().get().run());
        }
        if (observed.trust().isEmpty() && !observed.otherLeader()) {
            return new JobEnding.NoLeader(maxWait());
        }
        return observed.otherLeader() && waiting.failure().isEmpty() && !waiting.awaitsResult()
                ? new JobEnding.LeaderWithoutRun(maxWait())
                : new JobEnding.Unconfirmed(maxWait(), waiting.failure().orElse("PostgreSQL did not respond in time"));
    }

    private static Step prepareStart(RunDecision.Recorded recorded, Goal goal) {
        var term = recorded.term();
        var run = new InRun(
                term, new ProgramState.Starting(term, RecentFailures.NONE), Optional.empty(), Optional.empty());
        var block = new ProgramCommand.BlockRelease();
        return recorded.previousWithUnknownOutcome()
                .map(previous -> to(run, goal, new ProgramCommand.ReportUnknownOutcome(previous), block))
                .orElseGet(() -> to(run, goal, block));
    }

    private Step duringRun(InRun run, Goal goal, ProgramEvent event, long now) {
        boolean timedOut = Deadline.isDue(run.timeoutAt(), now);
        var programGoal = timedOut && !goal.isPermanent() ? Goal.STOP : goal;
        var step = new ProgramLifecycle(policy).step(new ProgramState(run.program(), programGoal), event, now);
        var stopReason = run.stopReason().orElseGet(() -> reasonIfStopped(timedOut, goal));
        var result = resultIfGone(run, event, stopReason);
        return switch (step.state().phase()) {
            // ProgramLifecycle would restart the program, but a job that has succeeded is complete.
            case ProgramState.BackingOff _
            when result instanceof RunResult.Exited exited && exited.exitCode() == 0 ->
                recordResult(run, result, step, goal, now);
            case ProgramState.Starting _, ProgramState.BackingOff _ ->
                stay(run, goal, step, run.timeoutAt(), Optional.empty());
            case ProgramState.Running _ -> {
                var timeoutAt = run.timeoutAt().or(() -> timeout.map(limit -> Deadline.after(limit, now)));
                yield stay(run, goal, step, timeoutAt, Optional.empty());
            }
            case ProgramState.Terminating _, ProgramState.Killing _ ->
                stay(run, goal, step, run.timeoutAt(), Optional.of(stopReason));
            case ProgramState.Abandoned abandoned -> new Step(new ProgramState(abandoned, goal), step.commands());
            // The job is gone. A long-running program would wait for its next start, but a job has none.
            case ProgramState.Idle _,
                    ProgramState.ReadingHistory _,
                    ProgramState.Offering _,
                    ProgramState.Failed _,
                    ProgramState.Finished _,
                    JobPhase _ -> recordResult(run, result, step, goal, now);
        };
    }

    /**
     * Starts recording the result. Of the step's commands, only {@code ReportOverrun} is kept, because
     * {@code UnblockRelease} would let the term be released before the result is stored.
     */
    private Step recordResult(InRun run, RunResult result, Step step, Goal goal, long now) {
        var commands = Stream.concat(
                step.commands().stream().filter(ProgramCommand.ReportOverrun.class::isInstance),
                Stream.of(new ProgramCommand.RecordResult(run.term(), result)));
        var limit = Deadline.after(outageLimit.plus(RESULT_TIMEOUT), now);
        return to(
                new RecordingResult(run.term(), result, Deadline.after(RESULT_TIMEOUT, now), limit),
                goal,
                commands.toArray(ProgramCommand[]::new));
    }

    private static Step whileRecording(RecordingResult recording, Goal goal, ProgramEvent event, long now) {
        var term = recording.term();
        var giveUpAt = recording.giveUpAt();
        // Keep trying while this instance remains the leader, as it does when it rides through an outage.
        if (goal == Goal.RUN
                && event instanceof Observed observed
                && observed.trustIn(term).isPresent()) {
            giveUpAt = Deadline.after(RESULT_TIMEOUT, now).earlier(recording.limit());
        }
        if (event instanceof ProgramEvent.ResultRecorded || giveUpAt.hasPassed(now)) {
            var end = new ProgramCommand.EndJob(new JobEnding.Ran(term, recording.result()));
            return to(new ProgramState.Finished(), goal, new ProgramCommand.UnblockRelease(), end);
        }
        return to(new RecordingResult(term, recording.result(), giveUpAt, recording.limit()), goal);
    }

    private static RunResult reasonIfStopped(boolean timedOut, Goal goal) {
        if (goal != Goal.RUN) {
            return new RunResult.Stopped();
        }
        return timedOut ? new RunResult.TimedOut() : new RunResult.LostLeadership();
    }

    private static RunResult resultIfGone(InRun run, ProgramEvent event, RunResult stopReason) {
        // A restart also passes through Starting, so the job has never run only if it has no failures yet.
        if (run.program() instanceof ProgramState.Starting starting
                && starting.failures().count() == 0) {
            return new RunResult.NotStarted();
        }
        if (event instanceof ProgramEvent.Exited exit) {
            boolean exitedOnItsOwn = run.program() instanceof ProgramState.Running && !exit.deadlineExpired();
            if (exit.jobFinished() || exitedOnItsOwn) {
                return new RunResult.Exited(exit.exitCode(), exit.leftoversKilled());
            }
        }
        return stopReason;
    }

    private static Step stay(
            InRun run, Goal goal, Step step, Optional<Deadline> timeoutAt, Optional<RunResult> stopReason) {
        var next = new InRun(run.term(), step.state().phase(), timeoutAt, stopReason);
        // Drop failure reports. They can cause a handover, and the next leader must not start the job again.
        var commands = step.commands().stream().filter(command -> !(command instanceof ProgramCommand.ReportFailure));
        return new Step(new ProgramState(next, goal), commands.toList());
    }

    private static Step end(Goal goal, JobEnding ending) {
        return to(new ProgramState.Finished(), goal, new ProgramCommand.EndJob(ending));
    }

    private static Step to(Phase phase, Goal goal, ProgramCommand... commands) {
        return new Step(new ProgramState(phase, goal), List.of(commands));
    }
}
