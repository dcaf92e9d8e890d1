package io.incumbent.run.protocol;

/** An action that the state machine asks the supervisor to perform. */
public sealed interface Command {

    /** Starts the program unless the deadline has passed, and reports the result as an {@link Event}. */
    record Spawn(long deadline) implements Command {}

    /**
     * Makes the kernel kill the program's current process groups if the supervisor dies. {@link Spawn} already does
     * this for the group of the main process.
     */
    record ArmDeadManSwitch() implements Command {}

    /** Sends an OS signal to the main process. */
    record SignalProcess(int pid, int number) implements Command {}

    /** Sends an OS signal to the processes that were reparented to the supervisor. */
    record SignalChildren(int number) implements Command {}

    /** Checks whether any process has left the POSIX session of the main process, as a daemon does. */
    record CheckForDaemon(int session) implements Command {}

    /** Sends SIGTERM to all processes. */
    record TerminateAll() implements Command {}

    /** Sends SIGTERM to the main process only. */
    record TerminateMain(int pid) implements Command {}

    /** Sends SIGTERM to the processes that were reparented to the supervisor, unless they have already received it. */
    record TerminateOrphans() implements Command {}

    /** Notifies Incumbent that a job's first process has exited on its own, which determines the job's outcome. */
    record ReportJobExit(int exitCode) implements Command {}

    /** Logs the processes that have outlived a job's first process, and are about to receive SIGTERM. */
    record ReportLeftovers() implements Command {}

    /** Kills and logs the processes that have outlived a job's first process. One pass does both, to avoid a delay. */
    record KillLeftovers() implements Command {}

    /** Sends SIGKILL to all processes. One pass can miss a process that is just being forked. */
    record KillAll() implements Command {}

    /** Logs the processes that SIGKILL did not stop. */
    record ReportSurvivors() implements Command {}
}
