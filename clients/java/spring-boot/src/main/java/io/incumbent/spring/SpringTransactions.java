package io.incumbent.spring;

import io.incumbent.client.Fence;
import io.incumbent.client.FenceException;
import io.incumbent.client.FencedWork;
import io.incumbent.client.LeaderGate;
import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.Transactions;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs fenced work in Spring's transactions, so that JdbcTemplate and JPA share its connection. */
final class SpringTransactions implements Transactions, SmartInitializingSingleton {

    private final ObjectProvider<PlatformTransactionManager> beans;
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
        var target = managedEquivalent(dataSource);
        var surrounding = transactionOn(target);
        if (surrounding.filter(OpenTransaction::isJoinable).isPresent() && permitsFencedWrites()) {
            return run(surrounding.get().manager(), TransactionDefinition.PROPAGATION_MANDATORY, fence, work);
        }
        if (surrounding.isEmpty() && isInUntrackedTransaction(target) && permitsFencedWrites()) {
            return joinUntracked(OpenTransaction.boundConnection(target).orElseThrow(), fence, work);
        }
        var manager = surrounding
                .map(OpenTransaction::manager)
                .or(() -> managers.stream()
                        .filter(it -> it.dataSource().equals(Optional.of(target)))
                        .findFirst())
                .orElseGet(() -> TrackedManager.track(new DataSourceTransactionManager(target)));
        try {
            return run(manager, TransactionDefinition.PROPAGATION_REQUIRES_NEW, fence, work);
        } catch (StaleTermException e) {
            // A transaction that was not joined would commit, because the exception is checked.
            TrackedManager.openTransactions().stream()
                    .filter(OpenTransaction::isJoinable)
                    .forEach(it -> it.reject(e));
            throw e;
        }
    }

    /** Looks through the proxies that do not change which database a data source connects to. */
    private DataSource managedEquivalent(DataSource dataSource) {
        var given = Objects.requireNonNull(new DataSourceTransactionManager(dataSource).getDataSource());
        var managed = managers.stream().flatMap(it -> it.dataSource().stream()).toList();
        return managed.contains(given)
                ? given
                : managed.stream()
                        .filter(it -> withoutLazyProxy(it).equals(withoutLazyProxy(given)))
                        .findFirst()
                        .orElse(given);
    }

    private static DataSource withoutLazyProxy(DataSource dataSource) {
        return dataSource instanceof LazyConnectionDataSourceProxy proxy
                ? Objects.requireNonNull(proxy.getTargetDataSource())
                : dataSource;
    }

    private static boolean permitsFencedWrites() {
        var isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        return !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && (isolation == null || isolation <= TransactionDefinition.ISOLATION_READ_COMMITTED);
    }

    private static <T> T run(TrackedManager manager, int propagation, Fence fence, SqlWork<T> work)
            throws SQLException {
        TransactionStatus status;
        try {
            status = manager.delegate().getTransaction(new DefaultTransactionDefinition(propagation));
        } catch (TransactionException e) {
            throw Transactions.unwrap(e);
        }
        T result;
        try {
            var dataSource = manager.dataSource().orElseThrow();
            transactionOn(dataSource)
                    .orElseThrow(() -> new SQLException(manager + " does not share its JDBC connection. Configure the"
                            + " JpaDialect of your JPA provider."))
                    .add(fence);
            result = new FencedWork(fence, dataSource)
                    .run(
                            work,
                            OpenTransaction.boundConnection(dataSource)
                                    .orElseThrow()
                                    .getConnection());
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

    /** Nothing announces this commit, so the fence is checked now. It then holds until the transaction ends. */
    private static <T> T joinUntracked(ConnectionHolder holder, Fence fence, SqlWork<T> work) throws SQLException {
        try {
            T result = work.run(holder.getConnection());
            fence.check(holder.getConnection());
            return result;
        } catch (Throwable failure) {
            holder.setRollbackOnly();
            throw failure;
        }
    }

    /** Returns whether a manager that is not a bean has a transaction on the data source. */
    private static boolean isInUntrackedTransaction(DataSource dataSource) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || OpenTransaction.boundConnection(dataSource).isEmpty()) {
            return false;
        }
        // A connection can also be bound without a transaction, which only a manager can tell.
        var probe = new DataSourceTransactionManager(dataSource);
        try {
            probe.commit(probe.getTransaction(
                    new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY)));
            return true;
        } catch (IllegalTransactionStateException none) {
            return false;
        }
    }

    private static Optional<OpenTransaction> transactionOn(DataSource dataSource) {
        return OpenTransaction.boundConnection(dataSource).flatMap(holder -> TrackedManager.openTransactions().stream()
                .filter(it -> it.uses(holder))
                .findFirst());
    }
}
