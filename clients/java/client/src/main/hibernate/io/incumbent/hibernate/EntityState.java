package io.incumbent.hibernate;

import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.Status;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** An immutable copy of a managed entity's attributes, and of what Hibernate knows about its row. */
@SuppressWarnings("ReferenceEquality") // Hibernate tracks its objects by identity.
final class EntityState {

    private final Object entity;
    private final AttributeReader reader;
    private final Status status;
    private final boolean inserted;
    private final LockMode lock;
    private final Type[] types;
    private final Object[] values;
    private final Object[] copiedValues;
    private final TransientCollections transients;
    private final List<Object> transientElements;

    /** Hibernate replaces this array when it updates the row. A read-only entity has none. */
    private final Object @Nullable [] row;

    EntityState(Object entity, EntityEntry entry, AttributeCopies copies) {
        this.entity = entity;
        var persister = entry.getPersister();
        reader = AttributeReader.of(persister);
        status = entry.getStatus();
        inserted = entry.isExistsInDatabase();
        lock = lockOf(entry);
        row = entry.getLoadedState();
        types = persister.getPropertyTypes();
        values = persister.getValues(entity);
        copiedValues = copies.copy(types, values);
        transients = TransientCollections.of(entity);
        transientElements = transients.elementsIn(entity);
    }

    /** Classifies an entity of which there is no copy. This does not cover the contents of its collections. */
    static Change ofNewEntity(Object entity, EntityEntry entry) {
        if (!Hibernate.isInitialized(entity)) {
            // With bytecode enhancement, a setter does not always load the entity.
            boolean dirty = entity instanceof SelfDirtinessTracker tracker && tracker.$$_hibernate_hasDirtyAttributes();
            return Change.modifiedUnless(!dirty);
        }
        var persister = entry.getPersister();
        // If the work has loaded a mutable entity as read-only, Hibernate would ignore the changes of later items.
        boolean managed = entry.getStatus() == Status.MANAGED
                || (entry.getStatus() == Status.READ_ONLY && !persister.isMutable());
        boolean hasEvents = !TransientCollections.of(entity).elementsIn(entity).isEmpty();
        if (!managed || hasEvents || !entry.isExistsInDatabase() || lockOf(entry) != LockMode.NONE) {
            return Change.MODIFIED;
        }
        var row = entry.getLoadedState();
        if (row == null) {
            return Change.LOADED;
        }
        var types = persister.getPropertyTypes();
        var values = persister.getValues(entity);
        return AttributeCopies.sharesJson(types, values, row)
                ? Change.MODIFIED
                : Change.LOADED.and(AttributeCopies.compare(types, values, row));
    }

    Object entity() {
        return entity;
    }

    Change compare(EntityEntry entry) {
        boolean sameRow = status == entry.getStatus()
                && inserted == entry.isExistsInDatabase()
                && row == entry.getLoadedState()
                && lock == lockOf(entry);
        return sameRow && (transients.fields().isEmpty() || transientElements.equals(transients.elementsIn(entity)))
                ? AttributeCopies.compare(types, reader.read(entity, values), copiedValues)
                : Change.MODIFIED;
    }

    /** A rollback releases a row lock, but Hibernate would not acquire it again. READ is not a lock in the database. */
    private static LockMode lockOf(EntityEntry entry) {
        var mode = entry.getLockMode();
        return mode == LockMode.READ ? LockMode.NONE : mode;
    }
}
