package io.incumbent.run;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.run.lifecycle.ProgramCommand;

/** Logs why the program stops and starts. Under {@code incumbent run}, only warnings and errors appear by default. */
final class ProgramLog {

    // Operators set log levels by category, so these messages use the category of ProgramLoop.
    private static final Log LOG = Log.of(ProgramLoop.class);

    /** An immediate first start is not logged, because the election has just logged that this is the leader. */
    private boolean logNextStart;

    void record(ProgramCommand command) {
        switch (command) {
            case ProgramCommand.Start(var trust) -> {
                if (logNextStart) {
                    LOG.progress(LogMessage.of("starting the program again").with("term", trust.term()));
                }
                logNextStart = true;
            }
            case ProgramCommand.Terminate(boolean renewalsFailing)
            when renewalsFailing -> LOG.warn("lease renewals are failing; sending SIGTERM to the program");
            case ProgramCommand.ReportOverrun _ -> LOG.warn("the program did not exit within its stop timeout");
            case ProgramCommand.ReportDelayedStart(int failures, var delay) -> {
                logNextStart = true;
                LOG.warn(LogMessage.of("program has recently failed shortly after startup; delaying its start")
                        .with("terms", failures)
                        .with("pauseMs", delay.toMillis()));
            }
            case ProgramCommand.ReportRestart(int exitCode, var delay) ->
                LOG.warn(LogMessage.of("program exited; restarting it after a delay")
                        .with("status", exitCode)
                        .with("pauseMs", delay.toMillis()));
            case ProgramCommand.StepDownAndExit(var _, int exitCode) ->
                LOG.warn(LogMessage.of("program exited; stepping down").with("status", exitCode));
            case ProgramCommand.RequestHandover(int exitCode) ->
                LOG.warn(LogMessage.of("program exited; looking for a standby").with("status", exitCode));
            case ProgramCommand.ExitAfterFailure failure ->
                LOG.warn(LogMessage.of("exiting because the program has failed").with("status", failure.exitCode()));
            case ProgramCommand.ReportRestartInPlace _ ->
                LOG.warn("restarting the program in place, because a store outage, a failed login, maintenance mode or"
                        + " a cordon could prevent an election");
            case ProgramCommand.ReportHistoryTimeout(var waited) ->
                LOG.warn("PostgreSQL did not return the program's exit history within " + DurationText.of(waited)
                        + "; starting the program anyway");
            case ProgramCommand _ -> {}
        }
    }
}
