package io.incumbent.hibernate;

import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.SessionImplementor;

/**
 * Detects whether work has changed or flushed the entities of a Hibernate session. It never flushes, because the
 * application's pending changes may not be valid yet. This class is for framework modules.
 */
public final class SessionSnapshot {

    private final SessionImplementor session;
    private final IdentityHashMap<Object, EntityState> entities = new IdentityHashMap<>();

    /** The elements of the collections that have unflushed changes. */
    private final IdentityHashMap<Object, List<?>> collections = new IdentityHashMap<>();

    private SessionSnapshot(SessionImplementor session) {
        this.session = session;
        var context = session.getPersistenceContextInternal();
        for (var entry : context.reentrantSafeEntityEntries()) {
            if (Hibernate.isInitialized(entry.getKey())) {
                entities.put(entry.getKey(), new EntityState(entry.getKey(), entry.getValue()));
            }
        }
        context.forEachCollectionEntry(this::addIfModified, true);
    }

    /**
     * Returns a test of whether the session has only loaded entities since this call. The test is false if the session
     * cannot be inspected, as with another JPA provider or an incompatible version of Hibernate.
     */
    public static BooleanSupplier take(EntityManager manager) {
        try {
            var before = new SessionSnapshot((SessionImplementor) manager.getDelegate());
            return before::isCurrent;
        } catch (RuntimeException | LinkageError e) {
            return () -> false;
        }
    }

    private boolean isCurrent() {
        try {
            var now = new SessionSnapshot(session);
            return hasSameEntities(now) && hasSameCollections(now);
        } catch (RuntimeException | LinkageError e) {
            return false;
        }
    }

    private boolean hasSameEntities(SessionSnapshot now) {
        return now.entities.keySet().containsAll(entities.keySet())
                && now.entities.entrySet().stream().allMatch(it -> {
                    var earlier = entities.get(it.getKey());
                    return earlier == null
                            ? it.getValue().isAsLoaded()
                            : it.getValue().isSameAs(earlier);
                });
    }

    private boolean hasSameCollections(SessionSnapshot now) {
        return now.collections.size() == collections.size()
                && now.collections.entrySet().stream()
                        .allMatch(it -> it.getValue().equals(collections.get(it.getKey())));
    }

    private void addIfModified(PersistentCollection<?> collection, CollectionEntry entry) {
        var persister = entry.getLoadedPersister();
        if (collection.wasInitialized()) {
            if (collection.isDirty()
                    || persister == null
                    || (persister.isMutable() && !collection.equalsSnapshot(persister))) {
                collections.put(collection, EntityState.elementsOf(collection.getValue()));
            }
        } else if (collection.isDirty()) {
            var added = new ArrayList<Object>();
            collection.queuedAdditionIterator().forEachRemaining(added::add);
            collections.put(collection, added);
        }
    }
}
