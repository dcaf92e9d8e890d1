package io.incumbent.run.protocol;

import io.incumbent.run.protocol.Event.Message;

/** The state of the supervisor. Times are in nanoseconds. The <em>deadline</em> is when the program must be killed. */
public sealed interface State {

    long NEVER = Long.MAX_VALUE;

    /** Returns when the next {@link Event.Tick} is due, or {@link #NEVER}. */
    default long wakeAt() {
        return switch (this) {
            case Idle _, Exited _ -> NEVER;
            case AwaitingDeadline(long giveUpAt) -> giveUpAt;
            case Running(Program.Detaching detaching, long deadline) -> Math.min(deadline, detaching.checkAt());
            case Running(Program.Lingering lingering, long deadline) -> Math.min(deadline, lingering.stopAt());
            case Running running -> running.deadline();
            case Terminating terminating -> Math.min(terminating.deadline(), terminating.killAt());
            case Killing killing -> killing.retryAt();
        };
    }

    /** Waits for {@link Message.Start}, for as long as Incumbent is running. No program exists yet. */
    record Idle() implements State {}

    /**
     * Waits for a new deadline, because the first one had passed when it was read. If the supervisor was slow to start,
     * a newer one is usually next in the pipe.
     */
    record AwaitingDeadline(long giveUpAt) implements State {}

    /** Waits for the program to exit, until the deadline. */
    record Running(Program program, long deadline) implements State {}

    /** Waits for the processes to exit after SIGTERM, until the stop timeout or the deadline. */
    record Terminating(Program program, long deadline, long killAt) implements State {}

    /**
     * Waits for the processes to exit after SIGKILL, for up to {@link Supervision#KILL_TIMEOUT}.
     *
     * @param expired whether the deadline was the reason for killing them
     * @param waited the sum of the delays between the attempts. Unlike elapsed time, it does not grow while the
     *     supervisor is suspended, so a suspension cannot make the supervisor give up early.
     */
    record Killing(Program program, boolean expired, long waited, long retryAt) implements State {}

    /** The supervisor must exit with this code. */
    record Exited(int exitCode) implements State {}
}
