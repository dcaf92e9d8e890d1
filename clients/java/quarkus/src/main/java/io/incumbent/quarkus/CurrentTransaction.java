package io.incumbent.quarkus;

import io.incumbent.client.FenceException;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.SurroundingTransaction;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** Applies the failures of fenced work to the thread's JTA transaction. */
@Singleton
@RequiresClass("io.quarkus.agroal.DataSource")
class CurrentTransaction implements SurroundingTransaction {

    private static final String WORK_FAILURE = "io.incumbent.workFailure";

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
    public BooleanSupplier snapshotEntities() {
        return contexts.isResolvable() ? contexts.get().snapshot() : () -> true;
    }

    @Override
    public void preventCommit(Throwable failure) {
        if (!isActive()) {
            return;
        }
        if (failure instanceof StaleTermException stale) {
            LastBeforeCommit.register(registry, () -> {
                throw new FenceException(stale);
            });
        } else {
            registry.setRollbackOnly();
        }
    }

    void onWorkFailed(Throwable failure) {
        if (isActive()) {
            registry.putResource(WORK_FAILURE, failure);
        }
    }

    /**
     * Runs the method that has begun the transaction, and rolls back if it throws after fenced work has failed. After a
     * checked exception, such as an SQLException, JTA would otherwise commit the transaction without that work.
     */
    Object runOwner(Callable<Object> method) throws Exception {
        try {
            return method.call();
        } catch (Exception e) {
            if (isActive() && registry.getResource(WORK_FAILURE) instanceof Throwable failure) {
                preventCommit(failure);
            }
            throw e;
        }
    }

    /** Runs a method that joins the transaction. Within fenced work, its writes to another data source stay atomic. */
    Object runParticipant(Callable<Object> method) throws Exception {
        var others = OtherDataSources.current(registry);
        return others.isPresent()
                ? others.get().with(OtherDataSources.Mode.SEPARATE_TRANSACTION, method::call)
                : method.call();
    }
}
