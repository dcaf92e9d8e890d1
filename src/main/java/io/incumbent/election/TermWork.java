package io.incumbent.election;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Work that runs during a term and must be drained before the leader steps down. */
public interface TermWork {

    /** Stops accepting new work and waits for the work in progress to finish. This method is idempotent. */
    void drain() throws InterruptedException;

    /**
     * Like {@link #drain}, for a handover that can wait. Work that cannot be forced to stop becomes <em>overdue</em> at
     * the stop timeout. This method then returns, and that work may continue until {@link #drain} is called.
     *
     * @return a stage that completes when the overdue work has stopped, or empty if all work has been drained
     */
    default Optional<CompletionStage<?>> drainWithoutLimit() throws InterruptedException {
        drain();
        return Optional.empty();
    }

    /** Resumes accepting work, because this instance remains the leader or may be elected again. */
    void resume();
}
