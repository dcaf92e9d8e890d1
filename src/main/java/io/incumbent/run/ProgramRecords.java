package io.incumbent.run;

import java.util.Optional;

/**
 * What earlier runs of the program have left in PostgreSQL.
 *
 * @param runLog the runs of a job, or empty if the program is a daemon
 */
record ProgramRecords(ExitHistory exits, Optional<RunLog> runLog) {

    /** Returns the run log, which only the lifecycle of a job uses. */
    RunLog runs() {
        return runLog.orElseThrow();
    }
}
