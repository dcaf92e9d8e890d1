package io.incumbent.client;

import io.incumbent.client.Checkpoint.Leftover;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.util.Optional;

/** The point at which work has joined a transaction, both in the database and in the framework. */
record WorkSavepoint(
        SurroundingTransaction transaction, Connection connection, Checkpoint checkpoint, Savepoint savepoint) {

    private static final String TRANSACTION_ROLLBACK = "40000";

    /** A subtransaction gets an ID when it first writes or locks a row, and locks that ID until it ends. */
    private static final String COUNT_TRANSACTION_IDS = "SELECT count(*) FROM pg_catalog.pg_locks"
            + " WHERE locktype = 'transactionid' AND pid = pg_catalog.pg_backend_pid()";

    static WorkSavepoint set(SurroundingTransaction transaction, Connection connection) throws SQLException {
        var aborted = transaction.abortReason();
        if (aborted.isPresent()) {
            throw new SQLTransactionRollbackException(
                    "The work did not run. " + aborted.get().getMessage(), TRANSACTION_ROLLBACK);
        }
        var checkpoint = transaction.checkpoint();
        try {
            return new WorkSavepoint(
                    transaction, connection, checkpoint, unwrapped(connection).setSavepoint());
        } catch (SQLException e) {
            transaction.preventCommit(e);
            throw e;
        }
    }

    Connection connectionForWork() {
        return transaction.connectionForWork(
                connection, savepoint, () -> rollBack().ifPresent(leftover -> transaction.abort(explain(leftover))));
    }

    void release() throws SQLException {
        unwrapped(connection).releaseSavepoint(savepoint);
    }

    /** Rolls back the failed work if that leaves nothing behind, and otherwise fails the whole transaction. */
    void undo(Throwable failure) {
        try {
            var leftover = rollBack();
            release();
            leftover.ifPresent(it -> failTransaction(it, failure));
        } catch (SQLException | RuntimeException e) {
            failure.addSuppressed(e);
            transaction.preventCommit(failure);
        }
    }

    private void failTransaction(Leftover leftover, Throwable failure) {
        if (failure instanceof StaleTermException) {
            transaction.preventCommit(failure);
        } else if (transaction.abortReason().isEmpty()) {
            // These are two exceptions, because some loggers cannot print a circular reference.
            failure.addSuppressed(explain(leftover));
            var reason = explain(leftover);
            reason.initCause(failure);
            transaction.abort(reason);
        }
    }

    /** Rolls the connection back, and returns the state that may no longer agree with it. */
    private Optional<Leftover> rollBack() throws SQLException {
        var leftover = findLeftover();
        var idsBefore = leftover.filter(Leftover::onlyAfterWrites).flatMap(it -> countTransactionIds());
        unwrapped(connection).rollback(savepoint);
        boolean wroteNothing = idsBefore.isPresent() && idsBefore.equals(countTransactionIds());
        return wroteNothing ? Optional.empty() : leftover;
    }

    private Optional<Leftover> findLeftover() {
        try {
            return checkpoint.findLeftover();
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(Leftover.of("the client cannot inspect the transaction (" + e + ")"));
        }
    }

    /** Returns empty after a failed statement, because PostgreSQL then rejects every query. */
    private Optional<Integer> countTransactionIds() {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(COUNT_TRANSACTION_IDS)) {
            row.next();
            return Optional.of(row.getInt(1));
        } catch (SQLException e) {
            return Optional.empty();
        }
    }

    private static SQLException explain(Leftover leftover) {
        return new SQLTransactionRollbackException(
                "The transaction cannot commit: failed work in Term.fenced cannot be rolled back on its own, because "
                        + leftover.reason() + ". To keep the other items, use one transaction per item.",
                TRANSACTION_ROLLBACK);
    }

    /** A pool can reject savepoints in a JTA transaction. Do not keep the result, which the pool can reclaim. */
    private static Connection unwrapped(Connection connection) throws SQLException {
        return connection.unwrap(Connection.class);
    }
}
