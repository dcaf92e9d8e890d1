package io.incumbent.run.protocol;

import io.incumbent.run.protocol.Event.Message;
import java.util.ArrayList;
import java.util.List;

/** What the supervisor knows about the program's processes. */
public sealed interface Program {

    /** The main process is being started. It receives the pending OS signals as soon as it exists. */
    record Spawning(List<Integer> pendingSignals) implements Program {}

    /** The main process is running. */
    record Foreground(int pid) implements Program {}

    /**
     * The main process has exited with code 0, and may have left a daemon that is still creating its own session.
     *
     * @param session the session of the main process
     * @param checkAt when to check for a daemon, or {@link State#NEVER} if the check is in progress
     * @param exitCode the exit code of the last process that failed in the meantime, or 0. A later success does not
     *     replace it, because the intermediate process of a double fork can be reaped after the daemon.
     */
    record Detaching(int session, long checkAt, int exitCode) implements Program {}

    /** The program has daemonized. The exit code is that of the process that exited last. */
    record Daemon(int exitCode) implements Program {}

    /**
     * A job's main process has exited on its own. Any remaining processes may be finishing its work, such as
     * delivering mail, and do not affect the exit code.
     *
     * @param stopAt when their grace period ends
     */
    record Lingering(int exitCode, long stopAt) implements Program {}

    /** The main process has exited. Any remaining processes do not affect the exit code. */
    record Finished(int exitCode) implements Program {}

    /** Applies the transitions that occur even while the program is stopping. {@link Supervision} makes the rest. */
    default Program after(Event event) {
        return switch (this) {
            case Spawning _ when event instanceof Event.Spawned(var pid) -> new Foreground(pid);
            case Spawning(var pending)
            when event instanceof Message.Signal(var number) && !pending.contains(number) -> {
                var signals = new ArrayList<>(pending);
                signals.add(number);
                yield new Spawning(List.copyOf(signals));
            }
            case Foreground(var mainPid)
            when event instanceof Event.ChildExited(var pid, var exitCode) && pid == mainPid -> new Finished(exitCode);
            case Daemon _ when event instanceof Event.ChildExited exited -> new Daemon(exited.exitCode());
            case Spawning _, Foreground _, Detaching _, Daemon _, Lingering _, Finished _ -> this;
        };
    }
}
