package io.incumbent.spring;

import io.incumbent.client.Checkpoint;
import io.incumbent.hibernate.SessionCheckpoints;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The JPA persistence contexts of a transaction. This class requires Spring ORM and Hibernate, which are optional. */
final class PersistenceContexts {

    private final SessionCheckpoints checkpoints = new SessionCheckpoints(PersistenceContexts::boundManagers);

    Checkpoint checkpoint() {
        return checkpoints.take();
    }

    boolean covers(Object resource) {
        return resource instanceof EntityManagerHolder;
    }

    private static List<EntityManager> boundManagers() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(EntityManagerHolder.class::isInstance)
                .map(holder -> ((EntityManagerHolder) holder).getEntityManager())
                .toList();
    }
}
