package io.incumbent.run;

import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.RecordedRun;

/** The ways in which {@code incumbent run} ends, other than by an OS signal. */
interface ProgramExit {

    /** Steps down and exits with the program's exit code. This method does not block. */
    void programExited(Term term, int exitCode);

    /** Reports that the previous run of the job ended without a result. */
    void reportUnknownOutcome(RecordedRun run);

    /** Reports why a {@code --once} invocation ends, and exits. This method does not block. */
    void jobEnded(JobEnding ending);

    /** Exits immediately without releasing leadership, because the program may still be running. */
    void abandon(String reason);
}
