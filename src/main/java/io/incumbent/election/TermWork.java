package io.incumbent.election;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Work that runs during a term and must be drained before the leader steps down. */
public interface TermWork {

    /**
     * Stops accepting new work and waits for the work in progress to finish. This method is idempotent. Unless the
     * limit is enforced, a session becomes <em>overdue</em> at the stop timeout, and this method then returns.
     *
     * @return a stage that completes when the wait for overdue work is over, or empty if all work has been drained
     */
    Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException;

    /** Resumes accepting work, because this instance remains the leader or may be elected again. */
    void resume();
}
