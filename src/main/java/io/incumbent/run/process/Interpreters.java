package io.incumbent.run.process;

import static io.incumbent.run.process.CommandLineException.NOT_EXECUTABLE;
import static io.incumbent.run.process.CommandLineException.NOT_FOUND;

import io.incumbent.platform.os.Descriptors;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the chain of interpreters that an executable needs. It reports a problem only if the start is sure to fail, so
 * an unreadable file or a shebang line that is not fully understood passes. Strings hold raw bytes, one per character.
 *
 * @param path the program's PATH variable, if it is set
 * @param directory the directory to which relative paths refer
 */
record Interpreters(Optional<String> path, ProgramDirectory directory) {

    /** The number of bytes in which the kernel looks for the shebang line. */
    private static final int HEADER_LENGTH = 256;

    private static final int MAX_DEPTH = 5;

    /** The kernel passes everything after the interpreter as one argument, and does not treat CR as whitespace. */
    private static final Pattern SHEBANG = Pattern.compile("#![ \t]*([^ \t\n\0]++)[ \t]*+([^\n\0]*?)[ \t]*\n");

    /** Captures the command of {@code env -S}. Does not match if options, quoting or a new PATH affect the search. */
    private static final Pattern SPLIT_STRING = Pattern.compile(
            "(?:-S|--split-string=)\\s*(?:(?!PATH=)\\w+=[^\\s'\"\\\\]*\\s+)*([\\w./][\\w./+-]*)(?:\\s|\\z)");

    /** Shells and Python reject an option that ends with CR. Other interpreters, such as Perl, accept it. */
    private static final Pattern OPTION_WITH_CR =
            Pattern.compile(".*/(?:(?:a|ba|da|k)?sh (?:-[a-zA-Z]*)?|python[\\d.]* (?:-[bBEIOsSu]*)?)\r");

    /** Covers the directories that the implementations of {@code env} search if PATH is not set. */
    private static final String DEFAULT_PATH = "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin";

    /** The reason why a file cannot be executed. The exit code tells a missing interpreter from an unusable one. */
    record Problem(int exitCode, String message) {}

    /** Returns the existing files that a command name can refer to, in search order. */
    List<String> candidates(String name, String searchPath) {
        // An empty PATH entry means the working directory.
        var files = name.contains("/")
                ? Stream.of(name)
                : Stream.of(searchPath.split(":", -1)).map(entry -> (entry.isEmpty() ? "." : entry) + "/" + name);
        return files.filter(file -> exists(file) && !isDirectory(file)).toList();
    }

    private boolean exists(String file) {
        return Descriptors.exists(directory.resolve(file));
    }

    boolean isExecutable(String file) {
        return Descriptors.isExecutable(directory.resolve(file));
    }

    private boolean isDirectory(String file) {
        return exists(file + "/.");
    }

    Optional<Problem> check(String file) {
        return check(file, 0);
    }

    private Optional<Problem> check(String file, int depth) {
        if (depth > MAX_DEPTH) {
            return Optional.empty();
        }
        var header =
                new String(Descriptors.read(directory.resolve(file), 0, HEADER_LENGTH), StandardCharsets.ISO_8859_1);
        boolean isWholeFile = header.length() < HEADER_LENGTH; // The end of the file also ends the shebang line.
        var shebang = SHEBANG.matcher(isWholeFile ? header + "\n" : header);
        if (!shebang.lookingAt()) { // This is not a script, but a binary may need a dynamic loader.
            return ElfLoader.of(directory.resolve(file))
                    .filter(loader -> !exists(loader))
                    .map(loader -> new Problem(
                            NOT_FOUND,
                            file + " needs the dynamic loader " + loader
                                    + ", which was not found. Use a build for this system's C library."));
        }
        var interpreter = shebang.group(1);
        var argument = shebang.group(2);
        if (OPTION_WITH_CR.matcher(interpreter + " " + argument).matches()) {
            return Optional.of(windowsLineEndings(file));
        }
        var problem = checkInterpreter(file, interpreter, depth);
        boolean isEnv = interpreter.equals("/usr/bin/env") || interpreter.equals("/bin/env");
        if (problem.isPresent() || !isEnv) {
            return problem;
        }
        return commandOfEnv(argument).flatMap(name -> checkCommand(file, name, depth));
    }

    private Optional<Problem> checkInterpreter(String script, String interpreter, int depth) {
        if (!exists(interpreter)) {
            return Optional.of(missing(script, interpreter, ""));
        }
        if (!isExecutable(interpreter) || isDirectory(interpreter)) {
            return Optional.of(new Problem(
                    NOT_EXECUTABLE, script + " needs the interpreter " + interpreter + ", which is not executable."));
        }
        return check(interpreter, depth + 1);
    }

    /** Returns the command that {@code env} would run, or empty if its argument is not fully understood. */
    private static Optional<String> commandOfEnv(String argument) {
        var split = SPLIT_STRING.matcher(argument);
        if (split.lookingAt()) {
            return Optional.of(split.group(1));
        }
        return Optional.of(argument).filter(name -> !name.isEmpty() && !name.startsWith("-") && !name.contains("="));
    }

    /** {@code env} tries each candidate in turn, so one that works is enough. */
    private Optional<Problem> checkCommand(String script, String name, int depth) {
        var problems = candidates(name, path.orElse(DEFAULT_PATH)).stream()
                .map(candidate -> checkInterpreter(script, candidate, depth))
                .toList();
        if (problems.isEmpty()) {
            return Optional.of(missing(script, name, name.contains("/") ? "" : " in PATH"));
        }
        return problems.stream().allMatch(Optional::isPresent) ? problems.getFirst() : Optional.empty();
    }

    private static Problem missing(String script, String name, String location) {
        if (name.endsWith("\r")) {
            return windowsLineEndings(script);
        }
        var advice = name.contains(" ")
                ? "To pass arguments to an interpreter, use env -S."
                : "Install it, or correct the #! line.";
        return new Problem(
                NOT_FOUND,
                script + " needs the interpreter " + name + ", which was not found" + location + ". " + advice);
    }

    private static Problem windowsLineEndings(String script) {
        return new Problem(
                NOT_EXECUTABLE,
                script + " has Windows line endings (CRLF). Convert them to LF, for example with dos2unix.");
    }
}
