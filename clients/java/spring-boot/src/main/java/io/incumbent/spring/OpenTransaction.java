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
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A transaction in progress, and the fences that its commit must pass. Only its own thread uses it. */
final class OpenTransaction implements JoinableTransaction {

    private final TrackedManager manager;
    private final TransactionStatus status;
    private final Optional<ConnectionHolder> connection;
    private final Set<Fence> fences = new HashSet<>();
    private Optional<SQLException> staleTerm = Optional.empty();
    private Optional<CommitVeto> veto = Optional.empty();
    private boolean completing;

    OpenTransaction(TrackedManager manager, TransactionStatus status) {
        this.manager = manager;
        this.status = status;
        this.connection = manager.dataSource().flatMap(OpenTransaction::boundConnection);
    }

    /** Returns the connection that JdbcTemplate would use on this thread, unless it would open a new one. */
    static Optional<ConnectionHolder> boundConnection(DataSource dataSource) {
        return TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder
                ? Optional.of(holder)
                : Optional.empty();
    }

    /** Returns the transaction that JdbcTemplate would use on this thread, if its manager is tracked. */
    static Optional<OpenTransaction> on(DataSource dataSource) {
        return boundConnection(dataSource)
                .flatMap(holder -> TrackedManager.openTransactions().stream()
                        .filter(it -> it.uses(holder))
                        .findFirst());
    }

    TrackedManager manager() {
        return manager;
    }

    TransactionStatus status() {
        return status;
    }

    private boolean uses(ConnectionHolder holder) {
        return connection.equals(Optional.of(holder));
    }

    /** Spring keeps a connection bound in the callbacks after a commit, but nothing would fence a write there. */
    boolean isJoinable() {
        return !completing && TransactionSynchronizationManager.isSynchronizationActive() && isBound();
    }

    /** Returns false while the transaction is suspended. */
    boolean isBound() {
        return connection.equals(manager.dataSource().flatMap(OpenTransaction::boundConnection));
    }

    @Override
    public void add(Fence fence) {
        if (!status.isReadOnly()) {
            fence.markUsed();
        }
        fences.add(fence);
    }

    @Override
    public void abort(SQLException reason) {
        if (reason instanceof StaleTermException) {
            staleTerm = Optional.of(reason);
            return;
        }
        veto = Optional.of(CommitVeto.register(reason));
        // A JDBC manager would skip the veto of a marked transaction, and report no reason.
        if (!(manager.delegate() instanceof DataSourceTransactionManager)) {
            markAsParticipant();
        }
    }

    /** Unlike a mark on the transaction's own status, a participant's mark makes the commit throw. */
    private void markAsParticipant() {
        var participant = manager.delegate()
                .getTransaction(new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY));
        participant.setRollbackOnly();
        manager.delegate().commit(participant);
    }

    @Override
    public Optional<SQLException> abortReason() {
        return veto.map(CommitVeto::reason).or(() -> staleTerm);
    }

    /** Called when the method that began this transaction returns. A JDBC manager would not report the reason. */
    void explainIfMarked() {
        if (isMarkedByParticipant()) {
            veto.map(CommitVeto::reason).ifPresent(OpenTransaction::reportRollback);
        }
    }

    private boolean isMarkedByParticipant() {
        return status instanceof AbstractTransactionStatus marks
                && marks.isGlobalRollbackOnly()
                && !marks.isLocalRollbackOnly();
    }

    private static void reportRollback(SQLException reason) {
        throw new UnexpectedRollbackException(String.valueOf(reason.getMessage()), reason);
    }

    /** Reports a vetoed commit with the exception that Spring uses for a transaction that is rollback-only. */
    void afterRollback() {
        veto.filter(CommitVeto::wasTriggered).map(CommitVeto::reason).ifPresent(OpenTransaction::reportRollback);
    }

    /** Called when the method that began this transaction throws, so that the veto does not replace its exception. */
    void rollBackIfWorkFailed() {
        if (veto.isPresent()) {
            status.setRollbackOnly();
        }
    }

    /** Spring rolls back if this throws anything other than a TransactionException. */
    void beforeCommit() {
        try {
            // Spring has not called a veto that was registered during the commit, or in an inner transaction.
            veto.ifPresent(it -> it.beforeCommit(false));
            if (staleTerm.isPresent()) {
                throw staleTerm.get();
            }
            if (!fences.isEmpty()) {
                flushAndCheck();
            }
        } catch (SQLException e) {
            throw new FenceException(e);
        } finally {
            completing = true;
        }
    }

    private void flushAndCheck() throws SQLException {
        var jdbc = connection
                .orElseThrow(() -> new SQLException(manager + " has no JDBC connection to fence."
                        + " Use a JDBC or JPA transaction manager for Incumbent's database, or remove fenced = true."))
                .getConnection();
        if (!status.isReadOnly()) {
            status.flush();
        } else if (jdbc.isReadOnly()) {
            return; // It has written nothing, and it may run on a replica, where the fence fails.
        }
        for (var fence : fences) {
            fence.check(jdbc);
        }
    }
}
