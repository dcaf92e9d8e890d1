package io.incumbent.client;

import java.sql.Connection;
import java.sql.Savepoint;
import java.util.function.BooleanSupplier;

/** A framework's transaction that {@link FencedWork} joins. This interface is for framework modules. */
public interface SurroundingTransaction {

    /** Returns a test of whether the JPA entities are still as they are now. A savepoint does not cover them. */
    BooleanSupplier snapshotEntities();

    /** Returns the connection to pass to the work that begins at the savepoint. */
    default Connection connectionForWork(Connection connection, Savepoint start) {
        return connection;
    }

    /** Makes the transaction roll back, because the work has failed and cannot be undone on its own. */
    void preventCommit(Throwable failure);
}
