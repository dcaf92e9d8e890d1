package io.incumbent.cli.syntax;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import io.incumbent.platform.config.Resources;
import io.incumbent.platform.logging.LogText;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Builds the parser and the help. It uses picocli's programmatic API, because annotations would have to be processed on
 * every start, and would need reflection in the native binary.
 */
public final class CommandTree {

    private static final String DESCRIPTION = """
            Leader election and failover for your application.

            Without a command, incumbent starts an instance. The instance serves the HTTP API and the web UI on port \
            8080, and health probes and metrics on port 9000.""";

    private static final String FOOTER = """

            Essential settings:
              INCUMBENT_DATABASE_URL        PostgreSQL, such as postgresql://db/incumbent
              INCUMBENT_DATABASE_USERNAME   The PostgreSQL role
              INCUMBENT_DATABASE_PASSWORD   Its password
              INCUMBENT_REDIS_HOSTS         Redis or Valkey, such as redis://cache:6379
              INCUMBENT_ELECTION_GROUP      The name of your service (required)

            To run without Redis, set INCUMBENT_ELECTION_LEASE_STORE=postgresql.

            Settings come from environment variables, the --config files, and .env and config/application.properties \
            in the working directory, in that order of precedence.

            Examples:
              incumbent check --config settings.properties
              incumbent --config settings.properties --group orders

            Run 'incumbent help COMMAND' for the options and exit codes of a command.
            For a container health check, use 'incumbent status --quiet'.
            See docs/reference/configuration.md for all settings and docs/README.md for the manual.""";

    private CommandTree() {}

    public static CommandLine complete() {
        return of(List.of(Command.values()));
    }

    /** Builds a tree that can parse the arguments. If they start with a command, the other commands are left out. */
    public static CommandLine forArguments(List<String> arguments) {
        var first = arguments.stream().findFirst().flatMap(Command::named);
        return first.isPresent() ? of(List.of(first.get())) : complete();
    }

    public static String version() {
        return "incumbent " + Resources.readString("/incumbent-version").strip();
    }

    /** Prints an error in the command line, with suggestions for a typo, and returns the exit code. */
    public static int reportUsageError(ParameterException error, PrintStream err) {
        var command = error.getCommandLine().getCommandSpec();
        var message = String.valueOf(error.getMessage());
        if (error instanceof UnmatchedArgumentException unmatched) {
            if (command.parent() == null && !unmatched.isUnknownOption()) {
                message = "Unknown command: '%s'"
                        .formatted(unmatched.getUnmatched().getFirst());
            }
            var suggestions = unmatched.getSuggestions().stream().limit(3).toList();
            message += suggestions.isEmpty() ? "" : ". Did you mean " + String.join(" or ", suggestions) + "?";
        }
        err.println("incumbent: " + LogText.oneLine(LogText.withoutCredentials(message)));
        err.printf("Run '%s --help' for usage.%n", command.qualifiedName());
        return command.exitCodeOnInvalidInput();
    }

    private static CommandLine of(List<Command> commands) {
        var root = CommandSpec.create().name("incumbent").exitCodeOnInvalidInput(ExitCode.USAGE_ERROR);
        Options.ofInstance().forEach(root::add);
        root.usageMessage()
                .customSynopsis(
                        "incumbent [--config=FILE]... [--group=NAME] [--port=PORT]",
                        "       incumbent COMMAND [OPTIONS]")
                .descriptionHeading("%n")
                .description(lines(DESCRIPTION))
                .optionListHeading("%nOptions:%n")
                .sortOptions(false)
                .commandListHeading("")
                .footer(lines(FOOTER));
        commands.forEach(command -> root.addSubcommand(command.commandName(), specOf(command)));
        // An argument that starts with @ is data, not the name of a file with more arguments.
        var parser = new CommandLine(root).setExpandAtFiles(false);
        parser.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, _ -> commandList());
        return parser;
    }

    private static CommandSpec specOf(Command command) {
        var spec = CommandSpec.create().exitCodeOnInvalidInput(ExitCode.ofUsageError(command));
        Options.of(command).forEach(spec::add);
        var exitCodes = new LinkedHashMap<String, String>();
        ExitCode.meanings(command).forEach((code, meaning) -> exitCodes.put(code.toString(), meaning));
        spec.usageMessage()
                .descriptionHeading("%n")
                .description(lines(command.description()))
                .parameterListHeading("%nArguments:%n")
                .optionListHeading("%nOptions:%n")
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(exitCodes)
                .footerHeading("%nExamples:%n")
                .footer(lines(command.examples.indent(2)));
        if (command == Command.RUN) {
            spec.usageMessage().customSynopsis("incumbent run [OPTIONS] [--] COMMAND [ARGUMENTS...]");
            spec.parser().stopAtPositional(true).overwrittenOptionsAllowed(true);
        }
        return spec;
    }

    private static String commandList() {
        var text = new StringBuilder();
        for (var group : Command.Group.values()) {
            text.append("%n%s:%n".formatted(group.heading));
            for (var command : Command.values()) {
                if (command.group == group) {
                    text.append("  %-12s%s%n".formatted(command.commandName(), command.summary));
                }
            }
        }
        return text.toString();
    }

    private static String[] lines(String text) {
        return text.lines().toArray(String[]::new);
    }
}
