package io.incumbent.run.protocol;

/** A request that Incumbent sends to the supervisor through the control pipe. */
public sealed interface Message extends Event {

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
