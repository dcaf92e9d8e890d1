package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import java.time.Duration;
import java.time.Instant;

/** Why an invocation of {@code incumbent run --once} ends. */
public sealed interface JobEnding {

    /** This invocation recorded a run. */
    record Ran(Term term, RunResult result) implements JobEnding {}

    /** Another invocation's run prevents this one. */
    record Skipped(RunDecision.SkipReason reason, RecordedRun run) implements JobEnding {}

    /** Another pod started the run of this pod's Kubernetes Job, and that run is over. */
    record Shared(RecordedRun run) implements JobEnding {

        public boolean succeeded() {
            return run.status() == RecordedRun.Status.FINISHED;
        }
    }

    /** See {@link RunDecision.OutOfRange}. */
    record OutOfRange(Instant scheduledAt) implements JobEnding {}

    /** Another instance is the leader, but has recorded no run. It runs a daemon, or an earlier release. */
    record LeaderWithoutRun(Duration waited) implements JobEnding {}

    /** The job has neither {@code --window} nor {@code --expect-every}. */
    record NoSchedule() implements JobEnding {}

    record NoLeader(Duration waited) implements JobEnding {}

    /** The runs could not be read, or the start of this run could not be confirmed. */
    record Unconfirmed(Duration waited, String cause) implements JobEnding {}
}
