package io.incumbent.run;

import io.incumbent.election.WorkMonitor;
import java.util.Optional;

/**
 * Where the runs of the program are recorded.
 *
 * @param runLog the runs of a job, or empty if the program is a daemon
 */
record ProgramRecords(WorkMonitor work, Optional<RunLog> runLog) {

    /** Returns the run log, which only the lifecycle of a job uses. */
    RunLog runs() {
        return runLog.orElseThrow();
    }
}
