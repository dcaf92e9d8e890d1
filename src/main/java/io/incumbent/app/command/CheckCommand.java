package io.incumbent.app.command;

import io.incumbent.app.startup.Launcher;
import io.incumbent.app.startup.StartupErrorMessage;
import io.incumbent.check.Checklist;
import io.incumbent.check.ConfigChecks;
import io.incumbent.check.CrontabCheck;
import io.incumbent.check.PortChecks;
import io.incumbent.check.Report;
import io.incumbent.check.Result;
import io.incumbent.check.Setting;
import io.incumbent.check.StartupWarnings;
import io.incumbent.cli.Action;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.EnvironmentCheck;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.run.crontab.CrontabFile;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Implements {@code incumbent check}. Quarkus starts as it does for an instance, which validates every setting, but the
 * process does not listen on a port, migrate the schema or join the election.
 */
@Singleton
@Unremovable
public class CheckCommand {

    private final Checklist checklist;
    private final Timing timing;

    CheckCommand(Checklist checklist, Timing timing) {
        this.checklist = checklist;
        this.timing = timing;
    }

    /** Runs the command and exits. A configuration with which Quarkus cannot start is reported as a failed check. */
    public static void launch(Action.Check options) {
        var filesCheck = ConfigChecks.files(CheckCommand::loadFiles).getFirst();
        if (filesCheck.status() == Result.Status.FAILED) {
            // Without the files, the other checks would test stores and a group that the user did not mean. The list of
            // failures is empty because print() checks the files again and reports their failure itself.
            System.exit(printInvalidConfig(List.of(), options));
        }
        // Read this now, because the launcher disables the servers for this process.
        var enabledServers = PortChecks.enabledServers(loadFiles().config());
        // The report is the only output. Opening a log file could also rotate the file of a running instance.
        for (var handler : List.of("console", "file", "syslog", "socket")) {
            System.setProperty("quarkus.log." + handler + ".enabled", "false");
        }
        StartupWarnings.install();
        Launcher.runCommand(
                RunMode.CHECK,
                CheckCommand.class,
                bean -> bean.run(options, enabledServers),
                (code, cause) -> System.exit(cause == null ? code : printStartupFailure(cause, options)));
    }

    private int run(Action.Check options, List<String> enabledServers) {
        var results = new ArrayList<>(ConfigChecks.validSettings(StartupWarnings.collected()));
        results.addAll(checklist.run(enabledServers));
        var settings = Setting.listAll(ConfigProvider.getConfig()).stream()
                .map(setting -> setting.withDerivedValue(timing))
                .toList();
        return print(settings, results, options);
    }

    private static int printStartupFailure(Throwable cause, Action.Check options) {
        var error = StartupErrorMessage.explain(cause).orElseGet(() -> StartupErrorMessage.rootCause(cause));
        return printInvalidConfig(List.of(ConfigChecks.invalidSettings(error)), options);
    }

    private static int printInvalidConfig(List<Result> failures, Action.Check options) {
        var results = new ArrayList<>(failures);
        results.addAll(ConfigChecks.skippedChecks());
        return print(explicitSettings(), results, options);
    }

    /** Lists the settings without Quarkus, and therefore without their defaults. */
    private static List<Setting> explicitSettings() {
        try {
            return Setting.listAll(loadFiles().config()).stream()
                    .filter(setting -> !setting.isDefault())
                    .toList();
        } catch (RuntimeException _) {
            return List.of(); // The check of the configuration files reports this error.
        }
    }

    /** Prints the report, which starts with the checks of the environment and the files, and returns the exit code. */
    private static int print(List<Setting> settings, List<Result> otherResults, Action.Check options) {
        var environment = System.getenv();
        var results = new ArrayList<>(ConfigChecks.environment(
                environment,
                EnvironmentCheck.findUnknownVariable(environment),
                EnvironmentCheck.findIgnoredVariables(environment)));
        results.addAll(ConfigChecks.files(CheckCommand::loadFiles));
        results.addAll(otherResults);
        var crontab = options.crontab()
                .map(cron -> new CrontabFile(cron.file().toAbsolutePath(), cron.system()))
                .map(file -> CrontabCheck.of(file, settings, Instant.now()));
        crontab.map(CrontabCheck::results).ifPresent(results::addAll);
        var shown = settings.stream()
                .filter(setting -> options.showDefaults() || !setting.isDefault())
                .toList();
        var report = new Report(shown, results, crontab.map(CrontabCheck::jobs));
        System.out.print(options.json() ? report.toJson().encodePrettily() + "\n" : report.toText());
        System.out.flush();
        return report.exitCode();
    }

    private static ConfigFiles loadFiles() {
        return new ConfigFiles(Path.of(""), System.getenv());
    }
}
