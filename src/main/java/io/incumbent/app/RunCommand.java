package io.incumbent.app;

import io.incumbent.app.command.StartFailureCommand;
import io.incumbent.app.startup.ConsoleSetup;
import io.incumbent.app.startup.ExitMessage;
import io.incumbent.app.startup.Launcher;
import io.incumbent.app.startup.StartupSettings;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.ProcessTitle;
import io.incumbent.run.ProgramSignals;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.CommandLineException;
import io.incumbent.run.process.PortableLayout;
import java.util.Optional;

/** Starts {@code incumbent run}, after verifying that its program can be executed. */
final class RunCommand {

    private RunCommand() {}

    /** @param decoded the parsed options. Their command is decoded text, which this method replaces with its bytes. */
    static void launch(ProgramOptions decoded, String... args) {
        if (!Kernel.isAvailable()) {
            ExitMessage.exitWithStartupError(
                    "incumbent run needs Linux with /proc mounted. On other systems, run it in a Linux container.");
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
        ProgramSignals.ignoreForwardedSignals();
        StartupSettings.logToStandardError();
        StartupSettings.ignoreWorkingDirectory();
        Launcher.serve(RunMode.RUN, Optional.of(options), Main::exit);
    }

    /** The error has been printed, and a failure to record it changes neither the output nor the exit code. */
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
