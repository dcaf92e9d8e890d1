package io.incumbent.election;

/** Deletes expired history on demand, because a leader that runs a job may exit before the periodic cleanup. */
@FunctionalInterface
public interface HistoryCleanup {

    /**
     * Deletes one batch of expired terms and instances in a fenced transaction. Does nothing if this instance is not
     * the leader. A database failure is ignored, because the next leader deletes the same rows.
     */
    void deleteOneBatch();
}
