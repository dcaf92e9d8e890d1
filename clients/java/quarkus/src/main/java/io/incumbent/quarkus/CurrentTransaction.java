package io.incumbent.quarkus;

import io.incumbent.client.Checkpoint;
import io.incumbent.client.Checkpoint.Leftover;
import io.incumbent.client.FenceException;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.SurroundingTransaction;
import jakarta.enterprise.inject.Instance;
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

    private record WorkFailure(Throwable cause) implements TransactionParticipants.Internal {}

    /** @param markedByWork whether the failed work has marked the transaction as rollback-only */
    private record Abort(SQLException reason, boolean markedByWork) implements TransactionParticipants.Internal {}

    private final TransactionSynchronizationRegistry registry;
    private final Instance<PersistenceContexts> contexts;

    CurrentTransaction(TransactionSynchronizationRegistry registry, Instance<PersistenceContexts> contexts) {
        this.registry = registry;
        this.contexts = contexts;
    }

    boolean isActive() {
        return registry.getTransactionStatus() == Status.STATUS_ACTIVE;
    }

    @Override
    public Checkpoint checkpoint() {
        var participants = TransactionParticipants.checkpoint(contexts.stream().findFirst());
        return () -> isActive()
                ? participants.findLeftover()
                : Optional.of(Leftover.of("it marked the transaction as rollback-only"));
    }

    /**
     * Does not mark the transaction, because Quarkus would roll it back without an exception, and would deliver later
     * AFTER_SUCCESS events immediately. Instead, {@link #runOwner} or the check before the commit throws.
     */
    @Override
    public void abort(SQLException reason) {
        registry.putResource(Abort.class, new Abort(reason, !isActive()));
    }

    @Override
    public Optional<SQLException> abortReason() {
        return findAbort().map(Abort::reason);
    }

    void requireNotAborted() throws SQLException {
        var reason = abortReason();
        if (reason.isPresent()) {
            throw reason.get();
        }
    }

    private boolean isOpen() {
        return isActive() || registry.getTransactionStatus() == Status.STATUS_MARKED_ROLLBACK;
    }

    private Optional<Abort> findAbort() {
        return isOpen() ? Optional.ofNullable((Abort) registry.getResource(Abort.class)) : Optional.empty();
    }

    @Override
    public void preventCommit(Throwable failure) {
        if (isActive() && failure instanceof StaleTermException stale) {
            LastBeforeCommit.register(registry, () -> {
                throw new FenceException(stale);
            });
        } else if (isOpen() && findAbort().isEmpty()) {
            abort(new SQLException(
                    "Failed work in Term.fenced could not be rolled back to its savepoint."
                            + " To keep the other items, use one transaction per item.",
                    failure));
        }
    }

    void onWorkFailed(Throwable failure) {
        if (isActive()) {
            registry.putResource(WorkFailure.class, new WorkFailure(failure));
        }
    }

    /**
     * Runs the method that has begun the transaction, and rolls back if it throws after fenced work has failed. After a
     * checked exception, such as an SQLException, JTA would otherwise commit the transaction without that work.
     */
    Object runOwner(Callable<Object> method) throws Exception {
        Object result;
        try {
            result = method.call();
        } catch (Exception e) {
            if (isActive() && registry.getResource(WorkFailure.class) instanceof WorkFailure failure) {
                if (failure.cause() instanceof StaleTermException stale) {
                    preventCommit(stale);
                } else {
                    registry.setRollbackOnly();
                }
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

    /** Runs a method that joins the transaction. Within fenced work, its writes to another data source stay atomic. */
    Object runParticipant(Callable<Object> method) throws Exception {
        var others = OtherDataSources.current(registry);
        return others.isPresent()
                ? others.get().with(OtherDataSources.Mode.SEPARATE_TRANSACTION, method::call)
                : method.call();
    }
}
