package io.incumbent.client;

import io.incumbent.client.Checkpoint.Leftover;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A framework's transaction that {@link FencedWork} joins. This interface is for framework modules. */
public interface SurroundingTransaction {

    /** Rolls back what the work has done so far, by the same rules as after a failure. */
    @FunctionalInterface
    interface Rollback {
        void run() throws SQLException;
    }

    /** Records the framework's state before the work runs. */
    default Checkpoint checkpoint() {
        var unchanged = snapshotEntities();
        return () -> unchanged.getAsBoolean()
                ? Optional.empty()
                : Optional.of(Leftover.of("it may have changed JPA entities"));
    }

    /** Returns a test of whether the JPA entities are unchanged. Only the default {@link #checkpoint} calls this. */
    default BooleanSupplier snapshotEntities() {
        return () -> false;
    }

    /** Returns the connection to pass to the work that begins at the savepoint. */
    default Connection connectionForWork(Connection connection, Savepoint start) {
        return connection;
    }

    /** Like {@link #connectionForWork(Connection, Savepoint)}, for a connection that the work can roll back. */
    default Connection connectionForWork(Connection connection, Savepoint start, Rollback rollback) {
        return connectionForWork(connection, start);
    }

    /** Makes the transaction roll back, because the term is stale or the savepoint has failed. */
    void preventCommit(Throwable failure);

    /** Makes the commit roll back and report the reason, because the work cannot be rolled back on its own. */
    default void abort(SQLException reason) {
        preventCommit(reason);
    }

    /** Returns the reason that was passed to {@link #abort}. */
    default Optional<SQLException> abortReason() {
        return Optional.empty();
    }
}
