package io.incumbent.spring;

import io.incumbent.client.FenceException;
import java.sql.SQLException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails the commit that would run the callbacks of failed work, before it runs any of them. Unlike a rollback-only
 * mark, it reports a reason, and the rollback of a nested transaction does not reset it.
 */
final class CommitVeto implements TransactionSynchronization {

    private final SQLException reason;
    private boolean triggered;

    private CommitVeto(SQLException reason) {
        this.reason = reason;
    }

    static CommitVeto register(SQLException reason) {
        var veto = new CommitVeto(reason);
        TransactionSynchronizationManager.registerSynchronization(veto);
        return veto;
    }

    SQLException reason() {
        return reason;
    }

    /** Returns whether the application has tried to commit. */
    boolean wasTriggered() {
        return triggered;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** This must not throw a TransactionException, after which Spring would not roll back. */
    @Override
    public void beforeCommit(boolean readOnly) {
        triggered = true;
        throw new FenceException(reason);
    }
}
