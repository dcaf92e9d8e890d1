package io.incumbent.cli;

/** The exit codes that the commands share. They are documented in {@code docs/cli.md}. */
public final class ExitCode {

    public static final int SUCCESS = 0;
    public static final int FAILURE = 1;
    public static final int NO_LEADER = 2;
    public static final int NEEDS_ATTENTION = 2;
    public static final int UNREACHABLE = 3;

    /** The change has not been confirmed, but it may have been made or may still be made. */
    public static final int IN_PROGRESS = 4;

    /** {@code EX_USAGE} in sysexits.h. */
    public static final int USAGE_ERROR = 64;

    /** The usage error of {@code run}, {@code smoke-test} and {@code completion}, which scripts may depend on. */
    public static final int SHELL_USAGE_ERROR = 2;

    private ExitCode() {}
}
