package io.incumbent.quarkus;

import io.incumbent.client.Checkpoint;
import io.incumbent.hibernate.SessionCheckpoints;
import io.quarkus.arc.InjectableInstance;
import jakarta.enterprise.inject.Any;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.List;

/** Takes a snapshot of each persistence unit's session. Opening a session does not acquire a connection. */
@Singleton
@RequiresClass("io.quarkus.hibernate.orm.runtime.TransactionSessions")
class HibernateSessions implements PersistenceContexts {

    private record Attached(SessionCheckpoints checkpoints) implements TransactionParticipants.Internal {}

    private final InjectableInstance<EntityManager> managers;
    private final TransactionSynchronizationRegistry registry;

    HibernateSessions(@Any InjectableInstance<EntityManager> managers, TransactionSynchronizationRegistry registry) {
        this.managers = managers;
        this.registry = registry;
    }

    @Override
    public Checkpoint checkpoint() {
        if (registry.getResource(Attached.class) == null) {
            registry.putResource(Attached.class, new Attached(new SessionCheckpoints(managers::listActive)));
        }
        return ((Attached) registry.getResource(Attached.class)).checkpoints().take();
    }

    @Override
    public List<Object> sessions() {
        return managers.listActive().stream().map(EntityManager::getDelegate).toList();
    }
}
