package io.incumbent.app.command;

import io.incumbent.app.startup.Launcher;
import io.incumbent.app.startup.StartupErrorMessage;
import io.incumbent.app.startup.StartupSettings;
import io.incumbent.check.Redaction;
import io.incumbent.cli.smoke.OptionalInputs;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.tls.ServerTls;
import io.incumbent.run.process.PortableLayout;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Implements {@code incumbent smoke-test settings}, which the Helm chart runs before an upgrade. Quarkus starts as it
 * does for an instance, which validates every setting, but the process contacts no store and listens on no port.
 */
@Singleton
@Unremovable
public class SettingsTestCommand {

    private final ServerTls tls;

    SettingsTestCommand(ServerTls tls) {
        this.tls = tls;
    }

    /** Runs the command and exits. */
    public static void launch() {
        StartupSettings.prepareToStart();
        var missing = OptionalInputs.findMissing(System.getenv());
        if (!missing.isEmpty()) {
            System.exit(pass("only the names of the settings were checked, because these inputs are not available"
                    + " before the upgrade: " + String.join(", ", missing)));
        }
        StartupSettings.logToStandardError();
        if (PortableLayout.current().isPresent()) {
            StartupSettings.ignoreWorkingDirectory(); // In the application's image, this stands in for "incumbent run".
        } else {
            StartupSettings.checkConfigFiles();
        }
        // A pool would otherwise open connections in the background as soon as it is created.
        for (var key : List.of("jdbc.initial-size", "coordination.jdbc.initial-size", "coordination.jdbc.min-size")) {
            System.setProperty("quarkus.datasource." + key, "0");
        }
        Launcher.runCommand(
                RunMode.CHECK,
                SettingsTestCommand.class,
                SettingsTestCommand::run,
                (code, cause) -> System.exit(cause == null ? code : fail(cause)));
    }

    private int run() {
        var _ = tls.loadForApi();
        var _ = tls.loadForManagement();
        return pass("all settings are valid");
    }

    private static int pass(String reason) {
        System.out.println("passed: settings: " + reason);
        return ExitCode.SUCCESS;
    }

    private static int fail(Throwable cause) {
        var error = StartupErrorMessage.explain(cause).orElseGet(() -> StartupErrorMessage.rootCause(cause));
        System.err.println("failed: settings: " + Redaction.text(error));
        return ExitCode.FAILURE;
    }
}
