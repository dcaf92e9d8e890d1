package io.incumbent.run.lifecycle;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.platform.time.Deadline;
import io.incumbent.run.lifecycle.ProgramEvent.Exited;
import io.incumbent.run.lifecycle.ProgramEvent.FailuresCounted;
import io.incumbent.run.lifecycle.ProgramEvent.Observed;
import io.incumbent.run.lifecycle.ProgramEvent.Requested;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramState.Abandoned;
import io.incumbent.run.lifecycle.ProgramState.Active;
import io.incumbent.run.lifecycle.ProgramState.BackingOff;
import io.incumbent.run.lifecycle.ProgramState.Failed;
import io.incumbent.run.lifecycle.ProgramState.Finished;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import io.incumbent.run.lifecycle.ProgramState.Idle;
import io.incumbent.run.lifecycle.ProgramState.Killing;
import io.incumbent.run.lifecycle.ProgramState.Offering;
import io.incumbent.run.lifecycle.ProgramState.Phase;
import io.incumbent.run.lifecycle.ProgramState.ReadingHistory;
import io.incumbent.run.lifecycle.ProgramState.Running;
import io.incumbent.run.lifecycle.ProgramState.Starting;
import io.incumbent.run.lifecycle.ProgramState.Terminating;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The lifecycle of a daemon, which runs whenever this instance is the leader. */
public record ProgramLifecycle(ProgramPolicy policy) implements Lifecycle {

    private record Transition(Phase phase, List<ProgramCommand> commands) {

        Transition precededBy(ProgramCommand command) {
            return new Transition(
                    phase, Stream.concat(Stream.of(command), commands.stream()).toList());
        }
    }

    /** Replaces the exit code 0 of an unhealthy program, which a container runtime would take for a success. */
    private static final int UNHEALTHY_EXIT_CODE = 1;

    @Override
    public ProgramState initialState(long now) {
        return new ProgramState(new Idle(), Goal.RUN);
    }

    @Override
    public Step step(ProgramState state, ProgramEvent event, long now) {
        var phase = state.phase();
        var goal = state.goal().after(event);
        var transition = switch (event) {
            case ProgramEvent.Unhealthy _ -> onUnhealthy(phase, now);
            case ProgramEvent.StoppedUnhealthy stopped -> onStoppedUnhealthy(phase, stopped, now);
            case ProgramEvent.NoSuccessor(boolean canElect) ->
                phase instanceof Failed failed && goal == Goal.RUN ? onNoSuccessor(failed, canElect, now) : to(phase);
            case ProgramEvent.LoginTested(boolean passed) ->
                phase instanceof Failed failed && failed.testsLogin() ? onLoginTested(failed, goal, passed) : to(phase);
            case ProgramEvent.OfferEnded(var term) ->
                to(phase instanceof Offering(var otherwise) && otherwise.term().equals(term) ? otherwise : phase);
            case Observed observed -> onObserved(phase, goal, observed, now);
            case FailuresCounted(var term, var failures) ->
                phase instanceof ReadingHistory reading && reading.term().equals(term)
                        ? startAfterBackoff(term, failures, now)
                        : to(phase);
            case Exited exited -> phase instanceof Active active ? onExited(active, exited, now) : to(phase);
            case Requested _ -> to(phase); // The next Observed event acts on the new goal.
            case ProgramEvent.RunsChecked _, ProgramEvent.CheckFailed _, ProgramEvent.ResultRecorded _ ->
                to(phase); // These occur only for a job.
        };
        return new Step(new ProgramState(transition.phase(), goal), transition.commands());
    }

    @Override
    public Optional<Deadline> wakeAt(ProgramState state, long now) {
        return switch (state.phase()) {
            case ReadingHistory reading -> Optional.of(reading.timeoutAt());
            case BackingOff backingOff -> Optional.of(backingOff.startAt());
            case Starting _ -> Optional.of(new Deadline(now));
            case Running running -> Optional.of(running.terminateAt());
            case Terminating terminating -> Optional.of(terminating.killAt());
            case Killing killing -> Optional.of(killing.retryAt());
            case Idle _, Offering _, Failed _, Finished _, Abandoned _, JobPhase _ -> Optional.empty();
        };
    }

    private Transition onObserved(Phase phase, Goal goal, Observed observed, long now) {
        var startable = policy.startable(observed, goal);
        return switch (phase) {
            case Idle _ when goal.isPermanent() -> to(new Finished());
            case Idle _ ->
                startable.map(trust -> readHistory(trust.term(), now)).orElseGet(() -> to(phase));
            case ReadingHistory(var term, var _) when !isForTerm(startable, term) -> cancelStart(goal, observed, now);
            case ReadingHistory(var term, var timeoutAt) ->
                timeoutAt.hasPassed(now)
                        ? prepareStart(term, RecentFailures.NONE)
                                .precededBy(new ProgramCommand.ReportHistoryTimeout(ProgramPolicy.HISTORY_TIMEOUT))
                        : to(phase);
            case Offering(var otherwise) ->
                isForTerm(startable, otherwise.term()) ? to(phase) : cancelStart(goal, observed, now);
            case BackingOff(var term, var _, var _)
            when !isForTerm(startable, term) -> cancelStart(goal, observed, now);
            case BackingOff(var term, var failures, var startAt) ->
                startAt.hasPassed(now) ? prepareStart(term, failures) : to(phase);
            case Starting(var term, var _)
            when !isForTerm(startable, term) ->
                cancelStart(goal, observed, now).precededBy(new ProgramCommand.UnblockRelease());
            case Starting starting -> start(starting, startable.orElseThrow(), now);
            case Running _ when goal == Goal.KILL -> kill(now);
            case Running running ->
                observed.trustIn(running.term())
                        .map(trust -> keepRunningOrTerminate(running, goal, trust, now))
                        .orElseGet(() -> kill(now));
            case Terminating(var term, var killAt)
            when killAt.hasPassed(now) -> kill(now).precededBy(new ProgramCommand.ReportOverrun(term));
            case Terminating _ when goal == Goal.KILL -> kill(now);
            case Terminating(var term, var _) ->
                observed.trustIn(term)
                        .map(trust -> to(phase, new ProgramCommand.ExtendDeadline(trust.until())))
                        .orElseGet(() -> kill(now));
            case Killing(int attempts, var retryAt) -> retryAt.hasPassed(now) ? sendKill(attempts + 1, now) : to(phase);
            case Failed _ when goal.isPermanent() -> to(new Finished());
            case Failed failed ->
                observed.trustIn(failed.term()).isEmpty() ? exitIncumbent(failed, /* termEnded= */ true) : to(phase);
            case Finished _, Abandoned _, JobPhase _ -> to(phase);
        };
    }

    private Transition onUnhealthy(Phase phase, long now) {
        if (phase instanceof Running running && policy.mayRestart()) {
            return to(terminating(running, now), new ProgramCommand.Terminate(/* renewalsFailing= */ false));
        }
        return to(phase);
    }

    private Transition onStoppedUnhealthy(Phase phase, ProgramEvent.StoppedUnhealthy stopped, long now) {
        boolean awaitsRestart = phase instanceof Idle || phase instanceof BackingOff;
        int exitCode = stopped.exitCode() == 0 ? UNHEALTHY_EXIT_CODE : stopped.exitCode();
        return awaitsRestart && policy.exitsOnFailure() ? to(failed(stopped.term(), exitCode, phase, now)) : to(phase);
    }

    private Failed failed(Term term, int exitCode, Phase restart, long now) {
        return new Failed(term, exitCode, Deadline.after(policy.noticeTime(), now), restart, /* testsLogin= */ false);
    }

    private static Transition onNoSuccessor(Failed failed, boolean canElect, long now) {
        if (!canElect) { // If this instance exited, the group could not elect another leader.
            return to(failed.restart(), new ProgramCommand.ReportRestartInPlace());
        }
        return failed.exitAt().hasPassed(now) && !failed.testsLogin()
                ? to(failed.testingLogin(true), new ProgramCommand.TestLogin())
                : to(failed);
    }

    private static Transition onLoginTested(Failed failed, Goal goal, boolean passed) {
        if (goal != Goal.RUN) { // A handover or a shutdown has begun. If it is abandoned, the test is repeated.
            return to(failed.testingLogin(false));
        }
        return passed
                ? exitIncumbent(failed, /* termEnded= */ false)
                : to(failed.restart(), new ProgramCommand.ReportRestartInPlace());
    }

    private static Transition exitIncumbent(Failed failed, boolean termEnded) {
        return to(new Finished(), new ProgramCommand.ExitAfterFailure(failed.term(), failed.exitCode(), termEnded));
    }

    private static boolean isForTerm(Optional<Trust> trust, Term term) {
        return trust.map(Trust::term).equals(Optional.of(term));
    }

    private static Transition readHistory(Term term, long now) {
        return to(
                new ReadingHistory(term, Deadline.after(ProgramPolicy.HISTORY_TIMEOUT, now)),
                new ProgramCommand.CountFailures(term));
    }

    /** The backoff began at the latest failure, so time spent as a standby since then has shortened it. */
    private static Transition startAfterBackoff(Term term, RecentFailures failures, long now) {
        var delay = failures.restartDelay();
        if (!delay.isPositive()) {
            return prepareStart(term, failures);
        }
        return to(
                new Offering(new BackingOff(term, failures, Deadline.after(delay, now))),
                new ProgramCommand.ReportDelayedStart(failures.quickInARow(), delay),
                new ProgramCommand.OfferTerm(term));
    }

    private static Transition prepareStart(Term term, RecentFailures failures) {
        return to(new Starting(term, failures), new ProgramCommand.BlockRelease());
    }

    /** Returns to the idle phase and handles the event again there, because it may already show a new term. */
    private Transition cancelStart(Goal goal, Observed observed, long now) {
        return onObserved(new Idle(), goal, observed, now);
    }

    private Transition start(Starting starting, Trust trust, long now) {
        var stableAt = Deadline.after(WorkFailure.STABLE_RUN_TIME, now);
        var terminateAt = Deadline.after(policy.timeUntilSigterm(trust), now);
        return to(
                new Running(starting.term(), starting.failures(), stableAt, terminateAt),
                new ProgramCommand.Start(trust));
    }

    private Transition keepRunningOrTerminate(Running running, Goal goal, Trust trust, long now) {
        var extend = new ProgramCommand.ExtendDeadline(trust.until());
        var timeUntilSigterm = policy.timeUntilSigterm(trust);
        boolean renewalsFailing = !timeUntilSigterm.isPositive();
        if (goal == Goal.RUN && !renewalsFailing) {
            var terminateAt = Deadline.after(timeUntilSigterm, now);
            return to(new Running(running.term(), running.failures(), running.stableAt(), terminateAt), extend);
        }
        return to(terminating(running, now), extend, new ProgramCommand.Terminate(renewalsFailing));
    }

    private Terminating terminating(Running running, long now) {
        return new Terminating(running.term(), Deadline.after(policy.killDelay(), now));
    }

    private static Transition kill(long now) {
        return sendKill(1, now);
    }

    private static Transition sendKill(int attempt, long now) {
        if (attempt > ProgramPolicy.MAX_KILL_ATTEMPTS) {
            return to(new Abandoned(), new ProgramCommand.Abandon());
        }
        return to(
                new Killing(attempt, Deadline.after(ProgramPolicy.KILL_RETRY_INTERVAL, now)),
                new ProgramCommand.Kill());
    }

    /** Any report precedes {@code UnblockRelease}, because the term may be released as soon as it is unblocked. */
    private Transition onExited(Active phase, Exited exited, long now) {
        var unblocked = to(new Idle(), new ProgramCommand.UnblockRelease());
        return switch (phase) {
            case Running running when !exited.deadlineExpired() -> onExitedOnItsOwn(running, exited.exitCode(), now);
            // The supervisor kills the program SUPERVISOR_ALLOWANCE before killAt, so an exit from then on is a kill.
            case Terminating(var term, var killAt)
            when killAt.remaining(now).compareTo(ProgramPolicy.SUPERVISOR_ALLOWANCE) <= 0 ->
                unblocked.precededBy(new ProgramCommand.ReportOverrun(term));
            case Running _, Terminating _, Killing _ -> unblocked;
        };
    }

    private Transition onExitedOnItsOwn(Running running, int exitCode, long now) {
        var next = restartOrExit(running, exitCode, now).precededBy(new ProgramCommand.UnblockRelease());
        if (isExpected(exitCode)) {
            return next;
        }
        var failure = WorkFailure.exited(running.term(), exitCode);
        return next.precededBy(new ProgramCommand.ReportFailure(failure, policy.mayRestart()));
    }

    private boolean isExpected(int exitCode) {
        return exitCode == 0 && policy.exitZero() == ExitZero.EXPECTED;
    }

    private Transition restartOrExit(Running running, int exitCode, long now) {
        if (!policy.mayRestart()) {
            return to(new Finished(), new ProgramCommand.StepDownAndExit(running.term(), exitCode));
        }
        boolean resetsBackoff = running.stableAt().hasPassed(now) || isExpected(exitCode);
        var earlier = resetsBackoff ? RecentFailures.NONE : running.failures();
        // Every restart must be delayed, but the backoff counts only quick failures, so every exit is counted as one.
        var failures = earlier.plus(/* age= */ Duration.ZERO, /* quick= */ true);
        var delay = failures.restartDelay();
        var restart = new BackingOff(running.term(), failures, Deadline.after(delay, now));
        return !isExpected(exitCode) && policy.exitsOnFailure()
                ? to(failed(running.term(), exitCode, restart, now), new ProgramCommand.RequestHandover(exitCode))
                : to(restart, new ProgramCommand.ReportRestart(exitCode, delay));
    }

    private static Transition to(Phase phase, ProgramCommand... commands) {
        return new Transition(phase, List.of(commands));
    }
}
