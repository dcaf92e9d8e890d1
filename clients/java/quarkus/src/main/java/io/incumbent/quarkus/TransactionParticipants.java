package io.incumbent.quarkus;

import io.agroal.api.transaction.TransactionAware;
import io.incumbent.client.Checkpoint;
import io.incumbent.client.Checkpoint.Leftover;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Inspects the resources and callbacks of a transaction. Any that it does not know prevents a partial rollback. */
record TransactionParticipants(NarayanaTransaction transaction, List<Object> sessions, int earlierSynchronizations) {

    /** Marks what this module itself attaches to a transaction. */
    interface Internal {}

    /** Later work cannot add to these callbacks: one carries a single event, and the other releases a connection. */
    private static final Set<String> KNOWN_CALLBACKS = Set.of(
            "io.quarkus.arc.impl.EventImpl$ArcSynchronization",
            "io.agroal.narayana.NarayanaTransactionIntegration$InterposedSynchronization");

    private static final String SESSION_CALLBACK =
            "org.hibernate.resource.transaction.backend.jta.internal.synchronization.RegisteredSynchronization";

    static Checkpoint checkpoint(Optional<PersistenceContexts> contexts) {
        try {
            // This opens the sessions, whose synchronizations must be counted below.
            var sessions = contexts.map(PersistenceContexts::sessions).orElse(List.of());
            var entities = contexts.map(PersistenceContexts::checkpoint);
            var transaction = NarayanaTransaction.current();
            var participants = new TransactionParticipants(transaction, sessions, transaction.countSynchronizations());
            return () -> participants.inspect().or(() -> entities.flatMap(Checkpoint::findLeftover));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            return () -> unsupported(e);
        }
    }

    private Optional<Leftover> inspect() {
        try {
            var resource = inspectResources();
            return resource.isPresent() ? resource : inspectCallbacks();
        } catch (ReflectiveOperationException e) {
            return unsupported(e);
        }
    }

    private Optional<Leftover> inspectResources() throws ReflectiveOperationException {
        if (transaction.countEnlistedResources() > 1) {
            return Optional.of(Leftover.secondTransaction());
        }
        for (var value : transaction.registryValues()) {
            if (value instanceof OtherDataSources others && others.hasTransactions()) {
                return Optional.of(Leftover.secondTransaction());
            }
            if (!(value instanceof Internal || value instanceof TransactionAware || sessions.contains(value))) {
                return Optional.of(Leftover.unknown(value));
            }
        }
        return Optional.empty();
    }

    private Optional<Leftover> inspectCallbacks() throws ReflectiveOperationException {
        int joinedSessions = 0;
        for (var callback : transaction.synchronizations()) {
            var type = callback.getClass().getName();
            if (type.equals(SESSION_CALLBACK)) {
                joinedSessions++;
            } else if (!(callback instanceof Internal) && !KNOWN_CALLBACKS.contains(type)) {
                return Optional.of(Leftover.unknown(callback));
            }
        }
        if (joinedSessions > sessions.size()) {
            return Optional.of(
                    Leftover.of("the client cannot inspect a Hibernate session that the application opened"));
        }
        return transaction.countSynchronizations() > earlierSynchronizations
                ? Optional.of(Leftover.event())
                : Optional.empty();
    }

    private static Optional<Leftover> unsupported(Throwable cause) {
        return Optional.of(Leftover.of("the client cannot inspect the JTA transaction (" + cause + ")"));
    }
}
