package io.incumbent.run;

import static java.util.stream.Collectors.joining;

import io.incumbent.election.HistoryCleanup;
import io.incumbent.election.Leadership;
import io.incumbent.election.ProgramExitListener;
import io.incumbent.election.Term;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.os.Descriptors;
import io.incumbent.run.job.JobReport;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.RecordedRun;
import io.incumbent.run.lifecycle.RunResult;
import io.quarkus.runtime.Quarkus;
import java.time.Duration;
import java.util.logging.LogManager;

/** Logs why {@code incumbent run} ends, and exits with the matching code. */
record ApplicationExit(
        Leadership leadership,
        ExitHistory history,
        ProgramExitListener exitListener,
        HistoryCleanup cleanup,
        Notices notices)
        implements ProgramExit {

    private static final Log LOG = Log.of(ApplicationExit.class);

    /** The exit code for an internal error, from sysexits.h. */
    private static final int EX_SOFTWARE = 70;

    private static final int STDERR_FILENO = 2;

    /** How long the shutdown may take in {@link #exitPromptly}. It calls the stores, which may not respond. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public void programExited(Term term, int exitCode) {
        stepDownAndExit(term, exitCode, () -> {});
    }

    @Override
    public void reportUnknownOutcome(RecordedRun run) {
        notices.print(JobReport.unknownOutcome(leadership.state().group(), run));
    }

    @Override
    public void jobEnded(JobEnding ending) {
        var report = JobReport.of(ending, leadership.state());
        boolean skipped = ending instanceof JobEnding.Skipped || ending instanceof JobEnding.Shared;
        // Any skip may surprise a person who has started the job by hand.
        boolean skippedAtTerminal = skipped && Descriptors.isTerminal(STDERR_FILENO);
        if (!report.routine() || skippedAtTerminal) {
            notices.print(report.message());
        } else if (skipped) {
            LOG.progress(report.message());
        } else {
            LOG.info(report.message());
        }
        int exitCode = report.exitCode();
        switch (ending) {
            // Only a completed run may use stepDownAndExit. It ends the term with the reason "exited", which earlier
            // versions take to mean that the job has run.
            case JobEnding.Ran(var term, var result)
            when result instanceof RunResult.Exited || result instanceof RunResult.TimedOut ->
                // A job's leader rarely lives long enough for the periodic cleanup, so it deletes old runs now.
                stepDownAndExit(term, exitCode, cleanup::deleteOneBatch);
            // If an OS signal has begun the shutdown, its exit code takes precedence.
            case JobEnding.Ran(var _, RunResult.Stopped _) -> Quarkus.asyncExit(exitCode);
            case JobEnding.Ran _,
                    JobEnding.Skipped _,
                    JobEnding.Shared _,
                    JobEnding.OutOfRange _,
                    JobEnding.LeaderWithoutRun _,
                    JobEnding.NoSchedule _,
                    JobEnding.NoLeader _,
                    JobEnding.Unconfirmed _ -> exitPromptly(exitCode);
        }
    }

    private void stepDownAndExit(Term term, int exitCode, Runnable beforeStepDown) {
        Thread.ofVirtual().name("program-exit").start(() -> {
            try {
                history.recordExit(term, exitCode);
                beforeStepDown.run();
                exitListener.onProgramExit(term);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                Quarkus.asyncExit(exitCode);
            }
        });
    }

    /** Shuts down without waiting for a standby, and within a time limit. */
    private void exitPromptly(int exitCode) {
        Thread.ofVirtual().name("program-exit").start(() -> {
            try {
                Thread.sleep(SHUTDOWN_TIMEOUT);
                LOG.warn("exiting without waiting any longer for the shutdown to finish");
                halt(exitCode);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        exitListener.cancelWaits();
        Quarkus.asyncExit(exitCode);
    }

    @Override
    public void abandon(String reason) {
        try {
            var pids = ProcessHandle.current()
                    .descendants()
                    .map(process -> Long.toString(process.pid()))
                    .collect(joining(","));
            LOG.fatal(LogMessage.of("exiting without releasing leadership because " + reason
                            + "; stop the remaining processes manually")
                    .with("pids", pids)
                    .with("status", EX_SOFTWARE));
        } finally {
            halt(EX_SOFTWARE);
        }
    }

    /** Exits without running the shutdown sequence. */
    private static void halt(int exitCode) {
        try {
            for (var handler : LogManager.getLogManager().getLogger("").getHandlers()) {
                handler.flush();
            }
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
