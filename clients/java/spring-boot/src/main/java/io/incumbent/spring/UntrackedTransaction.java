package io.incumbent.spring;

import io.incumbent.client.Fence;
import io.incumbent.client.FenceException;
import io.incumbent.client.StaleTermException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** A transaction whose manager is not a bean, so that only a synchronization can fence its commit. */
final class UntrackedTransaction implements JoinableTransaction, TransactionSynchronization {

    private final ConnectionHolder holder;
    private final Set<Fence> unchecked = new HashSet<>();
    private Optional<CommitVeto> veto = Optional.empty();

    private UntrackedTransaction(ConnectionHolder holder) {
        this.holder = holder;
    }

    /** Returns the transaction in progress on a data source that has no {@link OpenTransaction}. */
    static Optional<UntrackedTransaction> on(DataSource dataSource) {
        return OpenTransaction.boundConnection(dataSource)
                .filter(holder -> isInProgress(dataSource))
                .map(UntrackedTransaction::of);
    }

    /** A connection can also be bound without a transaction, which only a manager can tell. */
    private static boolean isInProgress(DataSource dataSource) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return false;
        }
        var probe = new DataSourceTransactionManager(dataSource);
        try {
            probe.commit(probe.getTransaction(
                    new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY)));
            return true;
        } catch (IllegalTransactionStateException none) {
            return false;
        }
    }

    private static UntrackedTransaction of(ConnectionHolder holder) {
        for (var registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof UntrackedTransaction transaction && transaction.holder.equals(holder)) {
                return transaction;
            }
        }
        return new UntrackedTransaction(holder);
    }

    @Override
    public void add(Fence fence) {
        unchecked.add(fence);
        TransactionSynchronizationManager.registerSynchronization(this); // A repeated registration has no effect.
    }

    @Override
    public void abort(SQLException reason) {
        veto = Optional.of(CommitVeto.register(reason));
        if (reason instanceof StaleTermException) {
            holder.setRollbackOnly();
        }
    }

    @Override
    public Optional<SQLException> abortReason() {
        return veto.map(CommitVeto::reason);
    }

    /**
     * Fences the commit immediately if the work has run in a callback of a transaction, because Spring may then not
     * call {@link #beforeCommit} anymore. Spring exposes that phase only through the stack.
     */
    void checkIfCompleting() throws SQLException {
        var dispatcher = TransactionSynchronizationUtils.class.getName();
        if (StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(it -> it.getClassName().equals(dispatcher)))) {
            check();
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        try {
            check();
        } catch (SQLException e) {
            throw new FenceException(e);
        }
    }

    /** The rollback may be that of an inner transaction on another data source, after which this one can commit. */
    @Override
    public void beforeCompletion() {
        try {
            if (veto.isPresent()) {
                // Spring does not call a veto that is registered during the commit, and a mark alone is then too late.
                holder.setRollbackOnly();
                holder.getConnection().rollback();
            } else {
                check();
            }
        } catch (SQLException ignored) {
            // The transaction is now marked for rollback.
        }
    }

    private void check() throws SQLException {
        try {
            for (var fence : unchecked) {
                fence.check(holder.getConnection());
            }
        } catch (SQLException e) {
            holder.setRollbackOnly();
            throw e;
        } finally {
            unchecked.clear();
        }
    }
}
