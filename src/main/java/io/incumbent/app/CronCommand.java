package io.incumbent.app;

import io.incumbent.app.startup.ExitMessage;
import io.incumbent.app.startup.Launcher;
import io.incumbent.app.startup.StartupSettings;
import io.incumbent.platform.os.HostTimeZone;
import io.incumbent.platform.os.Kernel;
import io.incumbent.run.ProgramSignals;
import io.incumbent.run.cron.CronSetup;
import io.incumbent.run.cron.LoadedCrontab;
import io.incumbent.run.crontab.CrontabException;
import io.incumbent.run.crontab.CrontabFile;
import io.incumbent.run.options.CronOptions;

/** Starts {@code incumbent cron}, after verifying that its crontab is valid. */
final class CronCommand {

    private CronCommand() {}

    static void launch(CronOptions options) {
        if (!Kernel.isAvailable()) {
            ExitMessage.exitWithStartupError(
                    "incumbent cron needs Linux with /proc mounted. On other systems, run it in a Linux container.");
        }
        try {
            var crontab = new LoadedCrontab(new CrontabFile(options.file().toAbsolutePath(), options.system()));
            if (!options.http()) {
                StartupSettings.disableHttp();
            }
            // Operators send these to reload a daemon. By default, they would end the process or dump its heap.
            ProgramSignals.ignoreForwardedSignals();
            HostTimeZone.applyTz();
            StartupSettings.ignoreWorkingDirectory();
            Launcher.serve(new CronSetup(crontab, options.inheritEnvironment()), Main::exit);
        } catch (CrontabException e) {
            ExitMessage.exitWithStartupError(String.valueOf(e.getMessage()));
        }
    }
}
