package io.incumbent.hibernate;

import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** An immutable copy of a managed entity's attributes, and of what Hibernate knows about its row. */
final class EntityState {

    private final Object entity;
    private final EntityPersister persister;
    private final Status status;
    private final boolean inserted;
    private final LockMode lock;
    private final Type[] types;
    private final Object[] values;

    /** Hibernate replaces this array when it updates the row. A read-only entity has none. */
    private final Object @Nullable [] row;

    EntityState(Object entity, EntityEntry entry, AttributeCopies copies) {
        this.entity = entity;
        persister = entry.getPersister();
        status = entry.getStatus();
        inserted = entry.isExistsInDatabase();
        lock = lockOf(entry);
        row = entry.getLoadedState();
        types = persister.getPropertyTypes();
        values = copies.copy(types, persister.getValues(entity));
    }

    /** Classifies an entity of which there is no copy. This does not cover the contents of its collections. */
    static Change ofNewEntity(Object entity, EntityEntry entry) {
        if (!Hibernate.isInitialized(entity)) {
            // With bytecode enhancement, a setter does not always load the entity.
            boolean dirty = entity instanceof SelfDirtinessTracker tracker && tracker.$$_hibernate_hasDirtyAttributes();
            return Change.modifiedUnless(!dirty);
        }
        boolean managed = entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY;
        if (!managed || !entry.isExistsInDatabase() || lockOf(entry) != LockMode.NONE) {
            return Change.MODIFIED;
        }
        var persister = entry.getPersister();
        var row = entry.getLoadedState();
        return row == null
                ? Change.LOADED
                : Change.LOADED.and(
                        AttributeCopies.compare(persister.getPropertyTypes(), persister.getValues(entity), row));
    }

    Object entity() {
        return entity;
    }

    Change compare(EntityEntry entry) {
        boolean sameRow = status == entry.getStatus()
                && inserted == entry.isExistsInDatabase()
                && row == entry.getLoadedState()
                && lock == lockOf(entry);
        return sameRow ? AttributeCopies.compare(types, persister.getValues(entity), values) : Change.MODIFIED;
    }

    /** A rollback releases a row lock, but Hibernate would not acquire it again. READ is not a lock in the database. */
    private static LockMode lockOf(EntityEntry entry) {
        var mode = entry.getLockMode();
        return mode == LockMode.READ ? LockMode.NONE : mode;
    }
}
