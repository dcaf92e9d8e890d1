package io.incumbent.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * A call of {@code Term.fenced} in progress. The fence also applies to separate transactions that its work begins on
 * the same data source. This class is for framework modules.
 */
public record FencedWork(Fence fence, DataSource dataSource) {

    private static final String ROLLBACK_STATE = "40000";

    /** Returns the innermost call on this thread. */
    public static Optional<FencedWork> current() {
        return ThreadBinding.WORK.get();
    }

    public <T> T run(SqlWork<T> work, Connection connection) throws SQLException {
        return ThreadBinding.WORK.run(this, () -> work.run(connection));
    }

    /**
     * Runs the work within a transaction that commits later, and then checks the term. Any failure aborts the whole
     * transaction, because a partial rollback would not restore the application's objects. The caller must also fence
     * the commit.
     */
    public <T> T join(SurroundingTransaction transaction, SqlWork<T> work, Connection connection) throws SQLException {
        requireNotAborted(transaction);
        try {
            T result = run(work, connection);
            requireNotAborted(transaction); // The work may have caught the failure of nested work.
            fence.probe(connection);
            return result;
        } catch (Throwable failure) {
            if (transaction.abortReason().isEmpty()) {
                abort(transaction, failure);
            }
            throw failure;
        }
    }

    private static void requireNotAborted(SurroundingTransaction transaction) throws SQLException {
        var reason = transaction.abortReason();
        if (reason.isPresent()) {
            // This is a new exception, because some loggers cannot print one that suppresses itself.
            throw reason.get() instanceof StaleTermException stale
                    ? new StaleTermException(stale)
                    : new SQLTransactionRollbackException(reason.get().getMessage(), ROLLBACK_STATE, reason.get());
        }
    }

    private static void abort(SurroundingTransaction transaction, Throwable failure) {
        if (failure instanceof StaleTermException stale) {
            transaction.abort(stale);
            return;
        }
        var message = "The transaction cannot commit, because work that joined it in Term.fenced has failed (" + failure
                + "). To keep the other items, use one transaction per item: call Term.fenced outside any transaction.";
        // After an SQL error, the application's next statement or a flush can fail before the commit reports this.
        failure.addSuppressed(new SQLTransactionRollbackException(message, ROLLBACK_STATE));
        transaction.abort(new SQLTransactionRollbackException(message, ROLLBACK_STATE, failure));
    }
}
