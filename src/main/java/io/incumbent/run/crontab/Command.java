package io.incumbent.run.crontab;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The end of a job's line, split at the first unescaped {@code %} into the shell's command and its input. */
record Command(String text, String input) {

    /** Linux accepts at most 128 KiB for one argument, including its terminator. */
    static final int MAX_BYTES = 128 * 1024 - 1;

    /** Writing this much to an empty pipe never blocks. */
    static final int MAX_INPUT_BYTES = 4096;

    private static final Pattern DATE_FORMAT = Pattern.compile("[\\s\"']\\+[\"']?\\z");

    static Command parse(String line, Consumer<String> warnings) throws LineException {
        var text = new StringBuilder();
        boolean dropsBackslash = false;
        int index = 0;
        for (; index < line.length() && line.charAt(index) != '%'; index++) {
            if (line.startsWith("\\%", index) || line.startsWith("\\\\", index)) {
                index++;
                dropsBackslash |= line.charAt(index) == '\\';
            }
            text.append(line.charAt(index));
        }
        boolean hasInput = index < line.length();
        var command = new Command(text.toString(), hasInput ? inputOf(line.substring(index + 1)) : "");
        command.verify();
        if (dropsBackslash) {
            warnings.accept("two backslashes in the command become one, as in Debian's cron, whereas cronie keeps"
                    + " both. To be independent of this, move the command into a script.");
        }
        if (hasInput && DATE_FORMAT.matcher(text).find()) {
            warnings.accept("the command ends at the first %, as in cron, which seems to be part of a date format."
                    + " Write \\% instead.");
        }
        return command;
    }

    /** Unlike in the command, a backslash cannot be escaped here. */
    private static String inputOf(String text) {
        var input = new StringBuilder();
        for (int index = 0; index < text.length(); index++) {
            if (text.startsWith("\\%", index)) {
                input.append('%');
                index++;
            } else {
                input.append(text.charAt(index) == '%' ? '\n' : text.charAt(index));
            }
        }
        // Cron completes the last line, unless it is empty or has only backslashes.
        boolean isComplete =
                input.substring(input.lastIndexOf("\n") + 1).chars().allMatch(c -> c == '\\');
        return isComplete ? input.toString() : input + "\n";
    }

    private void verify() throws LineException {
        if (text.isBlank()) {
            throw new LineException("the job has no command before the first %. Add one, or write \\% instead.");
        }
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new LineException("the command exceeds the limit of 128 KiB. Move it into a script.");
        }
        if (input.getBytes(StandardCharsets.UTF_8).length > MAX_INPUT_BYTES) {
            throw new LineException(
                    "the input after the percent sign exceeds the limit of 4,096 bytes. Redirect it from a file.");
        }
    }
}
