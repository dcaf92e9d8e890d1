package io.incumbent.app;

import io.incumbent.api.connection.AcceptedConnections;
import io.incumbent.app.command.CheckCommand;
import io.incumbent.app.command.DatabaseElectionSource;
import io.incumbent.app.command.GroupsCommand;
import io.incumbent.app.command.HealthCommand;
import io.incumbent.app.command.JobsCommand;
import io.incumbent.app.command.MigrateCommand;
import io.incumbent.app.command.RetireCommand;
import io.incumbent.app.command.SettingsTestCommand;
import io.incumbent.app.startup.ConsoleSetup;
import io.incumbent.app.startup.DnsCache;
import io.incumbent.app.startup.ExitMessage;
import io.incumbent.app.startup.Launcher;
import io.incumbent.app.startup.StartupErrorMessage;
import io.incumbent.app.startup.StartupSettings;
import io.incumbent.cli.Action;
import io.incumbent.cli.Commands;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.ConsoleOutput;
import io.incumbent.platform.logging.ConsoleOutput.LogStream;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.NameService;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.PortableLayout;
import io.incumbent.run.process.ProcessAge;
import io.incumbent.run.supervisor.Supervisor;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** The entry point. Selects the command to run, and reports startup failures in a single line. */
@QuarkusMain
public final class Main {

    private static final String POLLER_MODE = "jdk.pollerMode";

    private Main() {}

    public static void main(String... args) throws InterruptedException {
        if (args.length > 0 && args[0].equals(Supervisor.MODE_ARGUMENT)) {
            Supervisor.main(args); // This never returns.
        }
        if (isRunCommand(args)) {
            ProcessAge.start();
        }
        configureRuntime();
        if (isRunCommand(args)) {
            ConsoleSetup.queueOutput(LogStream.STDERR); // Even a usage error must not block a cron job on its output.
        }
        // Run CLI commands before validating the environment, so that an unknown variable does not fail a container
        // health check.
        perform(Commands.run(readArguments(args), System.getenv(), System.out, System.err), args);
    }

    private static void configureRuntime() {
        // Set the default locale first, so that text formatted for SQL, HTTP, or commands never uses the digits and
        // case rules of the host's locale.
        Locale.setDefault(Locale.ROOT);
        // By default, virtual threads that wait for a socket are woken by pollers that are virtual threads themselves.
        // In a native binary, such a poller occasionally misses its wakeup and never runs again. Every PostgreSQL call
        // on the affected sockets then times out until a restart, although the response has arrived. See
        // https://github.com/oracle/graal/issues/13787 for the same symptom. Set the mode before any socket is used.
        System.setProperty(POLLER_MODE, System.getProperty(POLLER_MODE, "SYSTEM_THREADS"));
        DnsCache.configure();
        if (PortableLayout.current().isPresent()) {
            NameService.useHostsFileThenDns();
            // Nothing is written there, but Netty creates /tmp if the image has none, or else logs a warning.
            System.setProperty("io.netty.tmpdir", "/");
        }
        AcceptedConnections.enable();
    }

    private static void perform(Action action, String... args) {
        switch (action) {
            case Action.Exit(int code) -> System.exit(code);
            case Action.Serve() -> {
                ConsoleSetup.queueOutput(LogStream.STDOUT);
                StartupSettings.prepareToStart();
                StartupSettings.checkConfigFiles();
                Launcher.serve(RunMode.SERVE, Optional.empty(), Main::exit);
            }
            case Action.Run(var options, boolean quiet) -> {
                ConsoleSetup.setVerbosity(quiet);
                StartupSettings.prepareToStart();
                RunCommand.launch(options, args);
            }
            case Action.Cron(var options) -> {
                ConsoleSetup.queueOutput(LogStream.STDOUT);
                StartupSettings.prepareToStart();
                CronCommand.launch(options);
            }
            case Action.Observe() -> {
                ConsoleSetup.queueOutput(LogStream.STDOUT);
                StartupSettings.prepareToStart();
                StartupSettings.useObserverProfile();
                StartupSettings.checkConfigFiles();
                StartupSettings.allowReadOnlySessions();
                Launcher.serve(RunMode.OBSERVE, Optional.empty(), Main::exit);
            }
            case Action.ListGroups options -> {
                StartupSettings.prepareToStart();
                StartupSettings.logToStandardError();
                StartupSettings.checkConfigFiles();
                StartupSettings.allowReadOnlySessions();
                queryDatabase(GroupsCommand.class, bean -> bean.run(options));
            }
            case Action.Retire(var reason) -> {
                StartupSettings.prepareToStart();
                StartupSettings.logToStandardError();
                StartupSettings.checkConfigFiles();
                queryDatabase(RetireCommand.class, bean -> bean.run(reason));
            }
            case Action.Migrate() -> {
                StartupSettings.prepareToStart();
                StartupSettings.checkConfigFiles();
                Launcher.runCommand(RunMode.MIGRATE, MigrateCommand.class, MigrateCommand::run, Main::exit);
            }
            case Action.Check options -> CheckCommand.launch(options);
            case Action.TestSettings() -> SettingsTestCommand.launch();
            case Action.QueryDatabase(var command) -> {
                StartupSettings.prepareToStart();
                StartupSettings.logToStandardError();
                StartupSettings.ignoreWorkingDirectory();
                queryDatabase(DatabaseElectionSource.class, command);
            }
            case Action.QueryJobs(var command, boolean readOnly) -> {
                StartupSettings.prepareToStart();
                StartupSettings.logToStandardError();
                StartupSettings.checkConfigFiles();
                if (readOnly) {
                    StartupSettings.allowReadOnlySessions();
                }
                queryDatabase(JobsCommand.class, bean -> bean.run(command));
            }
            case Action.VerifyInstance(var command) -> {
                StartupSettings.logToStandardError();
                StartupSettings.checkConfigFiles();
                queryDatabase(DatabaseElectionSource.class, command);
            }
            case Action.QueryHealth(boolean observerResponds) -> {
                ConsoleSetup.discardOutput();
                StartupSettings.logToStandardError();
                StartupSettings.ignoreWorkingDirectory();
                if (observerResponds) {
                    StartupSettings.allowReadOnlySessions();
                }
                queryDatabase(HealthCommand.class, bean -> bean.run(observerResponds));
            }
        }
    }

    private static <T> void queryDatabase(Class<T> bean, ToIntFunction<? super T> command) {
        System.setProperty("incumbent.query.timeout", "10s"); // The first query of a new process is slow.
        Launcher.runCommand(RunMode.STATUS, bean, command, Main::exit);
    }

    private static boolean isRunCommand(String... args) {
        return args.length > 0 && args[0].equals("run");
    }

    /**
     * Returns all arguments as text. For {@code incumbent run}, a native binary passes only the word {@code run} to
     * {@code main}, so the arguments are read from the kernel instead.
     */
    private static List<String> readArguments(String... args) {
        if (isRunCommand(args) && Kernel.isAvailable()) {
            return ProgramOptions.rawArguments(args).stream()
                    .map(raw -> new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                    .toList();
        }
        return decodeArguments(List.of(args));
    }

    /** Reads the arguments again as UTF-8 if the host's locale could not decode them. */
    private static List<String> decodeArguments(List<String> arguments) {
        var decoded = Kernel.hasDecodingErrors(arguments)
                ? Kernel.readProcSelf("cmdline", StandardCharsets.UTF_8)
                : arguments;
        return decoded.subList(decoded.size() - arguments.size(), decoded.size());
    }

    /** Runs when Quarkus has stopped. The cause is null unless it has failed. */
    static void exit(int code, Throwable cause) {
        ConsoleOutput.beginExit();
        if (cause != null && !isCausedByShutdown(cause)) {
            var explanation = StartupErrorMessage.explain(cause);
            if (explanation.isEmpty()) {
                Log.of(Main.class).fatal("startup failed", cause);
            }
            ExitMessage.printStartupError(explanation.orElseGet(() -> StartupErrorMessage.rootCause(cause)));
        }
        // In development mode, the JVM outlives the application, which stops at every live reload.
        if (LaunchMode.current() != LaunchMode.DEVELOPMENT) {
            System.exit(code);
        }
    }

    /** If SIGTERM arrives during startup, whatever registers a shutdown hook next fails. That is not an error. */
    private static boolean isCausedByShutdown(Throwable error) {
        return Causes.anyMatch(
                error,
                cause -> cause instanceof IllegalStateException && "Shutdown in progress".equals(cause.getMessage()));
    }
}
