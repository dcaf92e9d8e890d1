package io.incumbent.quarkus;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.transaction.TransactionIntegration;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.incumbent.client.Fence;
import io.incumbent.client.FenceException;
import io.incumbent.client.FencedWork;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.SqlWork;
import io.incumbent.client.Transactions;
import io.quarkus.arc.InjectableInstance;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.narayana.jta.QuarkusTransactionException;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Any;
import jakarta.inject.Singleton;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionScoped;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** Runs fenced work in JTA transactions, so that JPA and plain JDBC share its connection. */
@Singleton
@RequiresClass("io.quarkus.agroal.DataSource")
class JtaTransactions implements Transactions {

    /** {@code Term.fenced} does not limit the duration of its work, but a JTA transaction must have a timeout. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(20);

    /** @param dataSource the data source to fence if the transaction has used it, or empty for all that it has used */
    private record Check(Fence fence, Optional<DataSource> dataSource) {}

    private final TransactionSynchronizationRegistry registry;
    private final InjectableInstance<AgroalDataSource> dataSources;

    JtaTransactions(
            TransactionSynchronizationRegistry registry, @Any InjectableInstance<AgroalDataSource> dataSources) {
        this.registry = registry;
        this.dataSources = dataSources;
    }

    void onBegin(@Observes @Initialized(TransactionScoped.class) Object transaction) {
        Fence.current().ifPresent(this::fenceSurrounding);
        FencedWork.current().ifPresent(work -> register(new Check(work.fence(), Optional.of(work.dataSource()))));
    }

    @Override
    public <T, E extends Throwable> T runFencedMethod(Fence fence, LeaderGate.Task<T, E> method) throws E {
        fenceSurrounding(fence);
        return method.run();
    }

    private void fenceSurrounding(Fence fence) {
        if (registry.getTransactionStatus() == Status.STATUS_ACTIVE) {
            fence.markUsed();
            register(new Check(fence, Optional.empty()));
        }
    }

    @Override
    public <T> T runFenced(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        int status = registry.getTransactionStatus();
        try {
            if (!(integrationOf(dataSource) instanceof NarayanaTransactionIntegration)) {
                return Transactions.plainJdbc().runFenced(dataSource, fence, work);
            }
            return switch (status) {
                case Status.STATUS_ACTIVE -> join(dataSource, fence, work);
                case Status.STATUS_NO_TRANSACTION, Status.STATUS_COMMITTED -> begin(dataSource, fence, work);
                default ->
                    throw new SQLException("The surrounding transaction has failed or timed out, so fenced"
                            + " work cannot join it. Run the work in a new transaction.");
            };
        } catch (Throwable failure) {
            // A checked exception would not roll the surrounding transaction back.
            if (registry.getTransactionStatus() == Status.STATUS_ACTIVE) {
                registry.setRollbackOnly();
            }
            throw failure;
        }
    }

    /** The work gets the driver's connection, because Agroal's wrapper rejects savepoints in a JTA transaction. */
    private <T> T begin(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        try {
            return QuarkusTransaction.requiringNew()
                    .timeout(Math.toIntExact(NO_TIMEOUT.toSeconds()))
                    .call(() -> join(dataSource, fence, wrapper -> work.run(wrapper.unwrap(Connection.class))));
        } catch (QuarkusTransactionException e) {
            throw Transactions.unwrap(e);
        }
    }

    private <T> T join(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        register(new Check(fence, Optional.of(dataSource)));
        try (var connection = dataSource.getConnection()) {
            return new FencedWork(fence, dataSource).run(work, connection);
        }
    }

    private void register(Check check) {
        if (registry.getResource(check) == null) {
            LastBeforeCommit.register(registry, () -> run(check));
            registry.putResource(check, check);
        }
    }

    private void run(Check check) {
        try {
            for (var dataSource :
                    check.dataSource().map(List::of).orElseGet(() -> List.copyOf(dataSources.listActive()))) {
                if (integrationOf(dataSource).getTransactionAware() != null) {
                    try (var connection = dataSource.getConnection()) {
                        check.fence().check(connection);
                    }
                }
            }
        } catch (SQLException e) {
            throw new FenceException(e);
        }
    }

    private static TransactionIntegration integrationOf(DataSource dataSource) throws SQLException {
        if (dataSource instanceof AgroalDataSource agroal) {
            return agroal.getConfiguration().connectionPoolConfiguration().transactionIntegration();
        }
        return dataSource.isWrapperFor(AgroalDataSource.class)
                ? integrationOf(dataSource.unwrap(AgroalDataSource.class))
                : TransactionIntegration.none();
    }
}
