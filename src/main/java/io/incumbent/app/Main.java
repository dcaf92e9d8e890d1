package io.incumbent.app;

import io.incumbent.api.connection.AcceptedConnections;
import io.incumbent.cli.Action;
import io.incumbent.cli.Commands;
import io.incumbent.platform.config.RenamedKeys;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.ConsoleOutput;
import io.incumbent.platform.logging.ConsoleOutput.LogStream;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.NameService;
import io.incumbent.platform.os.ProcessTitle;
import io.incumbent.run.CommandLineException;
import io.incumbent.run.InheritedState;
import io.incumbent.run.JobOptions;
import io.incumbent.run.ProgramOptions;
import io.incumbent.run.ProgramSignals;
import io.incumbent.run.Supervisor;
import io.incumbent.run.process.PortableLayout;
import io.incumbent.run.process.ProcessAge;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The entry point. Selects the command to run, and reports startup failures in a single line. */
@QuarkusMain
public final class Main {

    private Main() {}

    public static void main(String... args) throws InterruptedException {
        if (args.length > 0 && args[0].equals(Supervisor.MODE_ARGUMENT)) {
            Supervisor.main(args);
        }
        if (List.of(args).contains("run")) {
            ProcessAge.start();
        }
        // Set the default locale first, so that text formatted for SQL, HTTP, or commands never uses the digits and
        // case rules of the host's locale.
        Locale.setDefault(Locale.ROOT);
        SocketPollers.configure();
        DnsCache.configure();
        if (PortableLayout.current().isPresent()) {
            NameService.useHostsFileThenDns();
            // Nothing is written there, but Netty creates /tmp if the image has none, or else logs a warning.
            System.setProperty("io.netty.tmpdir", "/");
        }
        AcceptedConnections.enable();
        if (args.length > 0 && args[0].equals("run")) {
            ConsoleSetup.queueOutput(LogStream.STDERR); // A usage error must not block a cron job either.
        }
        // Run CLI commands before validating the environment, so that an unknown variable does not fail a container
        // health check.
        switch (Commands.run(readArguments(args), System.getenv(), System.out, System.err)) {
            case Action.Exit(int code) -> System.exit(code);
            case Action.Serve() -> {
                ConsoleSetup.queueOutput(LogStream.STDOUT);
                prepareToStart();
                checkInstanceSettings();
                Quarkus.run(null, Main::exit);
            }
            case Action.Run(var options, boolean quiet) -> {
                ConsoleSetup.queueOutput(LogStream.STDERR);
                ConsoleSetup.setVerbosity(quiet);
                prepareToStart();
                runProgram(options, args);
            }
            case Action.Observe() -> {
                ConsoleSetup.queueOutput(LogStream.STDOUT);
                prepareToStart();
                System.setProperty("quarkus.config.profile.parent", "observe");
                checkInstanceSettings();
                allowReadOnlySessions();
                Quarkus.run(null, Main::exit, RunMode.OBSERVE.toArguments(List.of()));
            }
            case Action.ListGroups options -> {
                prepareToStart();
                useRunProfile();
                checkInstanceSettings();
                allowReadOnlySessions();
                queryDatabase(GroupsCommand.class, GroupsCommand.toParameters(options));
            }
            case Action.Retire(var reason) -> {
                prepareToStart();
                useRunProfile();
                checkInstanceSettings();
                queryDatabase(RetireCommand.class, List.of(reason));
            }
            case Action.Migrate() -> {
                prepareToStart();
                checkInstanceSettings();
                disableHttp();
                Quarkus.run(MigrateCommand.class, Main::exit, RunMode.MIGRATE.toArguments(List.of()));
            }
            case Action.Check(boolean json, boolean allSettings) ->
                CheckCommand.launch(json, allSettings, Main::disableHttp);
            case Action.QueryDatabase(var arguments) -> {
                prepareToStart();
                useRunSettings();
                queryDatabase(StatusCommand.class, arguments);
            }
            case Action.VerifyInstance(var arguments) -> {
                useRunProfile();
                queryDatabase(VerifyInstanceCommand.class, arguments);
            }
            case Action.QueryHealth(boolean observerResponds) -> {
                ConsoleSetup.discardOutput();
                useRunSettings();
                if (observerResponds) {
                    allowReadOnlySessions();
                }
                queryDatabase(HealthCommand.class, List.of(Boolean.toString(observerResponds)));
            }
        }
    }

    private static void queryDatabase(Class<? extends QuarkusApplication> command, List<String> arguments) {
        RenamedKeys.override("incumbent.query.timeout", "10s"); // The first query of a new process is slow.
        disableHttp();
        Quarkus.run(command, Main::exit, RunMode.STATUS.toArguments(arguments));
    }

    /** The driver takes a session with default_transaction_read_only for a standby. The queries detect a real one. */
    private static void allowReadOnlySessions() {
        System.setProperty("quarkus.datasource.jdbc.additional-jdbc-properties.targetServerType", "preferPrimary");
    }

    private static void prepareToStart() {
        if (Kernel.isAvailable()) {
            var _ = InheritedState.capture(); // This also raises the limit on open files, which every mode needs.
        }
        var unknownKeyError = EnvironmentCheck.findUnknownVariable(System.getenv());
        if (unknownKeyError.isPresent()) {
            printStartupError(unknownKeyError.get());
            System.exit(1);
        }
        EnvironmentCheck.findIgnoredVariables(System.getenv()).forEach(Main::printWarning);
    }

    /** Returns all arguments as text. A native binary does not pass the arguments of {@code run} to {@code main}. */
    private static List<String> readArguments(String... args) {
        if (args.length > 0 && args[0].equals("run") && Kernel.isAvailable()) {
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

    private static void runProgram(ProgramOptions decoded, String... args) {
        if (!Kernel.isAvailable()) {
            printStartupError(
                    "incumbent run needs Linux with /proc mounted. On other systems, run it in a Linux container.");
            System.exit(1);
        }
        var raw = ProgramOptions.rawArguments(args);
        var options = decoded.withRawCommand(raw);
        if (PortableLayout.current().isPresent()) {
            // An image's scripts and probes may look for their program with pgrep -f, and must not find this process.
            ProcessTitle.erase(raw.subList(1, raw.size()));
        }
        try {
            options.validate();
            if (!options.http()) {
                disableHttp();
            }
        } catch (CommandLineException e) {
            printStartupError(String.valueOf(e.getMessage()));
            options.job().ifPresent(job -> recordStartFailure(job, e.exitCode()));
            System.exit(e.exitCode());
        }
        if (options.once()) {
            System.setProperty("incumbent.election.failback-delay", ""); // A failback would interrupt the job.
        }
        ProgramSignals.ignoreForwardedSignals();
        useRunSettings();
        Quarkus.run(null, Main::exit, RunMode.RUN.toArguments(options.encode()));
    }

    /** The error has been printed, and a failure to record it changes neither the output nor the exit code. */
    private static void recordStartFailure(JobOptions job, int exitCode) {
        useRunSettings();
        ConsoleSetup.discardOutput();
        disableHttp();
        Quarkus.run(
                StartFailureCommand.class,
                (_, _) -> System.exit(exitCode),
                StartFailureCommand.toArguments(job, exitCode));
    }

    /** Activates the {@code run} profile of application.properties, which keeps the log out of standard output. */
    private static void useRunProfile() {
        System.setProperty("quarkus.config.profile.parent", "run");
    }

    /** Uses the settings of {@code incumbent run}, whose working directory belongs to the supervised program. */
    private static void useRunSettings() {
        // A native binary resolves the working directory lazily. Resolve it now, before user.dir is changed.
        var workingDirectory = Path.of("").toAbsolutePath();
        useRunProfile();
        // Quarkus looks for .env and config/application.properties in this directory.
        System.setProperty("user.dir", ConfigFiles.NO_DIRECTORY);
        checkConfigFiles(() -> {
            var files = new ConfigFiles(Path.of(ConfigFiles.NO_DIRECTORY), System.getenv());
            return Stream.concat(files.check().stream(), files.checkIgnoredDirectory(workingDirectory).stream())
                    .toList();
        });
    }

    private static void checkInstanceSettings() {
        checkConfigFiles(() -> new ConfigFiles(Path.of(""), System.getenv()).check());
    }

    /** Runs a check and prints its warnings. Exits if the check fails. */
    private static void checkConfigFiles(Supplier<List<String>> check) {
        try {
            check.get().forEach(Main::printWarning);
        } catch (IllegalArgumentException | NoSuchElementException | ConfigurationException e) {
            if (isDevelopmentMode()) {
                throw e; // Quarkus shows the error, and restarts when the file has been corrected.
            }
            printStartupError(String.valueOf(e.getMessage()));
            System.exit(1);
        }
    }

    private static void disableHttp() {
        System.setProperty("quarkus.http.host-enabled", "false");
        System.setProperty("quarkus.management.host-enabled", "false");
    }

    private static void exit(int code, Throwable cause) {
        ConsoleOutput.beginExit();
        if (cause != null && !isCausedByShutdown(cause)) {
            var explanation = StartupErrorMessage.explain(cause);
            if (explanation.isEmpty()) {
                Log.of(Main.class).fatal("startup failed", cause);
            }
            printStartupError(explanation.orElseGet(() -> StartupErrorMessage.rootCause(cause)));
        }
        // In development mode, the JVM outlives the application, which stops at every live reload.
        if (!isDevelopmentMode()) {
            System.exit(code);
        }
    }

    private static boolean isDevelopmentMode() {
        return LaunchMode.current() == LaunchMode.DEVELOPMENT;
    }

    /** If SIGTERM arrives during startup, whatever registers a shutdown hook next fails. That is not an error. */
    private static boolean isCausedByShutdown(Throwable error) {
        return Causes.of(error)
                .anyMatch(cause ->
                        cause instanceof IllegalStateException && "Shutdown in progress".equals(cause.getMessage()));
    }

    private static void printWarning(String message) {
        System.err.println(ExitMessage.formatWarning(System.getenv(), message));
    }

    private static void printStartupError(String message) {
        System.err.println(ExitMessage.format(System.getenv(), "incumbent cannot start: " + message));
    }
}
