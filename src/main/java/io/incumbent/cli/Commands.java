package io.incumbent.cli;

import io.incumbent.run.options.ProgramOptions;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** The entry point of the command-line interface. */
public final class Commands {

    private Commands() {}

    /**
     * Handles a command line. Commands that do not need Quarkus are executed immediately. The options that affect the
     * configuration, {@code --config}, {@code --group} and {@code --port}, are applied to this process as system
     * properties.
     */
    public static Action run(
            List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        // Without options, there is nothing to parse. Not loading picocli saves startup time and memory.
        if (arguments.isEmpty()) {
            return new Action.Serve();
        }
        // The same applies to "run PROGRAM ..." and "run -- PROGRAM ...".
        if (arguments.size() > 1 && arguments.getFirst().equals("run")) {
            var rest = arguments.subList(1, arguments.size());
            if (!rest.getFirst().startsWith("-")) {
                return new Action.Run(ProgramOptions.of(rest), /* quiet= */ false);
            }
            if (rest.size() > 1 && rest.getFirst().equals("--")) {
                return new Action.Run(ProgramOptions.of(rest.subList(1, rest.size())), /* quiet= */ false);
            }
        }
        return new Dispatcher(arguments, environment, out, err).dispatch();
    }
}
