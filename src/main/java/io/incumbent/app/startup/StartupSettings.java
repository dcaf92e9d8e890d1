package io.incumbent.app.startup;

import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.platform.os.Kernel;
import io.incumbent.run.process.InheritedState;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Selects and checks the settings before Quarkus starts. A failed check prints the error and exits. */
public final class StartupSettings {

    private StartupSettings() {}

    /** Records the state that this process has inherited, and checks the environment variables. */
    public static void prepareToStart() {
        if (Kernel.isAvailable()) {
            var _ = InheritedState.capture(); // This also raises the limit on open files, which every mode needs.
        }
        EnvironmentCheck.findUnknownVariable(System.getenv()).ifPresent(ExitMessage::exitWithStartupError);
        EnvironmentCheck.findIgnoredVariables(System.getenv()).forEach(ExitMessage::printWarning);
    }

    /** Activates the {@code run} profile of application.properties, which keeps the log out of standard output. */
    public static void useRunProfile() {
        System.setProperty("quarkus.config.profile.parent", "run");
    }

    /** Activates the {@code run} profile and ignores the working directory, whose files belong to the program. */
    public static void useRunSettings() {
        // A native binary resolves the working directory lazily. Resolve it now, before user.dir is changed.
        var workingDirectory = Path.of("").toAbsolutePath();
        useRunProfile();
        // Quarkus looks for .env and config/application.properties in user.dir, so make sure that it finds neither.
        System.setProperty("user.dir", ConfigFiles.NO_DIRECTORY);
        checkConfigFiles(() -> {
            var files = new ConfigFiles(Path.of(ConfigFiles.NO_DIRECTORY), System.getenv());
            return Stream.concat(files.check().stream(), files.checkIgnoredDirectory(workingDirectory).stream())
                    .toList();
        });
    }

    public static void checkInstanceSettings() {
        checkConfigFiles(() -> new ConfigFiles(Path.of(""), System.getenv()).check());
    }

    /**
     * Lets the driver accept a session with {@code default_transaction_read_only}, which it would mistake for a
     * PostgreSQL standby. The queries themselves detect a real standby.
     */
    public static void allowReadOnlySessions() {
        System.setProperty("quarkus.datasource.jdbc.additional-jdbc-properties.targetServerType", "preferPrimary");
    }

    public static void disableHttp() {
        System.setProperty("quarkus.http.host-enabled", "false");
        System.setProperty("quarkus.management.host-enabled", "false");
    }

    /** Runs a check and prints its warnings. Exits if the check fails. */
    private static void checkConfigFiles(Supplier<List<String>> check) {
        try {
            check.get().forEach(ExitMessage::printWarning);
        } catch (IllegalArgumentException | NoSuchElementException | ConfigurationException e) {
            if (LaunchMode.current() == LaunchMode.DEVELOPMENT) {
                throw e; // Quarkus shows the error, and restarts when the file has been corrected.
            }
            ExitMessage.exitWithStartupError(String.valueOf(e.getMessage()));
        }
    }
}
