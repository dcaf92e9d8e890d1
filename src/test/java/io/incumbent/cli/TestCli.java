package io.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.run.options.ProgramOptions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Runs commands in the test's JVM. */
public final class TestCli {

    /** The outcome of a command line and what it printed. */
    public record Result(Action action, String out, String err) {

        public int exitCode() {
            assertThat(action).isInstanceOf(Action.Exit.class);
            return ((Action.Exit) action).code();
        }
    }

    private TestCli() {}

    /** Returns the exit code, or empty if the command would start Quarkus. */
    public static OptionalInt run(
            List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return Commands.run(arguments, environment, out, err) instanceof Action.Exit(int code)
                ? OptionalInt.of(code)
                : OptionalInt.empty();
    }

    public static Result capture(String... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var action = Commands.run(
                List.of(arguments), Map.of(), new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        return new Result(action, out.toString(UTF_8), err.toString(UTF_8));
    }

    /** Parses the arguments that follow {@code run}. */
    public static ProgramOptions programOptions(String... arguments) {
        var result =
                capture(Stream.concat(Stream.of("run"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(result.action()).as(result.err()).isInstanceOf(Action.Run.class);
        return ((Action.Run) result.action()).options();
    }
}
