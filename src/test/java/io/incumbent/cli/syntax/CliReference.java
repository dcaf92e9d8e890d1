package io.incumbent.cli.syntax;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the reference sections of {@code docs/reference/cli.md} from the help text. The handwritten introduction is
 * preserved. Unlike {@code --help}, the page describes shared options once, and leaves the exit codes and the use of
 * PostgreSQL to its introduction.
 */
final class CliReference {

    static final Path PAGE = Path.of("docs/reference/cli.md");

    private static final String MARKER =
            "<!-- The rest of this page is generated from the help text. To update it, run: make generate -->";

    /** Identifies an option across commands. Options with the same name can have different meanings. */
    private record Option(String syntax, String description) {

        static Option of(OptionSpec option) {
            var value = option.arity().max() > 0 ? "=" + option.paramLabel() : "";
            var syntax = Stream.of(option.names()).collect(joining("`, `", "`", value + "`"));
            return new Option(syntax, String.join(" ", option.description()));
        }
    }

    private CliReference() {}

    /** Regenerates the page. Run by {@code make generate}. */
    public static void main(String... args) throws IOException {
        Files.writeString(PAGE, generate());
    }

    static String generate() throws IOException {
        var commands = CommandTree.complete().getSubcommands();
        var shared = sharedOptions(commands);
        var page = new StringBuilder(introduction()).append(MARKER).append("\n\n");
        page.append("## Commands\n\n| Command | Description |\n|---|---|\n");
        for (var command : Command.values()) {
            page.append("| [`%1$s`](#incumbent-%1$s) | %2$s |\n".formatted(command.commandName(), command.summary));
        }
        page.append("\n## Shared options\n\n| Option | Commands | Description |\n|---|---|---|\n");
        shared.forEach((option, users) -> page.append("| %s | %s | %s |\n"
                .formatted(option.syntax(), describe(users, List.copyOf(commands.keySet())), option.description())));
        commands.forEach((name, command) ->
                page.append("\n## incumbent %s\n\n```text\n%s```\n".formatted(name, ownHelp(command, shared))));
        return page.toString();
    }

    /** Returns the options that several commands have, each with the names of those commands. */
    private static Map<Option, List<String>> sharedOptions(Map<String, CommandLine> commands) {
        var users = new LinkedHashMap<Option, List<String>>();
        commands.forEach((name, command) -> command.getCommandSpec()
                .options()
                .forEach(option -> users.computeIfAbsent(Option.of(option), _ -> new ArrayList<>())
                        .add(name)));
        users.values().removeIf(names -> names.size() == 1);
        return users;
    }

    /** Lists the commands that have an option, or the ones that lack it if that list is shorter. */
    private static String describe(List<String> users, List<String> all) {
        var others = all.stream().filter(name -> !users.contains(name)).toList();
        if (others.isEmpty()) {
            return "All";
        }
        return others.size() < users.size() ? "All except " + asCode(others) : asCode(users);
    }

    private static String asCode(List<String> names) {
        return names.stream().collect(joining("`, `", "`", "`"));
    }

    /** Returns the help of a command without the parts that the page has elsewhere. It modifies the command. */
    private static String ownHelp(CommandLine command, Map<Option, List<String>> shared) {
        var spec = command.getCommandSpec();
        var usage = spec.usageMessage();
        usage.customSynopsis(command.getHelp().synopsis(0).strip());
        List.copyOf(spec.options()).stream()
                .filter(option -> shared.containsKey(Option.of(option)))
                .forEach(spec::remove);
        if (spec.options().isEmpty()) {
            usage.optionListHeading("");
        }
        usage.exitCodeListHeading("").exitCodeList(Map.of());
        usage.description(String.join("\n", usage.description())
                .replace(Command.DATABASE_FALLBACK, "")
                .strip()
                .lines()
                .toArray(String[]::new));
        return command.getUsageMessage(Ansi.OFF).stripIndent();
    }

    private static String introduction() throws IOException {
        var page = Files.readString(PAGE);
        int end = page.indexOf(MARKER);
        if (end < 0) {
            throw new IllegalStateException(PAGE + " must contain this line: " + MARKER);
        }
        return page.substring(0, end);
    }
}
