package io.incumbent.spring;

import io.incumbent.client.Fence;
import io.incumbent.client.FencedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Tracks the transactions of one manager. Unlike a synchronization, this listener runs after all other callbacks that
 * precede a commit, so the fence's time limit does not apply to them.
 */
final class TrackedManager implements TransactionExecutionListener {

    private static final ThreadLocal<List<OpenTransaction>> OPEN = ThreadLocal.withInitial(ArrayList::new);

    private final ConfigurableTransactionManager manager;
    private final Optional<DataSource> dataSource;

    private TrackedManager(ConfigurableTransactionManager manager) {
        this.manager = manager;
        this.dataSource = dataSourceOf(manager);
    }

    static TrackedManager track(ConfigurableTransactionManager manager) {
        var tracked = new TrackedManager(manager);
        // The list is replaced, because another thread may be iterating over it.
        var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(tracked);
        manager.setTransactionExecutionListeners(listeners);
        return tracked;
    }

    /** Returns this thread's transactions in all tracked managers, including the suspended ones. */
    static List<OpenTransaction> openTransactions() {
        return List.copyOf(OPEN.get());
    }

    PlatformTransactionManager delegate() {
        return (PlatformTransactionManager) manager;
    }

    Optional<DataSource> dataSource() {
        return dataSource;
    }

    @Override
    public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
        if (failure == null && execution.isNewTransaction()) {
            var transaction = new OpenTransaction(this, (TransactionStatus) execution);
            Fence.current().ifPresent(transaction::add);
            FencedWork.current()
                    .filter(work -> dataSource.equals(Optional.of(work.dataSource())))
                    .ifPresent(work -> transaction.add(work.fence()));
            OPEN.get().add(transaction);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution execution) {
        find(execution).ifPresent(OpenTransaction::beforeCommit);
    }

    @Override
    public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
        forget(execution);
    }

    @Override
    public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
        var transaction = find(execution);
        forget(execution);
        if (failure == null) {
            transaction.ifPresent(OpenTransaction::afterRollback);
        }
    }

    @Override
    public String toString() {
        return manager.getClass().getSimpleName();
    }

    private static Optional<OpenTransaction> find(TransactionExecution execution) {
        return OPEN.get().stream().filter(it -> it.status().equals(execution)).findFirst();
    }

    private static void forget(TransactionExecution execution) {
        OPEN.get().removeIf(it -> it.status().equals(execution) || it.status().isCompleted());
    }

    /** The managers for JPA and Hibernate have this method too, but they are optional and share no interface. */
    private static Optional<DataSource> dataSourceOf(Object manager) {
        if (manager instanceof DataSourceTransactionManager jdbc) {
            return Optional.ofNullable(jdbc.getDataSource());
        }
        return Optional.ofNullable(ClassUtils.getMethodIfAvailable(manager.getClass(), "getDataSource"))
                .map(getter -> ReflectionUtils.invokeMethod(getter, manager))
                .filter(DataSource.class::isInstance)
                .map(DataSource.class::cast);
    }
}
