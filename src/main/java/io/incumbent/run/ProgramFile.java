package io.incumbent.run;

import static io.incumbent.run.CommandLineException.NOT_EXECUTABLE;
import static io.incumbent.run.CommandLineException.NOT_FOUND;

import io.incumbent.platform.os.Descriptors;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * Finds the executable for a command in the same way as a shell. File names are raw bytes, as in {@link Launch}. Java's
 * file API cannot represent all of them, so this class calls {@code access(2)} directly.
 */
final class ProgramFile {

    private static final int MAX_SHEBANG_LENGTH = 256;

    private ProgramFile() {}

    /**
     * Returns the path of the executable.
     *
     * @param path the colon-separated directories to search
     * @throws CommandLineException if the command cannot be started
     */
    static String find(String name, String path) {
        var files = name.contains("/")
                ? Stream.of(name)
                : Stream.of(path.split(":")).map(directory -> pathIn(directory, name));
        // Skip directories. A path with "/." appended exists only if it is a directory.
        var candidates = files.filter(file -> Descriptors.exists(file) && !Descriptors.exists(file + "/."))
                .toList();
        if (candidates.isEmpty()) {
            throw new CommandLineException(NOT_FOUND, notFoundMessage(name));
        }
        if (hasCrlfShebang(candidates.getFirst())) {
            throw new CommandLineException(
                    NOT_EXECUTABLE,
                    candidates.getFirst()
                            + " has Windows line endings (CRLF). Convert them to LF, for example with dos2unix.");
        }
        return candidates.stream()
                .filter(Descriptors::isExecutable)
                .findFirst()
                .orElseThrow(() -> new CommandLineException(
                        NOT_EXECUTABLE, candidates.getFirst() + " is not executable. Use chmod +x to fix it."));
    }

    /** Returns the path of a file in a PATH directory. An empty PATH entry means the working directory. */
    private static String pathIn(String directory, String name) {
        return (directory.isEmpty() ? "." : directory) + "/" + name;
    }

    /**
     * Explains why a command was not found, with hints for syntax that only a shell would understand. A hint is never a
     * complete command line, which would repeat any secret in the command and lack the user's options.
     */
    private static String notFoundMessage(String name) {
        if (name.matches("(?s).*\\s.*")) {
            return "'" + name.strip().split("[\\s=]", 2)[0]
                    + "...' was passed as a single argument, and no program has that name."
                    + " If it is a shell command, pass all of it, with its arguments, in one pair of quotes to sh -c."
                    + " Keep your options, and after them write: -- sh -c 'COMMAND'";
        }
        if (name.matches("\\w+=.*")) {
            return "the command starts with a variable assignment. Keep your options, and put env before the"
                    + " command: -- env "
                    + name.replaceFirst("=.*", "=... COMMAND");
        }
        return name + " was not found" + (name.contains("/") ? "" : " in PATH. Specify its full path.");
    }

    /** Returns whether the file is a script whose shebang line has a Windows line ending. */
    private static boolean hasCrlfShebang(String file) {
        try (var content = new FileInputStream(file)) {
            return new String(content.readNBytes(MAX_SHEBANG_LENGTH), StandardCharsets.ISO_8859_1)
                    .matches("(?s)#![^\n]*\r\n.*");
        } catch (IOException _) {
            return false; // A file can be executable without being readable.
        }
    }
}
