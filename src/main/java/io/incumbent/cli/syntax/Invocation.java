package io.incumbent.cli.syntax;

import io.incumbent.cli.output.StatusFormatter;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** A parsed command and the streams for its output. {@code group} is the value of {@code --group}. */
public record Invocation(
        Command command, ParseResult parsed, Optional<String> group, PrintStream out, PrintStream err) {

    public boolean has(String option) {
        return parsed.hasMatchedOption(option);
    }

    public <T> Optional<T> option(String name, Class<T> type) {
        return Optional.ofNullable(parsed.matchedOption(name)).map(option -> type.cast(option.getValue()));
    }

    /** Returns the duration if the option is a time that was given as a duration before now. */
    public Optional<Duration> age(String name) {
        return option(name, Object.class)
                .filter(Instant.class::isInstance)
                .flatMap(_ -> OptionValues.age(
                        parsed.matchedOption(name).originalStringValues().getLast()));
    }

    public List<String> urls() {
        return parsed.matchedOptionValue(Options.URL, List.of());
    }

    public Optional<String> argument() {
        return argument(0);
    }

    public Optional<String> argument(int index) {
        return Optional.ofNullable(parsed.matchedPositional(index)).map(argument -> argument.getValue());
    }

    /** Returns the values of a positional argument that can be repeated. */
    public List<String> arguments() {
        return parsed.matchedPositionalValue(0, List.of());
    }

    public boolean wantsJson() {
        return has(Options.JSON)
                || option(Options.OUTPUT, String.class).filter("json"::equals).isPresent();
    }

    /** Prints a result in the requested format. The text must end with a line break. */
    public void print(Object json, String text) {
        out.print(wantsJson() ? json + System.lineSeparator() : text);
    }

    /** Names the group on the first line of the text output. */
    public void printGroup(String name) {
        out.print(wantsJson() ? "" : StatusFormatter.groupLine(name));
    }

    /** Names the group on standard error, so that the standard output of a list starts with its column headings. */
    public void printGroupOfList(String name) {
        err.print(wantsJson() ? "" : StatusFormatter.groupLine(name));
    }

    public void warn(String message) {
        err.println("incumbent: " + message);
    }

    public ParameterException usageError(String message) {
        return new ParameterException(parsed.commandSpec().commandLine(), message);
    }

    /** Throws a usage error if one of the options is present, saying that it cannot be used with {@code conflict}. */
    public void reject(String conflict, List<String> options) {
        for (var option : options) {
            if (has(option)) {
                throw usageError("%s cannot be combined with %s.".formatted(option, conflict));
            }
        }
    }
}
