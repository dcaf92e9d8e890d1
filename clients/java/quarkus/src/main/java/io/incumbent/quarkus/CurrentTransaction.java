package io.incumbent.quarkus;

import io.incumbent.client.FenceException;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.SurroundingTransaction;
import jakarta.inject.Singleton;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Applies the failures of fenced work to the thread's JTA transaction. */
@Singleton
@RequiresClass("io.quarkus.agroal.DataSource")
class CurrentTransaction implements SurroundingTransaction {

    private record WorkFailure(Throwable cause) {}

    /** @param markedByWork whether the failed work has marked the transaction as rollback-only */
    private record Abort(SQLException reason, boolean markedByWork) {}

    private final TransactionSynchronizationRegistry registry;

    CurrentTransaction(TransactionSynchronizationRegistry registry) {
        this.registry = registry;
    }

    boolean isActive() {
        return registry.getTransactionStatus() == Status.STATUS_ACTIVE;
    }

    /**
     * Does not mark the transaction, because Quarkus would roll it back without an exception, and would deliver later
     * AFTER_SUCCESS events immediately. Instead, {@link #runOwner} or the check before the commit throws.
     */
    @Override
    public void abort(SQLException reason) {
        if (isOpen()) { // Otherwise, it has timed out.
            registry.putResource(Abort.class, new Abort(reason, !isActive()));
        }
    }

    @Override
    public Optional<SQLException> abortReason() {
        return findAbort().map(Abort::reason);
    }

    void failIfAborted() {
        var reason = abortReason();
        if (reason.isPresent()) {
            throw new FenceException(reason.get());
        }
    }

    private boolean isOpen() {
        return isActive() || registry.getTransactionStatus() == Status.STATUS_MARKED_ROLLBACK;
    }

    private Optional<Abort> findAbort() {
        return isOpen() ? Optional.ofNullable((Abort) registry.getResource(Abort.class)) : Optional.empty();
    }

    void onWorkFailed(Throwable failure) {
        if (isActive()) {
            registry.putResource(WorkFailure.class, new WorkFailure(failure));
        }
    }

    /**
     * Runs the method that has begun the transaction, and rolls back if it throws after fenced work has failed. After a
     * checked exception, such as an SQLException, JTA would otherwise try to commit.
     */
    Object runOwner(Callable<Object> method) throws Exception {
        Object result;
        try {
            result = method.call();
        } catch (Exception e) {
            // After a stale term, the commit must fail with a FenceException, as it does if the term ends later.
            if (isActive()
                    && registry.getResource(WorkFailure.class) instanceof WorkFailure failure
                    && !(failure.cause() instanceof StaleTermException)) {
                registry.setRollbackOnly();
            }
            throw e;
        }
        // An application that has marked the transaction itself expects a rollback without an exception.
        var abort = findAbort().filter(it -> isActive() || it.markedByWork());
        if (abort.isPresent()) {
            registry.setRollbackOnly();
            throw new FenceException(abort.get().reason());
        }
        return result;
    }
}
