package io.incumbent.run.crontab;

import io.incumbent.platform.time.CronTimes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The columns of a job's line.
 *
 * @param schedule five fields or one shortcut
 * @param text the command and its input, as written
 */
record JobLine(List<String> schedule, Optional<String> user, String text) {

    private static final Pattern SPACES = Pattern.compile("[ \\t]+");
    private static final int FIELDS = 5;

    private static final Pattern START = Pattern.compile("-?[@*~\\d]");
    private static final Pattern SIXTH_FIELD = Pattern.compile("\\*|[?\\d][-\\d,/]*+(?:[ \\t]|$)");
    private static final Pattern ROOT = Pattern.compile("root(?:[ \\t]|$)");

    /** With this option, cronie sends mail only after a failure. */
    private static final Pattern MAIL_OPTION = Pattern.compile("^-n(?:[ \\t]+|$)");

    private static final Pattern IN_COMMENT = Pattern.compile(
            "[#\\s]++-?(?:@(?:reboot|midnight|[a-z]+ly)|(?:[-\\d*~?/,]++\\s++){3}[-\\w*~?/,]++\\s++[-\\w*~?/,]++)\\s++\\S");

    /** Returns whether a comment is a job that has been commented out. */
    static boolean isInComment(String comment) {
        return IN_COMMENT.matcher(comment).lookingAt();
    }

    /** @param line a line without leading spaces that is neither a comment nor an assignment */
    static JobLine parse(String line, boolean system) throws LineException {
        if (!START.matcher(line).lookingAt()) {
            throw new LineException(
                    line.startsWith("export ")
                            ? "a crontab is not a shell script. Remove 'export'."
                            : "expected a job, a variable or a comment. A job starts with its schedule, and cannot"
                                    + " continue on the next line.");
        }
        // With a leading hyphen, cronie does not log the job's start.
        var entry = line.startsWith("-") ? line.substring(1) : line;
        int count = entry.startsWith("@") ? 1 : FIELDS;
        var columns = List.of(SPACES.split(entry, count + 1));
        if (count == 1) {
            verifyShortcut(columns.getFirst());
        }
        if (columns.size() <= count) {
            throw incomplete(system);
        }
        var schedule = columns.subList(0, count);
        var rest = columns.getLast();
        if (SIXTH_FIELD.matcher(rest).lookingAt()) {
            throw new LineException("the schedule has too many fields. Specify the minute, hour, day of month, month"
                    + " and day of week, without seconds or years.");
        }
        if (!system) {
            if (ROOT.matcher(rest).lookingAt()) {
                throw new LineException("the command starts with a user name. If the file has a user column, as"
                        + " /etc/crontab does, add --system.");
            }
            return new JobLine(schedule, Optional.empty(), commandOf(rest, false));
        }
        var userAndText = SPACES.split(rest, 2);
        var text = commandOf(userAndText.length > 1 ? userAndText[1] : "", true);
        return new JobLine(schedule, Optional.of(userAndText[0]), text);
    }

    private static void verifyShortcut(String word) throws LineException {
        if (word.equals("@reboot")) {
            throw new LineException("@reboot is not supported, because it applies to one host and not to the group."
                    + " Leave the line in the host's own crontab, or use 'incumbent run' to keep a program running"
                    + " on the leader.");
        }
        if (!CronTimes.shortcuts().contains(word)) {
            throw new LineException(
                    "unknown shortcut. Specify five fields or one of %s.".formatted(String.join(", ", CronTimes.shortcuts())));
        }
    }

    private static String commandOf(String text, boolean system) throws LineException {
        var command = MAIL_OPTION.matcher(text).replaceFirst("");
        if (command.isBlank()) {
            throw incomplete(system);
        }
        return command;
    }

    private static LineException incomplete(boolean system) {
        return new LineException(
                system
                        ? "the job is incomplete. Specify five time fields, a user and a command, or omit --system if"
                                + " the file has no user column."
                        : "the job is incomplete. Specify five time fields and a command.");
    }

    /** Identifies the line, regardless of its position and of the spaces around its columns. */
    Digest digest() {
        return Digest.of(String.join(" ", schedule), user.orElse(""), text.trim());
    }
}
