package io.incumbent.app.startup;

import io.incumbent.platform.logging.ConsoleOutput;
import io.incumbent.platform.logging.ConsoleOutput.LogStream;
import io.incumbent.platform.logging.Log;
import io.quarkus.runtime.LaunchMode;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Configures the output of a command before Quarkus starts. */
public final class ConsoleSetup {

    private ConsoleSetup() {}

    /**
     * Writes the output through a queue, so that a slow reader cannot block this process. Commands that only print a
     * result do not call this, because they must wait for a slow reader such as a pager.
     */
    public static void queueOutput(LogStream logStream) {
        // Tests and development mode replace the streams and the log handlers while they are in use.
        if (LaunchMode.current() == LaunchMode.NORMAL) {
            ConsoleOutput.install(logStream);
        }
    }

    public static void setVerbosity(boolean quiet) {
        if (quiet) {
            System.setProperty("quarkus.log.console.level", "WARN"); // Overrides the configured level.
        } else {
            Log.logProgressAsWarnings();
        }
    }

    public static void discardOutput() {
        System.setProperty("quarkus.log.console.level", "OFF");
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    }
}
