package io.incumbent.run.process;

import java.nio.charset.StandardCharsets;

/** Thrown when the program on the command line cannot be run. The one-line message explains the fix. */
public final class CommandLineException extends RuntimeException {

    public static final int NOT_EXECUTABLE = 126;
    public static final int NOT_FOUND = 127;

    private final int exitCode;

    /** @param message the message as raw bytes, one per character, which this constructor decodes as UTF-8 */
    CommandLineException(int exitCode, String message) {
        super(new String(message.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
        this.exitCode = exitCode;
    }

    /** Returns the exit code, which follows shell conventions. */
    public int exitCode() {
        return exitCode;
    }
}
