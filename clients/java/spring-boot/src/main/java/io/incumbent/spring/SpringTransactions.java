package io.incumbent.spring;

import io.incumbent.client.Fence;
import io.incumbent.client.FenceException;
import io.incumbent.client.FencedWork;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.Transactions;
import io.incumbent.client.UnmanagedDataSources;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs fenced work in Spring's transactions, so that JdbcTemplate and JPA share its connection. */
final class SpringTransactions implements Transactions, SmartInitializingSingleton {

    private final ObjectProvider<PlatformTransactionManager> beans;
    private final UnmanagedDataSources unmanaged = new UnmanagedDataSources();
    private volatile List<TrackedManager> managers = List.of();

    SpringTransactions(ObjectProvider<PlatformTransactionManager> beans) {
        this.beans = beans;
    }

    /** JPA managers come first, because JdbcTemplate can join their transactions, but JPA cannot join a JDBC one. */
    @Override
    public void afterSingletonsInstantiated() {
        managers = beans.stream()
                .filter(ConfigurableTransactionManager.class::isInstance)
                .sorted(Comparator.comparing(DataSourceTransactionManager.class::isInstance))
                .map(manager -> TrackedManager.track((ConfigurableTransactionManager) manager))
                .toList();
    }

    @Override
    public <T, E extends Throwable> T runFencedMethod(Fence fence, LeaderGate.Task<T, E> method) throws E {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return method.run();
        }
        var open = TrackedManager.openTransactions();
        if (open.isEmpty()) {
            throw new IllegalStateException("A method with fenced = true was called in a transaction that cannot be"
                    + " fenced. Declare its transaction manager as a bean.");
        }
        open.stream().filter(OpenTransaction::isJoinable).forEach(transaction -> transaction.add(fence));
        var completed =
                open.stream().filter(it -> it.isBound() && !it.isJoinable()).findFirst();
        if (completed.isEmpty()) {
            return method.run();
        }
        // In a callback after the commit, @Transactional would join the completed transaction unless it is suspended.
        var manager = completed.get().manager().delegate();
        var suspension = manager.getTransaction(
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED));
        try {
            return method.run();
        } finally {
            manager.commit(suspension);
        }
    }

    @Override
    public <T> T runFenced(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        var layers = DataSourceLayers.of(dataSource);
        var managed = managers.stream().flatMap(it -> it.dataSource().stream()).toList();
        var target = layers.transactional(managed).orElseGet(() -> {
            if (!managed.isEmpty()) {
                unmanaged.warnOnce(dataSource);
            }
            return layers.outermost();
        });
        return joinOrBegin(target, fence, layers.sharing(target, work));
    }

    private <T> T joinOrBegin(DataSource target, Fence fence, SqlWork<T> work) throws SQLException {
        var surrounding = OpenTransaction.on(target);
        if (surrounding.filter(OpenTransaction::isJoinable).isPresent() && permitsFencedWrites(target, fence)) {
            return join(surrounding.get(), target, fence, work);
        }
        var untracked = UntrackedTransaction.on(target);
        if (surrounding.isEmpty() && untracked.isPresent() && permitsFencedWrites(target, fence)) {
            T result = join(untracked.get(), target, fence, work);
            untracked.get().checkIfCompleting();
            return result;
        }
        var manager = surrounding
                .map(OpenTransaction::manager)
                .or(() -> managers.stream()
                        .filter(it -> it.dataSource().equals(Optional.of(target)))
                        .findFirst())
                .orElseGet(() -> TrackedManager.track(new DataSourceTransactionManager(target)));
        try {
            return begin(manager, fence, work);
        } catch (StaleTermException e) {
            // A transaction that was not joined would commit, because the exception is checked.
            TrackedManager.openTransactions().stream()
                    .filter(OpenTransaction::isJoinable)
                    .forEach(it -> it.abort(e));
            throw e;
        }
    }

    private static boolean permitsFencedWrites(DataSource dataSource, Fence fence) {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return false;
        }
        var isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        try {
            // Spring does not know the default of the pool or the database.
            return isolation == null
                    ? fence.supportsIsolationOf(connectionOf(dataSource))
                    : isolation <= TransactionDefinition.ISOLATION_READ_COMMITTED;
        } catch (SQLException e) {
            return true; // The transaction has failed, and joining it reports that.
        }
    }

    private static <T> T join(JoinableTransaction transaction, DataSource dataSource, Fence fence, SqlWork<T> work)
            throws SQLException {
        transaction.add(fence);
        var connection = connectionOf(dataSource);
        return new FencedWork(fence, dataSource)
                .join(transaction, _ -> work.run(JoinedConnection.wrap(connection, transaction)), connection);
    }

    private static <T> T begin(TrackedManager manager, Fence fence, SqlWork<T> work) throws SQLException {
        TransactionStatus status;
        try {
            status = manager.delegate()
                    .getTransaction(new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
        } catch (TransactionException e) {
            throw Transactions.unwrap(e);
        }
        T result;
        try {
            var dataSource = manager.dataSource().orElseThrow();
            OpenTransaction.on(dataSource)
                    .orElseThrow(() -> new SQLException(manager + " does not share its JDBC connection. Configure the"
                            + " JpaDialect of your JPA provider."))
                    .add(fence);
            result = new FencedWork(fence, dataSource).run(work, connectionOf(dataSource));
        } catch (Throwable failure) {
            try {
                manager.delegate().rollback(status);
            } catch (RuntimeException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
        try {
            manager.delegate().commit(status);
        } catch (FenceException | TransactionException | DataAccessException e) {
            throw Transactions.unwrap(e);
        }
        return result;
    }

    private static Connection connectionOf(DataSource dataSource) {
        return OpenTransaction.boundConnection(dataSource).orElseThrow().getConnection();
    }
}
