package io.incumbent.hibernate;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.LockMode;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.Status;
import org.hibernate.property.access.internal.PropertyAccessStrategyBackRefImpl;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** A copy of a managed entity's attributes, and of what Hibernate knows about its row. */
final class EntityState {

    private final Status status;
    private final boolean inserted;
    private final boolean written;
    private final Type[] types;
    private final Object[] values;

    /** Hibernate replaces this array when it updates the row. A read-only entity has none. */
    private final Object @Nullable [] row;

    EntityState(Object entity, EntityEntry entry) {
        var persister = entry.getPersister();
        status = entry.getStatus();
        inserted = entry.isExistsInDatabase();
        written = persister.isMutable() && entry.getLockMode() == LockMode.WRITE;
        row = entry.getLoadedState();
        types = persister.getPropertyTypes();
        values = persister.getValues(entity);
        for (int i = 0; i < values.length; i++) {
            if (isValue(values[i])) {
                values[i] = types[i].isCollectionType()
                        ? elementsOf(values[i])
                        : Objects.requireNonNullElse(types[i].deepCopy(values[i], persister.getFactory()), values[i]);
            }
        }
    }

    /** Copies the contents of a collection, a map or an array. */
    static List<?> elementsOf(Object container) {
        if (container instanceof Map<?, ?> map) {
            return List.of(elementsOf(map.keySet()), elementsOf(map.values()));
        }
        return container instanceof Collection<?> collection
                ? new ArrayList<>(collection)
                : IntStream.range(0, Array.getLength(container))
                        .mapToObj(i -> Array.get(container, i))
                        .toList();
    }

    boolean isAsLoaded() {
        return (status == Status.MANAGED || status == Status.READ_ONLY)
                && inserted
                && !written
                && (row == null || hasValues(row));
    }

    boolean isSameAs(EntityState earlier) {
        return status == earlier.status
                && inserted == earlier.inserted
                && row == earlier.row
                && hasValues(earlier.values);
    }

    private boolean hasValues(Object[] others) {
        return IntStream.range(0, values.length).allMatch(i -> isSame(types[i], values[i], others[i]));
    }

    private static boolean isSame(Type type, Object value, Object other) {
        if (!isValue(value) || !isValue(other)) {
            return value == other;
        }
        return type.isCollectionType() ? value.equals(other) : type.isSame(value, other);
    }

    /** Excludes Hibernate's placeholders, and its collections, which reading could load. */
    private static boolean isValue(@Nullable Object value) {
        return value != null
                && value != LazyPropertyInitializer.UNFETCHED_PROPERTY
                && value != PropertyAccessStrategyBackRefImpl.UNKNOWN
                && !(value instanceof PersistentCollection);
    }
}
