package io.incumbent.quarkus;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;

/** A step that runs immediately before a JTA transaction commits. If it throws, the transaction rolls back. */
final class LastBeforeCommit implements Synchronization {

    private final Runnable step;

    private LastBeforeCommit(Runnable step) {
        this.step = step;
    }

    /**
     * Quarkus runs all interposed synchronizations as one group, in which Hibernate's flush follows the application's.
     * A synchronization that is registered directly with Narayana while that group runs comes after the whole group.
     */
    static void register(TransactionSynchronizationRegistry registry, Runnable step) {
        registry.registerInterposedSynchronization(
                new LastBeforeCommit(() -> new TransactionSynchronizationRegistryImple()
                        .registerInterposedSynchronization(new LastBeforeCommit(step))));
    }

    @Override
    public void beforeCompletion() {
        step.run();
    }

    @Override
    public void afterCompletion(int status) {}
}
