package io.incumbent.run.supervisor;

import io.incumbent.platform.os.Alarm;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.OpenFileLimit;
import io.incumbent.platform.os.Processes;
import io.incumbent.platform.os.SystemCallException;
import io.incumbent.run.process.Launch;
import io.incumbent.run.protocol.Command;
import io.incumbent.run.protocol.Event;
import io.incumbent.run.protocol.Event.Message;
import io.incumbent.run.protocol.KillMode;
import io.incumbent.run.protocol.Program;
import io.incumbent.run.protocol.State;
import io.incumbent.run.protocol.Supervision;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The supervisor process, which runs between Incumbent and the program. {@link Supervision} makes the decisions, and
 * this class performs the I/O. Incumbent controls it through the {@link ControlPipe}.
 *
 * <p>It is a subreaper: the kernel reparents the program's orphaned processes to it, so it has no children only when
 * the entire program has exited. It stops all of these processes when Incumbent asks it to, when Incumbent exits, and
 * when the deadline passes, regardless of what Incumbent is doing at that time.
 *
 * <p>The main thread runs the state machine and sends SIGKILL. Everything else that can block runs on another thread,
 * so that it cannot delay the deadline. All threads are started first, because the program may later exhaust the
 * process limit. The process has an 8 MB heap and no libraries on its class path.
 */
public final class Supervisor {

    /** The argument that makes the native binary run as the supervisor. */
    public static final String MODE_ARGUMENT = "guard-of-run";

    /** SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2 and SIGTERM, which may be sent to every process of a service. */
    private static final List<Integer> IGNORED_SIGNALS = List.of(1, 2, 3, 10, 12, Kernel.SIGTERM);

    private static final int MAX_QUEUED_EVENTS = 1024;

    private final Supervision supervision;
    private final SupervisorPipes.Connection pipes;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>(MAX_QUEUED_EVENTS);
    private final SupervisorThreads threads = new SupervisorThreads(() -> post(new Message.Kill()));
    private final Alarm alarm = new Alarm();
    private final DeadManSwitch deadManSwitch = new DeadManSwitch(threads::warn);
    private final IntConsumer armMainGroup = DeadManSwitch.prepareForMainGroup();

    // Only the signaler thread, which runs the tasks passed to threads.submit(), uses these two.
    private final Set<ProcessHandle> terminatedOrphans = new HashSet<>();
    private final UndeliveredSignals undelivered = new UndeliveredSignals(threads::warn);

    private volatile @Nullable Launch launch;
    private volatile boolean spawned;
    private volatile boolean reportedListingFailure;

    private Supervisor(Supervision supervision, SupervisorPipes.Connection pipes) {
        this.supervision = supervision;
        this.pipes = pipes;
    }

    /** The end of the supervisor's command line. It is a separate process, so it can receive only strings. */
    record Arguments(String pipeAddress, Duration stopTimeout, boolean once, KillMode killMode) {

        private static final int COUNT = 4;

        List<String> encode() {
            return List.of(pipeAddress, Long.toString(stopTimeout.toNanos()), Boolean.toString(once), killMode.name());
        }

        static Arguments decode(String... commandLine) {
            var values = List.of(commandLine).listIterator(commandLine.length - COUNT);
            return new Arguments(
                    values.next(),
                    Duration.ofNanos(Long.parseLong(values.next())),
                    Boolean.parseBoolean(values.next()),
                    KillMode.valueOf(values.next()));
        }
    }

    /** Runs the supervisor and never returns. */
    public static void main(String... arguments) throws InterruptedException {
        try {
            Runtime.getRuntime().halt(connectAndRun(Arguments.decode(arguments)));
        } catch (IOException | RuntimeException e) {
            // Printing an uncaught exception could block and keep this process alive. Incumbent would then assume that
            // the program is running.
            var threads = new SupervisorThreads(/* killProgram= */ () -> {});
            threads.warn("the supervisor cannot start: " + e);
            threads.flushWarnings();
            Runtime.getRuntime().halt(1);
        }
    }

    private static int connectAndRun(Arguments arguments) throws IOException, InterruptedException {
        // Rename the process so that "killall java" does not kill it.
        try (var processName = new FileOutputStream("/proc/self/comm")) {
            processName.write("incumbent-guard".getBytes(StandardCharsets.US_ASCII));
        }
        Processes.becomeSubreaper();
        Processes.startSession(); // Leave the terminal's session, so that Ctrl-C reaches only Incumbent.
        for (int signal : IGNORED_SIGNALS) {
            Processes.ignoreSignal(signal);
        }
        Processes.restoreDefaultAction(Kernel.SIGCHLD); // If it is ignored, the kernel discards exit codes.
        var pipes = SupervisorPipes.connect(arguments.pipeAddress());
        var supervision = new Supervision(arguments.stopTimeout(), arguments.once(), arguments.killMode());
        // There are no pipes if Incumbent has already exited.
        return pipes.isPresent() ? new Supervisor(supervision, pipes.get()).run() : 0;
    }

    private int run() throws InterruptedException {
        threads.start("control-pipe", this::readMessages);
        threads.start("alarm", this::watchAlarm);
        int exitCode;
        try {
            warmUp();
            exitCode = runStateMachine();
        } catch (RuntimeException | Error e) {
            killAll();
            threads.warn("the supervisor failed: " + e);
            exitCode = Supervision.EXIT_SURVIVORS; // Incumbent checks for remaining processes.
        }
        // The state machine never chooses this exit code while the spawn is in progress.
        if (exitCode == Supervision.EXIT_DEADLINE_EXPIRED && !spawned) {
            pipes.reportNotStarted();
        }
        threads.flushWarnings();
        return exitCode;
    }

    /**
     * Steps through an imaginary run without executing its commands. The JVM links each pattern switch on first use,
     * which would otherwise delay the start of the program or the SIGKILL at its deadline.
     */
    private void warmUp() {
        long deadline = 1;
        State state = new State.Idle();
        for (var event : List.of(new Message.Start(deadline), new Event.Spawned(1), new Message.Terminate())) {
            state = supervision.step(state, event, /* now= */ 0).state();
        }
        state = supervision.step(state, new Event.Tick(), deadline).state();
        var _ = supervision.step(state, new Event.NoChildrenLeft(), deadline);
        var lingering = new State.Running(new Program.Lingering(/* exitCode= */ 0, deadline), deadline);
        var _ = supervision.step(lingering, new Event.Tick(), deadline);
        execute(new Command.KillLeftovers()); // There are no children yet.
    }

    private int runStateMachine() throws InterruptedException {
        State state = new State.Idle();
        while (true) {
            var step = supervision.step(state, events.take(), Kernel.now());
            state = step.state();
            // Set the alarm before spawning, in case this process is suspended between the two steps.
            if (state.wakeAt() != State.NEVER) {
                alarm.set(state.wakeAt());
            }
            for (var command : step.commands()) {
                execute(command);
            }
            if (state instanceof State.Exited(var exitCode)) {
                return exitCode;
            }
        }
    }

    private void execute(Command command) {
        switch (command) {
            case Command.Spawn(var deadline) -> threads.spawn(() -> spawnAndReap(deadline));
            case Command.ArmDeadManSwitch _ ->
                threads.submit("arm the kill switch", () -> deadManSwitch.arm(ProcessTree.groups()));
            case Command.SignalProcess(var pid, var number) ->
                signal(number, () -> ProcessTree.signalChild(pid, number));
            case Command.SignalChildren(var number) -> signal(number, () -> ProcessTree.signalChildren(number));
            case Command.CheckForDaemon(var session) ->
                threads.submitRequired(() -> post(new Event.DaemonChecked(ProcessTree.hasProcessOutside(session))));
            case Command.TerminateAll _ -> signal(Kernel.SIGTERM, ProcessTree::terminateAll);
            case Command.TerminateMain(var pid) -> signal(Kernel.SIGTERM, () -> ProcessTree.terminateChild(pid));
            case Command.TerminateOrphans _ ->
                signal(Kernel.SIGTERM, () -> ProcessTree.terminateNewChildren(terminatedOrphans));
            case Command.ReportJobExit(var exitCode) -> pipes.reportJobExit(exitCode);
            case Command.ReportLeftovers _ ->
                threads.submit("list the remaining processes", () -> report(new Leftovers()));
            case Command.KillLeftovers _ -> killLeftovers();
            case Command.KillAll _ -> killAll();
            case Command.ReportSurvivors _ -> threads.warn(ProcessTree.describeSurvivors(Children.descendants()));
        }
    }

    /** @param sender sends the signal, and returns the processes that did not receive it */
    private void signal(int number, Supplier<List<ProcessHandle>> sender) {
        var description = number == Kernel.SIGTERM ? "send SIGTERM" : "forward an OS signal";
        threads.submit(description, () -> undelivered.report(number, sender.get()));
    }

    private void killLeftovers() {
        try {
            var leftovers = new Leftovers();
            leftovers.kill();
            killAll(); // The snapshot misses a process that was being forked. Kill it before the slow report.
            report(leftovers);
        } catch (RuntimeException e) {
            threads.warn("cannot list the remaining processes: " + e);
        }
    }

    private void report(Leftovers leftovers) {
        leftovers.describe().ifPresent(line -> {
            pipes.reportLeftoversKilled();
            threads.warn(line);
        });
    }

    private void killAll() {
        try {
            var failed = ProcessTree.killAll();
            if (!failed.isEmpty()) {
                threads.submit("report that SIGKILL failed", () -> undelivered.report(Kernel.SIGKILL, failed));
            }
        } catch (RuntimeException e) {
            // Listing the processes failed, for example with too many open files. The state machine repeats KillAll.
            if (!reportedListingFailure) {
                reportedListingFailure = true;
                threads.warn("cannot send SIGKILL, retrying: " + e);
            }
        }
    }

    private void readMessages() {
        var pipe = new DataInputStream(pipes.messages());
        try {
            while (true) {
                var message = ControlPipe.read(pipe);
                if (message instanceof Message.Start) {
                    launch = Launch.read(pipe);
                }
                post(message);
            }
        } catch (IOException e) {
            if (!(e instanceof EOFException)) {
                threads.warn("cannot read from the control pipe: " + e);
            }
            post(new Event.PipeClosed());
        }
    }

    private void watchAlarm() {
        while (true) {
            alarm.await();
            post(new Event.Tick());
        }
    }

    private void spawnAndReap(long deadline) {
        var program = Objects.requireNonNull(launch);
        if (!alarm.resumesProcess()) {
            threads.warn(
                    "timer_create failed or is missing (it requires glibc 2.34). If both Incumbent and incumbent-guard"
                            + " receive SIGSTOP, the program keeps running until one of them is resumed.");
        }
        OptionalInt pid;
        try {
            pid = Spawn.start(program, deadline);
            pid.ifPresent(armMainGroup); // Do this here, because another thread may be scheduled late.
        } catch (IOException | SystemCallException e) {
            threads.warn("cannot start " + program.file() + ": " + e.getMessage());
            post(new Event.SpawnFailed());
            return;
        }
        if (pid.isEmpty()) {
            post(new Event.SpawnSkipped());
            return;
        }
        spawned = true;
        threads.submit("raise the limit on open files for the kill switch", OpenFileLimit::raise);
        post(new Event.Spawned(pid.getAsInt()));
        for (var exit = Processes.awaitChild(); exit.isPresent(); exit = Processes.awaitChild()) {
            post(new Event.ChildExited(exit.get().pid(), exit.get().exitCode()));
        }
        post(new Event.NoChildrenLeft());
    }

    private void post(Event event) {
        try {
            events.put(event);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e); // Nothing interrupts these threads.
        }
    }
}
