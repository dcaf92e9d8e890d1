package io.incumbent.quarkus;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.transaction.TransactionIntegration;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.agroal.pool.ConnectionHandler;
import io.agroal.pool.ConnectionHandler.DirtyAttribute;
import io.incumbent.client.Fence;
import io.incumbent.client.FenceException;
import io.incumbent.client.FencedWork;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.Transactions;
import io.incumbent.client.UnmanagedDataSources;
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
import java.util.ArrayList;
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
    private final CurrentTransaction current;
    private final UnmanagedDataSources unmanaged = new UnmanagedDataSources();

    JtaTransactions(
            TransactionSynchronizationRegistry registry,
            @Any InjectableInstance<AgroalDataSource> dataSources,
            CurrentTransaction current) {
        this.registry = registry;
        this.dataSources = dataSources;
        this.current = current;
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
        if (current.isActive()) {
            fence.markUsed();
            register(new Check(fence, Optional.empty()));
        }
    }

    @Override
    public <T> T runFenced(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        boolean joins = current.isActive() && integrationOf(dataSource) instanceof NarayanaTransactionIntegration;
        try {
            return joins ? join(dataSource, fence, work) : runSeparately(dataSource, fence, work);
        } catch (Throwable failure) {
            current.onWorkFailed(failure);
            if (!joins && failure instanceof StaleTermException && current.isActive()) {
                registry.setRollbackOnly(); // Its commit does not check this fence.
            }
            Enlistment.explainIfRejected(failure);
            throw failure;
        }
    }

    private <T> T join(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        var call = new FencedWork(fence, dataSource);
        return enlist(call, connection -> call.join(current, work, connection));
    }

    private <T> T runSeparately(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        if (!(integrationOf(dataSource) instanceof NarayanaTransactionIntegration)) {
            if (!(dataSource instanceof AgroalDataSource)
                    && !dataSources.listActive().isEmpty()) {
                unmanaged.warnOnce(dataSource);
            }
            return Transactions.plainJdbc().runFenced(dataSource, fence, work);
        }
        return switch (registry.getTransactionStatus()) {
            case Status.STATUS_NO_TRANSACTION, Status.STATUS_COMMITTED ->
                begin(new FencedWork(fence, dataSource), work);
            default ->
                throw new SQLException("The surrounding transaction has failed or timed out, so fenced"
                        + " work cannot join it. Use one transaction per item.");
        };
    }

    /** The work gets the driver's connection, because Agroal's wrapper rejects savepoints in a JTA transaction. */
    private <T> T begin(FencedWork call, SqlWork<T> work) throws SQLException {
        SqlWork<T> onDriverConnection = wrapper -> {
            // The pool must reset these attributes, although it does not see the work change them.
            if (integrationOf(call.dataSource()).getTransactionAware() instanceof ConnectionHandler handler) {
                handler.setDirtyAttribute(DirtyAttribute.TRANSACTION_ISOLATION);
                handler.setDirtyAttribute(DirtyAttribute.READ_ONLY);
            }
            return call.run(work, wrapper.unwrap(Connection.class));
        };
        try {
            return QuarkusTransaction.requiringNew()
                    .timeout(Math.toIntExact(NO_TIMEOUT.toSeconds()))
                    .call(() -> enlist(call, onDriverConnection));
        } catch (QuarkusTransactionException e) {
            throw Transactions.unwrap(e);
        }
    }

    private <T> T enlist(FencedWork call, SqlWork<T> work) throws SQLException {
        register(new Check(call.fence(), Optional.of(call.dataSource())));
        try (var connection = call.dataSource().getConnection()) {
            return work.run(connection);
        }
    }

    private void register(Check check) {
        if (registry.getResource(check) == null) {
            LastBeforeCommit.register(registry, () -> run(check));
            registry.putResource(check, check);
        }
    }

    private void run(Check check) {
        current.failIfAborted();
        try {
            var all = List.<DataSource>copyOf(dataSources.listActive());
            var toFence = enlistedOf(check.dataSource().map(List::of).orElse(all));
            if (toFence.isEmpty() && enlistedOf(all).isEmpty()) {
                Enlistment.requireNoConnection();
            }
            for (var dataSource : toFence) {
                try (var connection = dataSource.getConnection()) {
                    check.fence().check(connection);
                }
            }
        } catch (SQLException e) {
            throw new FenceException(e);
        }
    }

    private static List<DataSource> enlistedOf(List<DataSource> candidates) throws SQLException {
        var enlisted = new ArrayList<DataSource>();
        for (var dataSource : candidates) {
            if (integrationOf(dataSource).getTransactionAware() != null) {
                enlisted.add(dataSource);
            }
        }
        return enlisted;
    }

    private static TransactionIntegration integrationOf(DataSource dataSource) {
        if (dataSource instanceof AgroalDataSource agroal) {
            return agroal.getConfiguration().connectionPoolConfiguration().transactionIntegration();
        }
        try {
            return dataSource.isWrapperFor(AgroalDataSource.class)
                    ? integrationOf(dataSource.unwrap(AgroalDataSource.class))
                    : TransactionIntegration.none();
        } catch (SQLException | UnsupportedOperationException e) {
            return TransactionIntegration.none(); // An application's wrapper may implement only getConnection.
        }
    }
}
