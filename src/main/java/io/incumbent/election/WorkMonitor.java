package io.incumbent.election;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Tells the election what the work of this instance is doing. All methods are thread-safe, and none of them blocks. */
public interface WorkMonitor {

    /** Returns the latest reported state, or empty if this instance has no such work. */
    Optional<WorkState> state();

    void reportState(WorkState state);

    /**
     * Records a failure. Call this before reporting that the work has stopped.
     *
     * @param restarts whether the work will restart in the same term, unless the leader hands over first
     */
    void reportFailure(WorkFailure failure, boolean restarts);

    /** Records that the work did not stop within its time limit. */
    void reportOverrun(Term term);

    /** Returns the failures that count against this instance, as soon as they have been read from PostgreSQL. */
    CompletionStage<RecentFailures> failures();
}
