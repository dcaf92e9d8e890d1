package io.incumbent.cli.client;

import io.incumbent.cli.syntax.ExitCode;

/** Ends a command with a message for the user and an exit code. */
public final class CommandFailure extends RuntimeException {

    private final int exitCode;

    /** Creates a failure with one of the codes in {@link ExitCode}. */
    public CommandFailure(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Ends a command whose change may have been made, or may still be made. */
    public static CommandFailure outcomeUnknown(String cause) {
        return new CommandFailure(
                ExitCode.IN_PROGRESS, "the request was not confirmed, but it may have been processed. Cause: " + cause);
    }

    public int exitCode() {
        return exitCode;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
