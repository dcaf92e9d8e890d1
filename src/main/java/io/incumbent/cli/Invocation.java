package io.incumbent.cli;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** A parsed command and the streams for its output. {@code group} is the value of {@code --group}. */
record Invocation(Command command, ParseResult parsed, Optional<String> group, PrintStream out, PrintStream err) {

    boolean has(String option) {
        return parsed.hasMatchedOption(option);
    }

    <T> Optional<T> option(String name, Class<T> type) {
        return Optional.ofNullable(parsed.matchedOption(name)).map(option -> type.cast(option.getValue()));
    }

    List<String> urls() {
        return parsed.matchedOptionValue(Options.URL, List.of());
    }

    /** Returns the value of the command's first positional argument. */
    Optional<String> argument() {
        return argument(0);
    }

    Optional<String> argument(int index) {
        return Optional.ofNullable(parsed.matchedPositional(index)).map(argument -> argument.getValue());
    }

    /** Returns the values of a positional argument that can be repeated. */
    List<String> arguments() {
        return parsed.matchedPositionalValue(0, List.of());
    }

    boolean wantsJson() {
        return has(Options.JSON)
                || option(Options.OUTPUT, String.class).filter("json"::equals).isPresent();
    }

    /** Prints a result in the requested format. The text must end with a line break. */
    void print(Object json, String text) {
        out.print(wantsJson() ? json + System.lineSeparator() : text);
    }

    /** Names the group on the first line of the text output. */
    void printGroup(String name) {
        out.print(wantsJson() ? "" : StatusFormatter.groupLine(name));
    }

    /** Names the group on standard error, so that the standard output of a list starts with its column headings. */
    void printGroupOfList(String name) {
        err.print(wantsJson() ? "" : StatusFormatter.groupLine(name));
    }

    void warn(String message) {
        err.println("incumbent: " + message);
    }

    ParameterException usageError(String message) {
        return new ParameterException(parsed.commandSpec().commandLine(), message);
    }

    /** Fails with a usage error if one of the options is present. */
    void reject(String reason, List<String> options) {
        for (var option : options) {
            if (has(option)) {
                throw usageError("%s cannot be combined with %s.".formatted(option, reason));
            }
        }
    }
}
