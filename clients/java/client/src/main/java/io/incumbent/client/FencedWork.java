package io.incumbent.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * A call of {@code Term.fenced} in progress. The fence also applies to separate transactions that its work begins on
 * the same data source. This class is for framework modules.
 */
public record FencedWork(Fence fence, DataSource dataSource) {

    /** Returns the innermost call on this thread. */
    public static Optional<FencedWork> current() {
        return ThreadBinding.WORK.get();
    }

    public <T> T run(SqlWork<T> work, Connection connection) throws SQLException {
        return ThreadBinding.WORK.run(this, () -> work.run(connection));
    }

    /**
     * Runs the work within a transaction that commits later, and then checks the term. A failure rolls back only the
     * work if that is possible, and otherwise the whole transaction. The caller must also fence the commit.
     */
    public <T> T join(SurroundingTransaction transaction, SqlWork<T> work, Connection connection) throws SQLException {
        var start = WorkSavepoint.set(transaction, connection);
        try {
            T result = run(work, start.connectionForWork());
            fence.probe(connection);
            start.release();
            return result;
        } catch (Throwable failure) {
            start.undo(failure);
            throw failure;
        }
    }
}
