package io.incumbent.spring;

import io.incumbent.client.Checkpoint;
import io.incumbent.client.Checkpoint.Leftover;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Inspects the resources and callbacks of one transaction. Any that it does not know prevents a partial rollback. */
final class TransactionParticipants {

    private static final boolean HAS_HIBERNATE =
            isPresent("org.springframework.orm.jpa.EntityManagerHolder") && isPresent("org.hibernate.Session");

    /** Each of these callbacks carries a single event, so later work cannot add to it. */
    private static final String EVENT_CALLBACK = "org.springframework.transaction.event."
            + "TransactionalApplicationListenerSynchronization$PlatformSynchronization";

    /** These callbacks only complete a bound resource, which is inspected itself. */
    private static final Set<String> RESOURCE_CALLBACKS = Set.of(
            UntrackedTransaction.class.getName(),
            "org.springframework.jdbc.datasource.DataSourceUtils$ConnectionSynchronization",
            "org.springframework.orm.jpa.EntityManagerFactoryUtils$TransactionalEntityManagerSynchronization",
            "org.springframework.orm.hibernate5.SpringSessionSynchronization",
            "org.springframework.orm.jpa.hibernate.SpringSessionSynchronization");

    private final ConnectionHolder connection;
    private final Optional<PersistenceContexts> contexts =
            HAS_HIBERNATE ? Optional.of(new PersistenceContexts()) : Optional.empty();

    /** @param connection the connection that the savepoints cover */
    TransactionParticipants(ConnectionHolder connection) {
        this.connection = connection;
    }

    Checkpoint checkpoint() {
        var earlierCallbacks = TransactionSynchronizationManager.getSynchronizations();
        var entities = contexts.map(it -> it.checkpoint());
        return () -> inspectResources()
                .or(() -> inspectCallbacks(Set.copyOf(earlierCallbacks)))
                .or(() -> entities.flatMap(Checkpoint::findLeftover));
    }

    private Optional<Leftover> inspectResources() {
        for (var entry : TransactionSynchronizationManager.getResourceMap().entrySet()) {
            var resource = entry.getValue();
            if (resource instanceof ConnectionHolder && entry.getKey() instanceof DataSource dataSource) {
                // A connection without a transaction has nothing to commit later.
                if (!resource.equals(connection) && DataSourceLayers.hasOwnTransaction(dataSource)) {
                    return Optional.of(Leftover.secondTransaction());
                }
            } else if (contexts.isEmpty() || !contexts.get().covers(resource)) {
                return Optional.of(Leftover.unknown(resource));
            }
        }
        return Optional.empty();
    }

    private static Optional<Leftover> inspectCallbacks(Set<TransactionSynchronization> earlier) {
        for (var callback : TransactionSynchronizationManager.getSynchronizations()) {
            var type = callback.getClass().getName();
            if (type.equals(EVENT_CALLBACK)) {
                if (!earlier.contains(callback)) {
                    return Optional.of(Leftover.event());
                }
            } else if (!RESOURCE_CALLBACKS.contains(type)) {
                return Optional.of(Leftover.unknown(callback));
            }
        }
        return Optional.empty();
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, TransactionParticipants.class.getClassLoader());
    }
}
