package io.incumbent.app.startup;

import io.incumbent.platform.config.EnvironmentCheck;
import io.incumbent.platform.config.Utf8Environment;
import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.platform.os.Kernel;
import io.incumbent.run.process.InheritedState;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.nio.file.Path;
import java.util.NoSuchElementException;

/** Selects and checks the settings before Quarkus starts. A failed check prints the error and exits. */
public final class StartupSettings {

    private static final String PROFILE = "quarkus.config.profile.parent";

    private StartupSettings() {}

    /** Records the state that this process has inherited, and checks the environment variables. */
    public static void prepareToStart() {
        if (Kernel.isAvailable()) {
            var _ = InheritedState.capture(); // This also raises the limit on open files, which every mode needs.
        }
        EnvironmentCheck.findUnknownVariable(System.getenv()).ifPresent(ExitMessage::exitWithStartupError);
        EnvironmentCheck.findIgnoredVariables(System.getenv()).forEach(ExitMessage::printWarning);
    }

    /** Keeps the log out of standard output. The {@code run} profile of application.properties has these settings. */
    public static void logToStandardError() {
        System.setProperty(PROFILE, "run");
    }

    public static void useObserverProfile() {
        System.setProperty(PROFILE, "observe");
    }

    /**
     * Checks the configuration files, and keeps Quarkus from reading any in the working directory. Files in that
     * directory may belong to another application, such as the program that {@code incumbent run} supervises.
     */
    public static void ignoreWorkingDirectory() {
        // A native binary resolves the working directory lazily. Resolve it now, before user.dir is changed.
        var _ = Path.of("").toAbsolutePath();
        // Quarkus looks for .env and config/application.properties in user.dir, so make sure that it finds neither.
        System.setProperty("user.dir", ConfigFiles.NO_DIRECTORY);
        checkConfigFiles(Path.of(ConfigFiles.NO_DIRECTORY));
    }

    /** Checks the configuration files, including those in the working directory. */
    public static void checkConfigFiles() {
        checkConfigFiles(Path.of(""));
    }

    /**
     * Lets the driver accept a session with {@code default_transaction_read_only}, which it would mistake for a
     * PostgreSQL replica. The queries themselves detect a real replica.
     */
    public static void allowReadOnlySessions() {
        System.setProperty("quarkus.datasource.jdbc.additional-jdbc-properties.targetServerType", "preferPrimary");
    }

    public static void disableHttp() {
        System.setProperty("quarkus.http.host-enabled", "false");
        System.setProperty("quarkus.management.host-enabled", "false");
    }

    /** Prints the warnings about the files, and exits if one is invalid. */
    private static void checkConfigFiles(Path directory) {
        try {
            new ConfigFiles(directory, Utf8Environment.variables()).check().forEach(ExitMessage::printWarning);
        } catch (IllegalArgumentException | NoSuchElementException | ConfigurationException e) {
            if (LaunchMode.current() == LaunchMode.DEVELOPMENT) {
                throw e; // Quarkus shows the error, and restarts when the file has been corrected.
            }
            ExitMessage.exitWithStartupError(String.valueOf(e.getMessage()));
        }
    }
}
