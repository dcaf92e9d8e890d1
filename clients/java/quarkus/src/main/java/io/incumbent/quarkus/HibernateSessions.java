package io.incumbent.quarkus;

import io.incumbent.hibernate.SessionSnapshot;
import io.quarkus.arc.InjectableInstance;
import jakarta.enterprise.inject.Any;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.util.function.BooleanSupplier;

/** Takes a snapshot of each persistence unit's session. Opening a session does not acquire a connection. */
@Singleton
@RequiresClass("io.quarkus.hibernate.orm.runtime.TransactionSessions")
class HibernateSessions implements PersistenceContexts {

    private final InjectableInstance<EntityManager> sessions;

    HibernateSessions(@Any InjectableInstance<EntityManager> sessions) {
        this.sessions = sessions;
    }

    @Override
    public BooleanSupplier snapshot() {
        var snapshots =
                sessions.listActive().stream().map(SessionSnapshot::take).toList();
        return () -> snapshots.stream().allMatch(BooleanSupplier::getAsBoolean);
    }
}
