package io.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.client.LocalInstance;
import io.incumbent.cli.http.InstanceTls;
import io.incumbent.cli.smoke.SmokeTestCommand;
import io.incumbent.cli.syntax.Command;
import io.incumbent.cli.syntax.CommandTree;
import io.incumbent.cli.syntax.CronArguments;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.cli.syntax.RunOptions;
import io.incumbent.platform.config.file.ConfigOption;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.run.portable.PortableCopy;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses a command line with picocli and executes the commands that do not need Quarkus. */
final class Dispatcher {

    private final List<String> arguments;
    private final Map<String, String> environment;
    private final PrintStream out;
    private final PrintStream err;

    Dispatcher(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        this.arguments = arguments;
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    Action dispatch() {
        try {
            var root = CommandTree.forArguments(arguments).parseArgs(arguments.toArray(String[]::new));
            var leaf = root.hasSubcommand() ? root.subcommand() : root;
            if (root.isUsageHelpRequested() || leaf.isUsageHelpRequested()) {
                return printHelp(leaf.commandSpec().commandLine());
            }
            if (root.isVersionHelpRequested()) {
                return print(CommandTree.version());
            }
            var files = configFiles(root);
            // `incumbent check` must not fail here for a missing file, because it reports that as a failed check.
            boolean isCheck = leaf.commandSpec().name().equals(Command.CHECK.commandName());
            if (isCheck) {
                ConfigOption.setUnchecked(files);
            } else {
                ConfigOption.set(files);
            }
            group(root).ifPresent(name -> System.setProperty(LocalInstance.GROUP_KEY, name));
            return root.hasSubcommand() ? execute(invocation(root)) : withPort(root, new Action.Serve());
        } catch (ParameterException e) {
            return new Action.Exit(CommandTree.reportUsageError(e, err));
        } catch (CommandFailure e) {
            return fail(e.exitCode(), e.reason());
        } catch (ConfigurationException e) {
            boolean isSmokeTest = arguments.getFirst().equals(Command.SMOKE_TEST.commandName());
            return fail(isSmokeTest ? ExitCode.SHELL_USAGE_ERROR : ExitCode.FAILURE, InstanceTls.explain(e));
        }
    }

    private Invocation invocation(ParseResult root) {
        var parsed = root.subcommand();
        var command = Command.named(parsed.commandSpec().name()).orElseThrow();
        var invocation = new Invocation(command, parsed, group(root), out, err);
        if (root.hasMatchedOption(Options.PORT)) {
            throw invocation.usageError(
                    command == Command.OBSERVE
                            ? "Put --port after 'observe'."
                            : "--port applies only to starting an instance, not to a command.");
        }
        if (command.group == Command.Group.MONITOR && root.hasMatchedOption(Options.GROUP)) {
            throw invocation.usageError("This command covers all groups. For one group, use 'incumbent status'.");
        }
        // Unless "run" comes first, the native binary would apply the program's -X and -D options to itself.
        if (command == Command.RUN && !arguments.getFirst().equals(command.commandName())) {
            throw invocation.usageError("Put the options after 'run', as in: incumbent run --config FILE -- COMMAND");
        }
        return invocation;
    }

    /** Returns the values of {@code --config}, from before and after the name of the command. */
    private static List<Path> configFiles(ParseResult root) {
        return Stream.iterate(root, Objects::nonNull, ParseResult::subcommand)
                .flatMap(parsed -> parsed.matchedOptionValue(Options.CONFIG, List.<Path>of()).stream())
                .toList();
    }

    /** Returns the value of {@code --group}, which can come before or after the name of the command. */
    private static Optional<String> group(ParseResult root) {
        var beforeCommand = root.matchedOptionValue(Options.GROUP, (String) null);
        return Optional.ofNullable(
                root.hasSubcommand()
                        ? root.subcommand().matchedOptionValue(Options.GROUP, beforeCommand)
                        : beforeCommand);
    }

    private static Action withPort(ParseResult parsed, Action action) {
        if (parsed.hasMatchedOption(Options.PORT)) {
            Integer port = parsed.matchedOption(Options.PORT).getValue();
            System.setProperty("quarkus.http.port", port.toString());
        }
        return action;
    }

    private Action execute(Invocation invocation) {
        return switch (invocation.command()) {
            case RUN -> new Action.Run(RunOptions.read(invocation), invocation.has(Options.QUIET));
            case CRON -> new Action.Cron(CronArguments.readCron(invocation));
            case CHECK ->
                new Action.Check(
                        invocation.wantsJson(), invocation.has(Options.ALL), CronArguments.readCheck(invocation));
            case MIGRATE -> new Action.Migrate();
            case RETIRE -> retire(invocation);
            case GROUPS -> new Action.ListGroups(invocation.wantsJson(), invocation.has(Options.CHECK));
            case OBSERVE -> withPort(invocation.parsed(), new Action.Observe());
            case STATUS,
                    INSTANCES,
                    HISTORY,
                    STEP_DOWN,
                    TRANSFER,
                    PAUSE,
                    RESUME,
                    CORDON,
                    UNCORDON,
                    SIGNALS,
                    QUEUE,
                    RETRY ->
                // Of these commands, only status has --quiet.
                invocation.has(Options.QUIET) ? checkHealth(invocation) : new CommandTarget(invocation).choose();
            case RUNS, LOGS, JOBS -> new CommandTarget(invocation).chooseForJobs();
            case SMOKE_TEST -> smokeTest(invocation);
            case COPY_TO -> copyTo(invocation);
            case COMPLETION -> print(AutoComplete.bash("incumbent", CommandTree.complete()));
            case VERSION -> print(CommandTree.version());
            case HELP -> help(invocation);
        };
    }

    private static Action retire(Invocation invocation) {
        if (invocation.group().isEmpty()) {
            throw invocation.usageError("Specify the group to retire with --group.");
        }
        return new Action.Retire(invocation.option(Options.REASON, String.class).orElse(""));
    }

    /** Checks silently whether the local instance is a healthy leader or standby, for container health checks. */
    private static Action checkHealth(Invocation invocation) {
        invocation.reject(
                "--quiet, which checks only the local instance and prints nothing",
                List.of(Options.URL, Options.TOKEN_FILE, Options.CA_FILE, Options.JSON, Options.OUTPUT));
        try {
            return switch (LocalInstance.probeHealth()) {
                case HEALTHY -> new Action.Exit(ExitCode.SUCCESS);
                case UNHEALTHY -> new Action.Exit(ExitCode.FAILURE);
                case OBSERVER -> checkWithoutProbes(/* observerResponds= */ true);
                case NOTHING_OF_THIS_GROUP -> checkWithoutProbes(/* observerResponds= */ false);
            };
        } catch (IOException | RuntimeException e) {
            return new Action.Exit(ExitCode.FAILURE); // The configuration is invalid.
        }
    }

    /**
     * Checks the health when no instance of the group serves health probes. If the settings describe an instance, it
     * may be {@code incumbent run}, whose health only PostgreSQL shows. Otherwise, an observer must respond.
     */
    private static Action checkWithoutProbes(boolean observerResponds) {
        return LocalInstance.hasInstanceSettings()
                ? new Action.QueryHealth(observerResponds)
                : new Action.Exit(observerResponds ? ExitCode.SUCCESS : ExitCode.FAILURE);
    }

    private Action smokeTest(Invocation invocation) {
        if (invocation.arguments().equals(List.of("settings"))) {
            return new Action.TestSettings(); // This is the only smoke test that needs Quarkus.
        }
        var variables = new HashMap<>(ConfigOption.entries());
        variables.putAll(environment);
        return new Action.Exit(
                new SmokeTestCommand(variables, ServiceAccount.MOUNTED, out, err).run(invocation.arguments()));
    }

    private Action copyTo(Invocation invocation) {
        var directory = invocation.argument().orElseThrow();
        if (directory.isBlank()) {
            throw invocation.usageError("DIRECTORY is empty. Example: incumbent copy-to /.incumbent");
        }
        try {
            PortableCopy.write(Path.of(directory));
            return new Action.Exit(ExitCode.SUCCESS);
        } catch (IOException e) {
            return fail(ExitCode.FAILURE, String.valueOf(e.getMessage()));
        }
    }

    private Action help(Invocation invocation) {
        var tree = CommandTree.complete();
        var name = invocation.argument();
        var command = name.isPresent() ? tree.getSubcommands().get(name.get()) : tree;
        if (command == null) {
            throw new UnmatchedArgumentException(tree, List.of(name.orElseThrow()));
        }
        return printHelp(command);
    }

    private Action printHelp(CommandLine command) {
        command.usage(new PrintWriter(out, true, UTF_8));
        return new Action.Exit(ExitCode.SUCCESS);
    }

    private Action print(String text) {
        out.println(text);
        return new Action.Exit(ExitCode.SUCCESS);
    }

    private Action.Exit fail(int exitCode, String message) {
        err.println("incumbent: " + message);
        return new Action.Exit(exitCode);
    }
}
