package io.incumbent.cli.syntax;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The exit codes of the commands, and their meanings as the help and {@code docs/reference/cli.md} show them. */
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

    static int ofUsageError(Command command) {
        return List.of(Command.RUN, Command.SMOKE_TEST, Command.COMPLETION).contains(command)
                ? SHELL_USAGE_ERROR
                : USAGE_ERROR;
    }

    /** Returns the meaning of each exit code, in ascending order. */
    public static Map<Integer, String> meanings(Command command) {
        var codes = new TreeMap<>(ofResults(command));
        codes.put(
                ofUsageError(command),
                command == Command.SMOKE_TEST
                        ? "Invalid command line, or a missing or invalid setting."
                        : "Invalid command line.");
        if (command == Command.STEP_DOWN || command == Command.TRANSFER) {
            codes.put(IN_PROGRESS, "The handover is still in progress, or its outcome is unknown.");
        } else if (command.group == Command.Group.MANAGE
                || List.of(Command.JOBS, Command.QUEUE, Command.RETRY).contains(command)) {
            codes.put(IN_PROGRESS, "The outcome is unknown: the change may have been made.");
        }
        return codes;
    }

    private static Map<Integer, String> ofResults(Command command) {
        return switch (command) {
            case RUN ->
                Map.ofEntries(
                        Map.entry(FAILURE, "Incumbent could not start, for example because of an invalid setting."),
                        Map.entry(69, "An outage or a delay prevented or interrupted the job (--once only)."),
                        Map.entry(70, "Incumbent stopped because of an unrecoverable error."),
                        Map.entry(75, "The job was skipped because of another run (--once only)."),
                        Map.entry(124, "The job exceeded --timeout."),
                        Map.entry(126, "The program is not executable."),
                        Map.entry(127, "The program or its interpreter was not found."),
                        Map.entry(143, "Incumbent was stopped with SIGTERM."));
            case CRON ->
                Map.ofEntries(
                        Map.entry(FAILURE, "Incumbent could not start, for example because the crontab is invalid."),
                        Map.entry(70, "Incumbent stopped because of an unrecoverable error."),
                        Map.entry(143, "Incumbent was stopped with SIGTERM."));
            case CHECK -> Map.of(SUCCESS, "No check failed.", FAILURE, "A check failed.");
            case MIGRATE ->
                Map.of(SUCCESS, "The schema is up to date.", FAILURE, "The migration failed, or a setting is invalid.");
            case RETIRE ->
                Map.of(
                        SUCCESS, "The group is retired.",
                        FAILURE, "The group is unknown or may still be running, or a setting is invalid.",
                        UNREACHABLE, "PostgreSQL did not confirm the command. It is safe to repeat.");
            case STATUS ->
                Map.of(
                        SUCCESS, "There is a leader.",
                        FAILURE, "The instances report different leaders or the wrong group, or a setting is invalid.",
                        NO_LEADER, "There is no leader.",
                        UNREACHABLE, "No instance could be reached or returned its status. The reason is printed.");
            case INSTANCES, HISTORY, STEP_DOWN, TRANSFER, PAUSE, RESUME, CORDON, UNCORDON, SIGNALS, QUEUE, RETRY ->
                Map.of(
                        SUCCESS, "Success.",
                        FAILURE, "The request failed or was rejected. The reason is printed.",
                        UNREACHABLE, "The instance could not be reached.");
            case RUNS, JOBS ->
                Map.of(
                        SUCCESS, "Success.",
                        FAILURE, "The job is unknown, or the request was rejected. The reason is printed.",
                        UNREACHABLE, "PostgreSQL or the instance could not be reached.");
            case LOGS ->
                Map.of(
                        SUCCESS, "The output was printed, whatever the result of the run.",
                        FAILURE, "The run is unknown, or its output is not available. The reason is printed.",
                        UNREACHABLE, "PostgreSQL or the instance could not be reached.");
            case GROUPS ->
                Map.of(
                        SUCCESS, "Success.",
                        FAILURE, "A setting is invalid.",
                        NEEDS_ATTENTION, "A group needs attention (--check only).",
                        UNREACHABLE, "PostgreSQL could not be queried.");
            case OBSERVE -> Map.of(FAILURE, "The observer could not start.");
            case SMOKE_TEST -> Map.of(SUCCESS, "The test passed.", FAILURE, "The test failed.");
            case COPY_TO -> Map.of(SUCCESS, "Success.", FAILURE, "The copy failed. The reason is printed.");
            case COMPLETION, VERSION, HELP -> Map.of(SUCCESS, "Success.");
        };
    }
}
