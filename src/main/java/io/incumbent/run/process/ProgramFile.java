package io.incumbent.run.process;

import static io.incumbent.run.process.CommandLineException.NOT_EXECUTABLE;
import static io.incumbent.run.process.CommandLineException.NOT_FOUND;

import java.util.Optional;

/**
 * Finds the executable for a command in the same way as a shell. File names are raw bytes, as in {@link Launch}. Java's
 * file API cannot represent all of them, so this class calls {@code access(2)} directly.
 */
final class ProgramFile {

    private static final String DEFAULT_PATH = "/usr/bin:/bin";

    private ProgramFile() {}

    /**
     * Returns the path of the executable, which may be relative to the directory.
     *
     * @param path the colon-separated directories to search, if PATH is set
     * @throws CommandLineException if the command cannot be started
     */
    static String find(String name, Optional<String> path, ProgramDirectory directory) {
        directory.check();
        var interpreters = new Interpreters(path, directory);
        var candidates = interpreters.candidates(name, path.orElse(DEFAULT_PATH));
        if (candidates.isEmpty()) {
            throw new CommandLineException(NOT_FOUND, notFoundMessage(name));
        }
        var executable = candidates.stream().filter(interpreters::isExecutable).findFirst();
        if (executable.isEmpty()) {
            // A problem with the interpreter is reported first, because chmod alone would not fix it.
            var file = candidates.getFirst();
            var message = interpreters.check(file).map(Interpreters.Problem::message);
            throw new CommandLineException(
                    NOT_EXECUTABLE, message.orElse(file + " is not executable. Use chmod +x to fix it."));
        }
        var problem = interpreters.check(executable.get());
        if (problem.isPresent()) {
            throw new CommandLineException(
                    problem.get().exitCode(), problem.get().message());
        }
        return executable.get();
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
}
