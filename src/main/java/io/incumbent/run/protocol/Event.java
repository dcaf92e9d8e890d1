package io.incumbent.run.protocol;

/** An input to the state machine: a {@link Message} from Incumbent, or something that the supervisor has observed. */
public sealed interface Event {

    /** A request that Incumbent sends to the supervisor through the control pipe. */
    sealed interface Message extends Event {

        /** Starts the program, which may run until the deadline. */
        record Start(long deadline) implements Message {}

        /** Moves the deadline after a lease renewal. */
        record ExtendDeadline(long deadline) implements Message {}

        /** Forwards an OS signal to the program's main process. */
        record Signal(int number) implements Message {}

        /** Sends SIGTERM according to the {@link KillMode}, and SIGKILL to all processes after the stop timeout. */
        record Terminate() implements Message {}

        /** Kills all of the program's processes immediately. */
        record Kill() implements Message {}
    }

    /** Time has passed. A tick is required at {@link State#wakeAt}, and harmless at any other time. */
    record Tick() implements Event {}

    /** The control pipe was closed, which means that Incumbent has exited. */
    record PipeClosed() implements Event {}

    /** The main process has started. This event precedes every {@link ChildExited}. */
    record Spawned(int pid) implements Event {}

    record SpawnFailed() implements Event {}

    /** The program was not started, because the deadline passed just before the system call. */
    record SpawnSkipped() implements Event {}

    /** The main process, or a process that was reparented to the supervisor, has exited. */
    record ChildExited(int pid, int exitCode) implements Event {}

    /** The supervisor has no children. It is a subreaper, so the entire program has exited. */
    record NoChildrenLeft() implements Event {}

    /** The response to {@link Command.CheckForDaemon}. */
    record DaemonChecked(boolean found) implements Event {}
}
