package io.incumbent.run.protocol;

import io.incumbent.run.protocol.Event.Message;
import io.incumbent.run.protocol.Program.Daemon;
import io.incumbent.run.protocol.Program.Detaching;
import io.incumbent.run.protocol.Program.Finished;
import io.incumbent.run.protocol.Program.Foreground;
import io.incumbent.run.protocol.Program.Lingering;
import io.incumbent.run.protocol.Program.Spawning;
import io.incumbent.run.protocol.State.AwaitingDeadline;
import io.incumbent.run.protocol.State.Exited;
import io.incumbent.run.protocol.State.Idle;
import io.incumbent.run.protocol.State.Killing;
import io.incumbent.run.protocol.State.Running;
import io.incumbent.run.protocol.State.Terminating;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The supervisor's state machine: a function from a state, an event, and the current time to a new state and a list of
 * commands. It uses no I/O, threads, clocks, or logging.
 *
 * <p>The <em>deadline</em> is the end of the leadership validity period. Incumbent keeps extending it, and the program
 * is killed if it passes. Each event is first applied to the {@link Program}, which tracks the program's processes.
 *
 * @param stopTimeout how long the program has to exit after SIGTERM
 * @param once whether the program is a {@code --once} job, whose remaining processes never count as a daemon
 */
public record Supervision(Duration stopTimeout, boolean once, KillMode killMode) {

    /** How long processes may take to disappear after SIGKILL before they are considered unkillable. */
    public static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    /** The exit code if processes have survived SIGKILL. It is {@code EX_SOFTWARE} from {@code sysexits.h}. */
    public static final int EXIT_SURVIVORS = 70;

    /** The exit code of a shell for a program that cannot be executed. */
    public static final int EXIT_SPAWN_FAILED = 126;

    /**
     * The exit code for an expired leadership validity period. Incumbent cannot infer the expiry from its own deadline,
     * because it may have sent an extension that the supervisor did not read in time.
     */
    public static final int EXIT_DEADLINE_EXPIRED = 192;

    /** The exit code to report instead if the program itself exits with {@link #EXIT_DEADLINE_EXPIRED}. */
    static final int EXIT_REMAPPED = 255;

    /** The maximum time that a daemon is expected to need between forking and creating its own session. */
    static final Duration DAEMONIZE_GRACE = Duration.ofSeconds(1);

    /** How long the processes that outlive a job's main process have to finish. */
    static final Duration LEFTOVER_GRACE = Duration.ofSeconds(5);

    /** How long to wait for a new deadline if the first one had already passed when it was read. */
    static final Duration NEW_DEADLINE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration MIN_KILL_RETRY_DELAY = Duration.ofMillis(1);
    private static final Duration MAX_KILL_RETRY_DELAY = Duration.ofMillis(100);

    /** A step can have two timeouts: {@link #LEFTOVER_GRACE} causes SIGTERM, and a zero stop timeout then SIGKILL. */
    private static final int MAX_TIMEOUTS_PER_STEP = 2;

    /** Returns the nanoseconds until SIGKILL is sent again: the time waited so far, within a minimum and a maximum. */
    public static long killRetryDelay(long waitedNanos) {
        return Math.clamp(waitedNanos, MIN_KILL_RETRY_DELAY.toNanos(), MAX_KILL_RETRY_DELAY.toNanos());
    }

    /**
     * Applies an event, and then any timeout that is due. Timeouts are checked on every event, so a backlog of events
     * cannot delay them.
     */
    public Step step(State state, Event event, long now) {
        var step = switch (state) {
            case Idle _, AwaitingDeadline _ -> beforeStart(state, event, now);
            case Running running -> whileRunning(running, event, now);
            case Terminating terminating -> whileTerminating(terminating, event, now);
            case Killing killing -> whileKilling(killing, event);
            case Exited _ -> Step.to(state);
        };
        for (int i = 0; i < MAX_TIMEOUTS_PER_STEP && now >= step.state().wakeAt(); i++) {
            step = step.then(onTimeout(step.state(), now));
        }
        boolean hadLeftovers = state instanceof Running running && running.program() instanceof Lingering;
        return hadLeftovers ? reportLeftovers(step) : step;
    }

    /** Leftovers are processes that outlive a job's main process. If the step stops them, they are logged first. */
    private static Step reportLeftovers(Step step) {
        return switch (step.state()) {
            case Terminating next ->
                Step.to(next, new Command.ReportLeftovers()).then(step);
            case Killing next -> Step.to(next, new Command.KillLeftovers()).then(step);
            case Idle _, AwaitingDeadline _, Running _, Exited _ -> step;
        };
    }

    private static Step beforeStart(State state, Event event, long now) {
        return switch (event) {
            case Message.Start(var deadline) when now < deadline -> spawn(deadline);
            case Message.Start _ -> Step.to(new AwaitingDeadline(now + NEW_DEADLINE_TIMEOUT.toNanos()));
            case Message.ExtendDeadline(var deadline)
            when state instanceof AwaitingDeadline && now < deadline -> spawn(deadline);
            // If the program were started after this stop request or OS signal, it would miss it, so exit instead. In
            // AwaitingDeadline, only an expired deadline has prevented the start, so the exit code reports that.
            case Message.Signal _, Message.Terminate _, Message.Kill _, Event.PipeClosed _ ->
                Step.to(new Exited(state instanceof Idle ? 0 : EXIT_DEADLINE_EXPIRED));
            case Message.ExtendDeadline _,
                    Event.Tick _,
                    Event.Spawned _,
                    Event.SpawnFailed _,
                    Event.SpawnSkipped _,
                    Event.ChildExited _,
                    Event.NoChildrenLeft _,
                    Event.DaemonChecked _ -> Step.to(state);
        };
    }

    private static Step spawn(long deadline) {
        return Step.to(new Running(new Spawning(List.of()), deadline), new Command.Spawn(deadline));
    }

    private Step whileRunning(Running state, Event event, long now) {
        var program = state.program().after(event);
        var next = new Running(program, state.deadline());
        return switch (event) {
            case Message.ExtendDeadline(var deadline) ->
                Step.to(new Running(program, Math.max(state.deadline(), deadline)), new Command.ArmDeadManSwitch());
            case Message.Signal(var number) -> forward(next, program, number);
            case Message.Terminate _, Event.PipeClosed _ -> terminate(next, now);
            case Message.Kill _ -> kill(program, now);
            case Event.Spawned(var pid) -> onSpawned(next, state.program(), pid);
            // A Running state is never stored with a Finished program, so this event is the exit of the main process.
            case Event.ChildExited(var pid, var exitCode)
            when program instanceof Finished -> onMainExited(next, pid, exitCode, now);
            // A process of a daemonizing program has failed, so keep its exit code. This applies only while Running:
            // once the supervisor is stopping the processes, a nonzero exit code is not a failure.
            case Event.ChildExited(var _, var exitCode)
            when program instanceof Detaching(var session, var checkAt, var _) && exitCode != 0 ->
                Step.to(new Running(new Detaching(session, checkAt, exitCode), state.deadline()));
            // The daemon may have exited since it was found, so its exit code is carried over.
            case Event.DaemonChecked(var found) ->
                found ? Step.to(new Running(new Daemon(exitCodeOf(program)), state.deadline())) : terminate(next, now);
            case Event.SpawnFailed _ -> Step.to(new Exited(EXIT_SPAWN_FAILED));
            case Event.SpawnSkipped _ -> Step.to(new Exited(EXIT_DEADLINE_EXPIRED));
            case Event.NoChildrenLeft _ -> Step.to(new Exited(exitCodeOf(program)));
            case Message.Start _, Event.Tick _, Event.ChildExited _ -> Step.to(next);
        };
    }

    private Step onMainExited(Running state, int pid, int exitCode, long now) {
        if (once && now < state.deadline()) {
            var lingering = new Lingering(exitCode, now + LEFTOVER_GRACE.toNanos());
            return Step.to(new Running(lingering, state.deadline()), new Command.ReportJobExit(exitCodeOf(lingering)));
        }
        boolean mayHaveDaemonized = exitCode == 0 && !once;
        return mayHaveDaemonized
                ? Step.to(new Running(new Detaching(pid, now + DAEMONIZE_GRACE.toNanos(), 0), state.deadline()))
                : terminate(state, now);
    }

    private Step whileTerminating(Terminating state, Event event, long now) {
        var program = state.program().after(event);
        var next = new Terminating(program, state.deadline(), state.killAt());
        return switch (event) {
            case Message.ExtendDeadline(var deadline) ->
                Step.to(
                        new Terminating(program, Math.max(state.deadline(), deadline), state.killAt()),
                        new Command.ArmDeadManSwitch());
            case Message.Signal(var number) -> forward(next, program, number);
            case Message.Kill _ -> kill(program, now);
            case Event.Spawned(var pid) -> onSpawned(next, state.program(), pid).then(sigterm(next));
            // Once the main process is gone, each exit can leave new orphans, which have not received SIGTERM yet.
            case Event.ChildExited _
            when killMode == KillMode.MIXED && !(program instanceof Foreground) -> sigterm(next);
            case Event.SpawnFailed _ -> Step.to(new Exited(EXIT_SPAWN_FAILED));
            case Event.SpawnSkipped _ -> Step.to(new Exited(EXIT_DEADLINE_EXPIRED));
            case Event.NoChildrenLeft _ -> Step.to(new Exited(exitCodeOf(program)));
            case Message.Start _,
                    Message.Terminate _,
                    Event.PipeClosed _,
                    Event.Tick _,
                    Event.ChildExited _,
                    Event.DaemonChecked _ -> Step.to(next);
        };
    }

    private static Step whileKilling(Killing state, Event event) {
        var program = state.program().after(event);
        var next = new Killing(program, state.expired(), state.waited(), state.retryAt());
        return switch (event) {
            case Event.Spawned _ -> Step.to(next, new Command.KillAll());
            case Event.SpawnFailed _ ->
                Step.to(new Exited(state.expired() ? EXIT_DEADLINE_EXPIRED : EXIT_SPAWN_FAILED));
            case Event.SpawnSkipped _ -> Step.to(new Exited(EXIT_DEADLINE_EXPIRED));
            case Event.NoChildrenLeft _ ->
                Step.to(new Exited(state.expired() ? EXIT_DEADLINE_EXPIRED : exitCodeOf(program)));
            case Message _, Event.PipeClosed _, Event.Tick _, Event.ChildExited _, Event.DaemonChecked _ ->
                Step.to(next);
        };
    }

    private Step onTimeout(State state, long now) {
        return switch (state) {
            case AwaitingDeadline _ -> Step.to(new Exited(EXIT_DEADLINE_EXPIRED));
            // Before the deadline, Running times out only when DAEMONIZE_GRACE or LEFTOVER_GRACE ends.
            case Running(Detaching detaching, var deadline)
            when now < deadline ->
                Step.to(
                        new Running(new Detaching(detaching.session(), State.NEVER, detaching.exitCode()), deadline),
                        new Command.ArmDeadManSwitch(),
                        new Command.CheckForDaemon(detaching.session()));
            case Running running
            when running.program() instanceof Lingering && now < running.deadline() -> terminate(running, now);
            case Running running -> killAtDeadline(running.program(), now);
            case Terminating terminating ->
                now >= terminating.deadline()
                        ? killAtDeadline(terminating.program(), now)
                        : kill(terminating.program(), now);
            case Killing killing
            when killing.waited() >= KILL_TIMEOUT.toNanos() ->
                Step.to(new Exited(EXIT_SURVIVORS), new Command.KillAll(), new Command.ReportSurvivors());
            case Killing killing -> sendKill(killing.program(), killing.expired(), killing.waited(), now);
            case Idle _, Exited _ -> Step.to(state);
        };
    }

    private Step terminate(Running state, long now) {
        return sigterm(new Terminating(state.program(), state.deadline(), now + stopTimeout.toNanos()));
    }

    private static Step onSpawned(State next, Program previous, int pid) {
        var commands = new ArrayList<Command>();
        if (previous instanceof Spawning(var pendingSignals)) {
            for (int number : pendingSignals) {
                commands.add(new Command.SignalProcess(pid, number));
            }
        }
        return new Step(next, List.copyOf(commands));
    }

    private static Step forward(State next, Program program, int number) {
        return switch (program) {
            case Spawning _ -> Step.to(next); // The signal is pending until the main process exists.
            case Foreground(var pid) -> Step.to(next, new Command.SignalProcess(pid, number));
            case Detaching _, Daemon _, Lingering _, Finished _ -> Step.to(next, new Command.SignalChildren(number));
        };
    }

    private Step sigterm(Terminating next) {
        boolean mixed = killMode == KillMode.MIXED;
        return switch (next.program()) {
            case Spawning _ -> Step.to(next); // The main process receives SIGTERM as soon as it exists.
            case Foreground(var pid) ->
                Step.to(next, mixed ? new Command.TerminateMain(pid) : new Command.TerminateAll());
            case Detaching _, Daemon _, Lingering _, Finished _ ->
                Step.to(next, mixed ? new Command.TerminateOrphans() : new Command.TerminateAll());
        };
    }

    private static Step kill(Program program, long now) {
        return sendKill(program, /* expired= */ false, /* waited= */ 0, now);
    }

    private static Step killAtDeadline(Program program, long now) {
        return sendKill(program, /* expired= */ true, /* waited= */ 0, now);
    }

    private static Step sendKill(Program program, boolean expired, long waited, long now) {
        long delay = killRetryDelay(waited);
        return Step.to(new Killing(program, expired, waited + delay, now + delay), new Command.KillAll());
    }

    private static int exitCodeOf(Program program) {
        int exitCode = switch (program) {
            case Finished(var code) -> code;
            case Lingering lingering -> lingering.exitCode();
            case Daemon(var code) -> code;
            case Detaching detaching -> detaching.exitCode();
            // The kernel did not report the exit of the main process, so do not claim that it succeeded.
            case Spawning _, Foreground _ -> EXIT_REMAPPED;
        };
        return exitCode == EXIT_DEADLINE_EXPIRED ? EXIT_REMAPPED : exitCode;
    }

    /** The result of applying one event: the new state and the commands to execute, in order. */
    public record Step(State state, List<Command> commands) {

        static Step to(State state, Command... commands) {
            return new Step(state, List.of(commands));
        }

        /** Returns the state of the next step, with the commands of both steps. */
        Step then(Step next) {
            var all = new ArrayList<>(commands);
            all.addAll(next.commands);
            return new Step(next.state, List.copyOf(all));
        }
    }
}
