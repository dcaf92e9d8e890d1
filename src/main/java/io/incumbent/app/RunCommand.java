package io.incumbent.app;

import io.incumbent.app.command.StartFailureCommand;
import io.incumbent.app.startup.ConsoleSetup;
import io.incumbent.app.startup.ExitMessage;
import io.incumbent.app.startup.Launcher;
import io.incumbent.app.startup.StartupSettings;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.os.HostTimeZone;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.StartupMemory;
import io.incumbent.run.ProgramSignals;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.CommandLineException;
import io.incumbent.run.process.PortableLayout;
import java.util.Optional;

/** Starts {@code incumbent run}, after verifying that its program can be executed. */
final class RunCommand {

    private RunCommand() {}

    /** @param decoded the parsed options, whose decoded command this method replaces with the original bytes */
    static void launch(ProgramOptions decoded, String... args) {
        if (!Kernel.isAvailable()) {
            ExitMessage.exitWithStartupError(
                    "incumbent run needs Linux with /proc mounted. On other systems, run it in a Linux container.");
        }
        var raw = ProgramOptions.rawArguments(args);
        var options = decoded.withRawCommand(raw);
        if (PortableLayout.current().isPresent()) {
            // A portable copy runs in the program's image, whose scripts and probes may look for the program with
            // pgrep -f. This process has the program in its arguments, so erase them to prevent a match.
            StartupMemory.eraseArguments(raw.subList(1, raw.size()));
        }
        try {
            options.validate();
            if (!options.http()) {
                StartupSettings.disableHttp();
            }
        } catch (CommandLineException e) {
            ExitMessage.printStartupError(String.valueOf(e.getMessage()));
            options.job().ifPresent(job -> recordStartFailure(job, e.exitCode()));
            System.exit(e.exitCode());
        }
        if (options.once()) {
            System.setProperty("incumbent.election.failback-delay", ""); // A failback would interrupt the job.
        }
        HostTimeZone.applyTz();
        ProgramSignals.ignoreForwardedSignals();
        StartupSettings.logToStandardError();
        StartupSettings.ignoreWorkingDirectory();
        Launcher.serve(RunMode.RUN, Optional.of(options), Main::exit);
    }

    /** Records that the job could not start. If recording fails, the output and the exit code stay the same. */
    private static void recordStartFailure(JobOptions job, int exitCode) {
        StartupSettings.logToStandardError();
        StartupSettings.ignoreWorkingDirectory();
        ConsoleSetup.discardOutput();
        Launcher.runCommand(
                RunMode.STATUS,
                StartFailureCommand.class,
                bean -> bean.run(job, exitCode),
                (_, _) -> System.exit(exitCode));
    }
}
