package io.incumbent.spring;

import io.incumbent.hibernate.SessionSnapshot;
import java.util.ArrayList;
import java.util.function.BooleanSupplier;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The JPA persistence contexts of the current thread. JPA and Hibernate are optional. */
final class PersistenceContexts {

    private static final boolean HAS_JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder");
    private static final boolean HAS_HIBERNATE = isPresent("org.hibernate.Session");

    private PersistenceContexts() {}

    /** Returns a test of whether the entities are known to be as they are now. */
    static BooleanSupplier snapshot() {
        var snapshots = new ArrayList<BooleanSupplier>();
        for (var resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (HAS_JPA && resource instanceof EntityManagerHolder holder) {
                snapshots.add(HAS_HIBERNATE ? SessionSnapshot.take(holder.getEntityManager()) : () -> false);
            }
        }
        return () -> snapshots.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, PersistenceContexts.class.getClassLoader());
    }
}
