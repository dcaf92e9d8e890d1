package io.incumbent.election;

/** Applies the history retention for a leader that exits before the periodic cleanup can run, such as that of a job. */
@FunctionalInterface
public interface HistoryCleanup {

    /**
     * Deletes one batch of expired terms and instances in a fenced transaction. Does nothing if this instance is not
     * the leader. A database failure is ignored, because the next leader deletes the same rows.
     */
    void deleteOneBatch();
}
