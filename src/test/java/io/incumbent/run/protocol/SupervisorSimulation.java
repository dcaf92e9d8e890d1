package io.incumbent.run.protocol;

import io.incumbent.run.protocol.Event.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Runs the supervisor's state machine in virtual time, against a model of Incumbent and of a process tree. A seed
 * determines the program's behavior and all faults. A violated invariant throws an {@link AssertionError}.
 */
final class SupervisorSimulation {

    private static final long MILLISECOND = 1_000_000;
    private static final long NEVER = State.NEVER;
    private static final long MAX_KILL_DELAY = 100 * MILLISECOND;
    private static final long END_OF_TIME = Duration.ofMinutes(3).toNanos();
    private static final int MAIN_PID = 100;

    private record Action(long time, long sequence, Runnable task) {}

    private record ModelProcess(int pid, int parent, boolean daemon, boolean ignoresSigterm, boolean unkillable) {}

    private final SplittableRandom random;
    private final Supervision machine;
    private final long stopTimeout;
    private final boolean once;
    private final boolean mixed;
    private final Queue<Action> agenda =
            new PriorityQueue<>(Comparator.comparingLong(Action::time).thenComparingLong(Action::sequence));
    private final Queue<Event> inbox = new ArrayDeque<>();
    private final List<ModelProcess> processes = new ArrayList<>();
    private State state = new State.Idle();
    private long now;
    private long sequence;
    private long suspendedUntil;
    private int nextPid = MAIN_PID;

    // What has happened so far. The invariants use these facts instead of the state machine's own state.
    private long deadline;
    private long stopRequestedAt = NEVER;
    private long firstKillAt = NEVER;
    private long lastKillAt;
    private long mainExitedAt = NEVER;
    private long graceEndsAt = NEVER;
    private boolean jobExitReported;
    private boolean leftoversReported;
    private boolean newOrphans;
    private boolean killRequested;
    private boolean spawnRequested;
    private boolean spawning;
    private boolean terminated;
    private boolean expired;
    private boolean daemonized;
    private boolean survivorsReported;
    private int expectedExitCode = Supervision.EXIT_DEADLINE_EXPIRED;

    SupervisorSimulation(long seed) {
        random = new SplittableRandom(seed);
        stopTimeout = upTo(4000);
        once = chance(30);
        mixed = chance(40);
        machine = new Supervision(Duration.ofNanos(stopTimeout), once, mixed ? KillMode.MIXED : KillMode.CONTROL_GROUP);
    }

    /** Runs until the supervisor exits, and returns its exit code. */
    int run() {
        scheduleIncumbent();
        if (chance(40)) {
            after(upTo(8000), () -> suspendedUntil = now + upTo(15_000));
        }
        while (true) {
            if (state instanceof State.Exited(var exitCode)) {
                checkExit(exitCode);
                return exitCode;
            }
            // The alarm resumes a stopped process, but it cannot resume a suspended machine. This models the latter.
            long stepAt = Math.max(inbox.isEmpty() ? state.wakeAt() : now, suspendedUntil);
            var action = agenda.peek();
            now = Math.max(now, Math.min(stepAt, action == null ? NEVER : action.time()));
            check(now < END_OF_TIME, "every wait has a limit");
            if (action != null && action.time() <= now) {
                agenda.remove().task().run();
            } else {
                step(inbox.isEmpty() ? new Event.Tick() : inbox.remove());
            }
        }
    }

    /** Messages arrive in order, but can be late or lost. Incumbent eventually exits or freezes. */
    private void scheduleIncumbent() {
        long arrival = chance(20) ? upTo(4000) : 0;
        send(arrival, new Message.Start(3000 * MILLISECOND));
        long sentAt = 0;
        for (int remaining = random.nextInt(15); remaining > 0; remaining--) {
            sentAt += upTo(1000);
            arrival = Math.max(arrival, sentAt + (chance(10) ? upTo(4000) : 0));
            Message message = switch (random.nextInt(25)) {
                case 0 -> new Message.Kill();
                case 1, 2 -> new Message.Terminate();
                case 3, 4 -> new Message.Signal(1);
                default -> new Message.ExtendDeadline(sentAt + 3000 * MILLISECOND);
            };
            if (!chance(10)) {
                send(arrival, message);
            }
        }
        if (chance(50)) {
            send(arrival + upTo(1000), new Event.PipeClosed());
        }
    }

    private void send(long delay, Event event) {
        after(delay, () -> inbox.add(event));
    }

    private void step(Event event) {
        observe(event);
        var step = machine.step(state, event, now);
        state = step.state();
        step.commands().forEach(this::execute);
        check(jobExitReported == (graceEndsAt != NEVER), "only a job that exits on its own has a result");
        check(leftoversReported == (jobExitReported && (terminated || firstKillAt != NEVER)), "leftovers are reported");
        if (spawnRequested && !(state instanceof State.Exited)) {
            checkProgress();
        }
    }

    private void observe(Event event) {
        switch (event) {
            case Message.Start(var time) -> deadline = time;
            case Message.ExtendDeadline(var time) -> deadline = Math.max(deadline, time);
            case Message.Terminate _, Event.PipeClosed _ -> stopRequestedAt = Math.min(stopRequestedAt, now);
            case Message.Kill _ -> killRequested = true;
            case Event.Spawned _, Event.SpawnSkipped _ -> spawning = false;
            case Event.SpawnFailed _ -> {
                spawning = false;
                expectedExitCode = Supervision.EXIT_SPAWN_FAILED;
            }
            case Event.DaemonChecked(var found) -> daemonized = found && !terminated && firstKillAt == NEVER;
            case Event.ChildExited(var pid, var exitCode) -> {
                boolean failedOnItsOwn =
                        exitCode != 0 && mainExitedAt != NEVER && stopRequestedAt == NEVER && firstKillAt == NEVER;
                if (pid == MAIN_PID || daemonized || (failedOnItsOwn && !once)) {
                    expectedExitCode =
                            exitCode == Supervision.EXIT_DEADLINE_EXPIRED ? Supervision.EXIT_REMAPPED : exitCode;
                }
                if (pid == MAIN_PID) {
                    mainExitedAt = now;
                    if (once && stopRequestedAt == NEVER && firstKillAt == NEVER && now < deadline) {
                        graceEndsAt = now + 5000 * MILLISECOND;
                    } else if (once || exitCode != 0) {
                        stopRequestedAt = Math.min(stopRequestedAt, now);
                    }
                }
                newOrphans = mainExitedAt != NEVER;
            }
            case Message.Signal _, Event.Tick _, Event.NoChildrenLeft _ -> {}
        }
        if (now >= graceEndsAt || (event instanceof Event.DaemonChecked(var found) && !found)) {
            stopRequestedAt = Math.min(stopRequestedAt, now);
        }
    }

    private long killDueAt() {
        return killRequested ? 0 : Math.min(deadline, stopRequestedAt == NEVER ? NEVER : stopRequestedAt + stopTimeout);
    }

    private void checkProgress() {
        check(state.wakeAt() > now, "the supervisor does not spin");
        if (firstKillAt == NEVER) {
            check(now < killDueAt() && state.wakeAt() <= killDueAt(), "processes are killed on time");
            check(terminated || spawning || stopRequestedAt == NEVER, "processes receive SIGTERM");
            check(!mixed || !terminated || !newOrphans, "orphans receive SIGTERM");
            check(terminated || state.wakeAt() <= graceEndsAt, "the grace period ends on time");
        } else {
            check(state.wakeAt() <= lastKillAt + MAX_KILL_DELAY, "SIGKILL is repeated");
        }
    }

    private void checkExit(int exitCode) {
        if (survivorsReported) {
            check(exitCode == Supervision.EXIT_SURVIVORS, "the exit code is correct");
            return;
        }
        check(processes.isEmpty() && !spawning, "no process outlives the supervisor unreported");
        check(exitCode == (expired ? Supervision.EXIT_DEADLINE_EXPIRED : expectedExitCode), "the exit code is correct");
    }

    private void execute(Command command) {
        switch (command) {
            case Command.Spawn(var notAfter) -> {
                check(!spawnRequested && now < deadline && notAfter <= deadline, "the program starts once, in time");
                spawnRequested = true;
                spawning = true;
                after(chance(15) ? upTo(6000) : upTo(5), () -> spawn(notAfter));
            }
            case Command.TerminateAll _ -> {
                check(!mixed, "mixed mode spares the other processes");
                terminate(!terminated, _ -> true);
            }
            case Command.TerminateMain(var pid) ->
                terminate(mixed && !terminated && pid == MAIN_PID, process -> process.pid() == pid);
            case Command.TerminateOrphans _ -> {
                check(mainExitedAt != NEVER, "mixed mode spares the other processes");
                newOrphans = false;
                terminate(mixed, process -> processes.stream().noneMatch(other -> other.pid() == process.parent()));
            }
            case Command.ReportJobExit(var exitCode) -> {
                check(!jobExitReported && exitCode == expectedExitCode, "the exit code is correct");
                jobExitReported = true;
            }
            case Command.ReportLeftovers _, Command.KillLeftovers _ -> {
                check(!leftoversReported && !terminated && firstKillAt == NEVER, "leftovers are reported first");
                leftoversReported = true;
                if (command instanceof Command.KillLeftovers) {
                    killAll();
                }
            }
            case Command.KillAll _ -> killAll();
            case Command.CheckForDaemon _ -> {
                check(now - mainExitedAt >= Supervision.DAEMONIZE_GRACE.toNanos(), "a daemon has time to detach");
                send(upTo(5), new Event.DaemonChecked(processes.stream().anyMatch(ModelProcess::daemon)));
            }
            case Command.ReportSurvivors _ -> {
                check(processes.stream().anyMatch(ModelProcess::unkillable), "the supervisor gives up only if it must");
                survivorsReported = true;
            }
            case Command.ArmDeadManSwitch _, Command.SignalProcess _, Command.SignalChildren _ -> {}
        }
    }

    private void terminate(boolean allowed, Predicate<ModelProcess> recipients) {
        check(stopRequestedAt != NEVER && allowed, "SIGTERM is sent once, for a reason");
        terminated = true;
        processes.stream()
                .filter(recipients)
                .filter(process -> !process.ignoresSigterm() && !process.unkillable())
                .forEach(process -> after(upTo(2000), () -> exit(process, 143)));
    }

    private void killAll() {
        if (firstKillAt == NEVER) {
            check(now >= killDueAt(), "processes are not killed early");
            firstKillAt = now;
            expired = !killRequested && now >= deadline;
        }
        lastKillAt = now;
        for (var process : processes) {
            boolean missed = chance(20); // It was forked while the processes were being listed.
            if (!process.unkillable() && !missed) {
                after(upTo(3), () -> exit(process, 137));
            }
        }
    }

    private void spawn(long notAfter) {
        if (now >= notAfter || chance(3)) {
            inbox.add(now >= notAfter ? new Event.SpawnSkipped() : new Event.SpawnFailed());
            return;
        }
        inbox.add(new Event.Spawned(MAIN_PID));
        fork(0, false);
    }

    private void fork(int parent, boolean daemon) {
        var process = new ModelProcess(nextPid++, parent, daemon, chance(30), chance(2));
        processes.add(process);
        if (!process.unkillable() && chance(60)) {
            int exitCode =
                    List.of(0, 0, 0, 3, Supervision.EXIT_DEADLINE_EXPIRED).get(random.nextInt(5));
            after(upTo(5000), () -> exit(process, exitCode));
        }
        while (nextPid < MAIN_PID + 8 && chance(55)) {
            after(upTo(1000), () -> {
                if (processes.contains(process)) {
                    fork(process.pid(), daemon || chance(50));
                }
            });
        }
    }

    private void exit(ModelProcess process, int exitCode) {
        if (processes.remove(process)) {
            inbox.add(new Event.ChildExited(process.pid(), exitCode));
            if (processes.isEmpty()) {
                inbox.add(new Event.NoChildrenLeft());
            }
        }
    }

    private void after(long delay, Runnable task) {
        agenda.add(new Action(now + delay, sequence++, task));
    }

    private long upTo(long millis) {
        return random.nextLong(millis * MILLISECOND);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private void check(boolean condition, String invariant) {
        if (!condition) {
            throw new AssertionError("violated: " + invariant + " (at " + now + " ns, in " + state + ")");
        }
    }
}
