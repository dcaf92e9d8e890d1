package io.incumbent.run.lifecycle;

/** How a recorded run ended. */
public sealed interface RunResult {

    /**
     * The job ended on its own.
     *
     * @param leftoversKilled whether processes outlived the job's main process and had to be stopped
     */
    record Exited(int exitCode, boolean leftoversKilled) implements RunResult {}

    /** The job was stopped because it ran for longer than {@code --timeout}. */
    record TimedOut() implements RunResult {}

    /** The job was stopped because this instance could not renew its leadership. */
    record LostLeadership() implements RunResult {}

    /** The job was stopped for a shutdown or a switchover. */
    record Stopped() implements RunResult {}

    /** The run was recorded, but the term ended before the job could start. */
    record NotStarted() implements RunResult {}
}
