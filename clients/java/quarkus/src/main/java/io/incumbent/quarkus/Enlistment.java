package io.incumbent.quarkus;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.agroal.narayana.LocalXAResource;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Reports the uses of connections that a JTA transaction does not support. */
final class Enlistment {

    private static final String SECOND_DATA_SOURCE = "Fenced work runs in a JTA transaction, which cannot enlist a"
            + " second data source without XA. Use that data source within QuarkusTransaction.suspendingExisting() for"
            + " autocommit. QuarkusTransaction.requiringNew() gives it a transaction of its own, except in a method with"
            + " fenced = true, which fences every transaction.";

    private static final String OLDER_CONNECTION = "Fenced work runs in a JTA transaction, which cannot use or close a"
            + " connection that was acquired before it began. Acquire the connection within the transaction, or use and"
            + " close it within QuarkusTransaction.suspendingExisting().";

    private Enlistment() {}

    /** Throws an exception that names the remedy if Agroal has rejected a connection. Only its message shows that. */
    static void explainIfRejected(Throwable failure) throws SQLException {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (var cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            var message = cause instanceof SQLException ? String.valueOf(cause.getMessage()) : "";
            if (message.equals(SECOND_DATA_SOURCE) || message.equals(OLDER_CONNECTION)) {
                return; // Nested work has explained it.
            }
            if (message.startsWith("Failed to enlist")) {
                throw new SQLException(SECOND_DATA_SOURCE, failure);
            }
            if (message.startsWith("Deferred enlistment")) {
                throw new SQLException(OLDER_CONNECTION, failure);
            }
        }
    }

    /**
     * Fails if the thread's transaction has a connection although no pool reports one, because its commit could not be
     * fenced. Agroal forgets the transaction's connection when an older one is closed.
     */
    static void requireNoConnection() throws SQLException {
        if (TransactionImple.getTransaction().getResources().keySet().stream()
                .anyMatch(LocalXAResource.class::isInstance)) {
            throw new SQLException(OLDER_CONNECTION);
        }
    }
}
