package io.incumbent.quarkus;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.transaction.TransactionAware;
import io.agroal.api.transaction.TransactionIntegration;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.agroal.pool.ConnectionPool;
import io.agroal.pool.DataSource;
import io.agroal.pool.Poolless;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Set;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** Stands between a connection pool and JTA, and applies {@link OtherDataSources} while fenced work runs. */
record PoolIntegration(TransactionIntegration jta, TransactionSynchronizationRegistry registry)
        implements TransactionIntegration {

    private static final Set<Integer> NOT_RUNNING = Set.of(
            Status.STATUS_NO_TRANSACTION, Status.STATUS_COMMITTED, Status.STATUS_ROLLEDBACK, Status.STATUS_UNKNOWN);

    /**
     * Quarkus has no extension point for a pool's integration, so this replaces a private field. The lookups have
     * constant arguments, which lets a native image resolve them without configuration.
     */
    static void install(AgroalDataSource dataSource, TransactionSynchronizationRegistry registry) {
        try {
            var poolField = DataSource.class.getDeclaredField("connectionPool");
            poolField.setAccessible(true);
            var pool = poolField.get(dataSource.unwrap(DataSource.class));
            var field = pool instanceof Poolless
                    ? Poolless.class.getDeclaredField("transactionIntegration")
                    : ConnectionPool.class.getDeclaredField("transactionIntegration");
            field.setAccessible(true);
            if (field.get(pool) instanceof NarayanaTransactionIntegration jta) {
                field.set(pool, new PoolIntegration(jta, registry));
            }
        } catch (ReflectiveOperationException | SQLException | RuntimeException | LinkageError e) {
            System.getLogger("io.incumbent.client")
                    .log(
                            Level.WARNING,
                            "Cannot access a connection pool. If the work of Term.fenced uses it as a second data"
                                    + " source, it must do so within QuarkusTransaction.suspendingExisting().",
                            e);
        }
    }

    @Override
    public @Nullable TransactionAware getTransactionAware() throws SQLException {
        var separate = OtherDataSources.current(registry).flatMap(it -> it.transactionOf(jta));
        return separate.isPresent() ? separate.get() : jta.getTransactionAware();
    }

    @Override
    public void associate(TransactionAware connection, @Nullable XAResource xa) throws SQLException {
        var others = OtherDataSources.current(registry).filter(it -> xa == null && it.includes(jta));
        if (others.isPresent() && jta.getTransactionAware() == null) {
            others.get().add(jta, connection);
            return;
        }
        jta.associate(connection, xa);
        if (registry.getTransactionStatus() == Status.STATUS_NO_TRANSACTION) {
            // Agroal rejects a connection that is older than the transaction, but fenced work may go on using it.
            connection.transactionCheckCallback(() -> !NOT_RUNNING.contains(registry.getTransactionStatus())
                    && OtherDataSources.current(registry).isEmpty());
        }
    }

    /** Closing an older connection must not make the pool forget the enlisted one, whose commit would not be fenced. */
    @Override
    public boolean disassociate(TransactionAware connection) throws SQLException {
        boolean isAnotherEnlisted = registry.getTransactionStatus() == Status.STATUS_ACTIVE
                && !connection.equals(jta.getTransactionAware());
        return isAnotherEnlisted || jta.disassociate(connection);
    }

    @Override
    public void addResourceRecoveryFactory(ResourceRecoveryFactory factory) {
        jta.addResourceRecoveryFactory(factory);
    }

    @Override
    public void removeResourceRecoveryFactory(ResourceRecoveryFactory factory) {
        jta.removeResourceRecoveryFactory(factory);
    }
}
