package io.incumbent.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The output and exit code of a command.
 *
 * @param command the command line, for error messages
 * @param exitCode the exit code of the process
 * @param out standard output
 * @param err standard error
 */
public record CommandOutput(String command, int exitCode, String out, String err) {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Runs a command to its end, with the given standard input. */
    public static CommandOutput of(List<String> command, String input) {
        try {
            var out = Files.createTempFile("incumbent-kube", ".out");
            var err = Files.createTempFile("incumbent-kube", ".err");
            try {
                var process = new ProcessBuilder(command)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
                try (var stdin = process.outputWriter()) {
                    stdin.write(input);
                }
                if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    throw new AssertionError("timed out after " + TIMEOUT + ": " + String.join(" ", command));
                }
                return new CommandOutput(
                        String.join(" ", command), process.exitValue(), Files.readString(out), Files.readString(err));
            } finally {
                Files.deleteIfExists(out);
                Files.deleteIfExists(err);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    public boolean succeeded() {
        return exitCode == 0;
    }

    /** Returns standard output followed by standard error. */
    public String combinedOutput() {
        return out + err;
    }

    /**
     * Returns the standard output.
     *
     * @throws AssertionError if the command failed; the message includes its output
     */
    public String expectSuccess() {
        if (!succeeded()) {
            throw new AssertionError("exit code " + exitCode + " from: " + command + "\n" + combinedOutput());
        }
        return out;
    }
}
