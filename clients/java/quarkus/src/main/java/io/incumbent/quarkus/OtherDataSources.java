package io.incumbent.quarkus;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import io.agroal.api.transaction.TransactionAware;
import io.agroal.api.transaction.TransactionIntegration;
import io.incumbent.client.Fence;
import io.incumbent.client.LeaderGate.Task;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the other data sources that fenced work uses out of its JTA transaction, which can enlist only one data source
 * without XA. Each pool is identified by its transaction integration.
 */
final class OtherDataSources implements Synchronization, TransactionParticipants.Internal {

    /** What happens to a connection that is acquired from another data source. */
    enum Mode {
        /** No fenced work is running, so the rules of JTA apply. */
        ENLIST,
        AUTOCOMMIT,
        /** It gets a local transaction, which commits immediately before the fence is checked. */
        SEPARATE_TRANSACTION
    }

    private final TransactionIntegration fencedPool;

    /** A timeout completes the JTA transaction on another thread. */
    private final Map<TransactionIntegration, TransactionAware> transactions = new ConcurrentHashMap<>();

    private volatile Mode mode;

    private OtherDataSources(TransactionIntegration fencedPool, Mode mode) {
        this.fencedPool = fencedPool;
        this.mode = mode;
    }

    /** Returns the instance of the thread's transaction, which the first call creates with these arguments. */
    static OtherDataSources attach(
            TransactionSynchronizationRegistry registry, TransactionIntegration fencedPool, Mode mode) {
        if (registry.getResource(OtherDataSources.class) instanceof OtherDataSources attached) {
            return attached;
        }
        var others = new OtherDataSources(fencedPool, mode);
        registry.registerInterposedSynchronization(others);
        registry.putResource(OtherDataSources.class, others);
        return others;
    }

    /** Returns the instance of the thread's transaction, unless the rules of JTA apply. */
    static Optional<OtherDataSources> current(TransactionSynchronizationRegistry registry) {
        int status = registry.getTransactionStatus();
        return (status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK)
                        && registry.getResource(OtherDataSources.class) instanceof OtherDataSources others
                        && others.mode != Mode.ENLIST
                ? Optional.of(others)
                : Optional.empty();
    }

    <T, E extends Throwable> T with(Mode temporary, Task<T, E> task) throws E {
        var previous = mode;
        mode = temporary;
        try {
            return task.run();
        } finally {
            mode = previous;
        }
    }

    /** An application that lets JTA enlist several data sources without XA keeps that behavior. */
    boolean includes(TransactionIntegration pool) {
        return !pool.equals(fencedPool)
                && !arjPropertyManager.getCoreEnvironmentBean().isAllowMultipleLastResources();
    }

    boolean hasTransactions() {
        return !transactions.isEmpty();
    }

    Optional<TransactionAware> transactionOf(TransactionIntegration pool) {
        return Optional.ofNullable(transactions.get(pool));
    }

    void add(TransactionIntegration pool, TransactionAware connection) throws SQLException {
        if (mode == Mode.SEPARATE_TRANSACTION) {
            if (Fence.current().isPresent()) {
                throw new SQLException("A method with fenced = true cannot use a second data source in the same"
                        + " transaction. Remove the attribute, or use that data source without @Transactional.");
            }
            connection.transactionStart();
            connection.transactionCheckCallback(() -> true);
            transactions.put(pool, connection);
        }
    }

    @Override
    public void beforeCompletion() {
        // Hibernate has not flushed yet, so it is too early to commit.
    }

    @Override
    public void afterCompletion(int status) {
        for (var connection : transactions.values()) {
            try {
                release(connection);
            } catch (SQLException e) {
                System.getLogger("io.incumbent.client")
                        .log(Level.WARNING, "Cannot release a connection that fenced work has used", e);
            }
        }
    }

    /** Commits the separate transactions that belong to the thread's transaction. */
    static void commit(TransactionSynchronizationRegistry registry) throws SQLException {
        if (registry.getResource(OtherDataSources.class) instanceof OtherDataSources others) {
            for (var connection : others.transactions.values()) {
                connection.transactionCommit();
            }
        }
    }

    private static void release(TransactionAware connection) throws SQLException {
        try {
            connection.transactionBeforeCompletion(false);
            connection.transactionRollback(); // This has no effect after the commit.
        } catch (SQLException e) {
            connection.setFlushOnly();
            throw e;
        } finally {
            connection.transactionEnd();
        }
    }
}
