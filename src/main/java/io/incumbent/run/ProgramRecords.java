package io.incumbent.run;

import io.incumbent.election.WorkMonitor;
import io.incumbent.run.job.RunLog;
import io.incumbent.run.lifecycle.JobEnding;
import java.time.Duration;
import java.util.Optional;

/**
 * Where the runs of the program are reported.
 *
 * @param runLog the runs of a job, or empty if the program is a daemon
 * @param outageLimit how long a leader may ride through a PostgreSQL outage, during which nothing can be recorded
 */
record ProgramRecords(WorkMonitor work, Optional<RunLog> runLog, Duration outageLimit) {

    /** Returns the run log, which only the lifecycle of a job uses. */
    RunLog runs() {
        return runLog.orElseThrow();
    }

    void recordRestart(int exitCode) {
        runLog.ifPresent(runs -> runs.monitoring().recordRestart(exitCode));
    }

    void recordEnding(JobEnding ending) {
        runLog.ifPresent(runs -> runs.monitoring().recordEnding(ending));
    }
}
