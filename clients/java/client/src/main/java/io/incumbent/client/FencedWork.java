package io.incumbent.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Optional;
import java.util.function.BooleanSupplier;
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
        var entitiesUnchanged = transaction.snapshotEntities();
        Savepoint start;
        try {
            start = unwrapped(connection).setSavepoint();
        } catch (SQLException e) {
            transaction.preventCommit(e);
            throw e;
        }
        try {
            T result = run(work, transaction.connectionForWork(connection, start));
            fence.probe(connection);
            unwrapped(connection).releaseSavepoint(start);
            return result;
        } catch (Throwable failure) {
            try {
                undo(connection, start, entitiesUnchanged);
            } catch (SQLException | RuntimeException e) {
                failure.addSuppressed(e);
                transaction.preventCommit(failure);
            }
            throw failure;
        }
    }

    private static void undo(Connection connection, Savepoint start, BooleanSupplier entitiesUnchanged)
            throws SQLException {
        unwrapped(connection).rollback(start);
        unwrapped(connection).releaseSavepoint(start);
        if (!entitiesUnchanged.getAsBoolean()) {
            throw new SQLException("The surrounding transaction must roll back, because the failed work may have"
                    + " changed or flushed JPA entities. To keep the other items, use one transaction for each.");
        }
    }

    /** A pool can reject savepoints in a JTA transaction. Do not keep the result, which the pool can reclaim. */
    private static Connection unwrapped(Connection connection) throws SQLException {
        return connection.unwrap(Connection.class);
    }
}
