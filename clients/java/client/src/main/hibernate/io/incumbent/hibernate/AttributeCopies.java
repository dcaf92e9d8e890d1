package io.incumbent.hibernate;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.property.access.internal.PropertyAccessStrategyBackRefImpl;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.spi.FormatMapperBasedJavaType;
import org.jspecify.annotations.Nullable;

/** Makes deep copies of attribute values, and compares values with them. It never loads anything. */
@SuppressWarnings("ReferenceEquality") // Hibernate tracks its objects by identity.
record AttributeCopies(SessionImplementor session) {

    /** The copy of an embeddable or a collection. Any other value is copied by its Hibernate type. */
    private interface CompositeCopy {
        Change compare(Object current);
    }

    Object[] copy(Type[] types, Object[] values) {
        var copies = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            copies[i] = isValue(values[i]) ? copyValue(types[i], values[i]) : values[i];
        }
        return copies;
    }

    /** @param copies the result of {@link #copy}, or Hibernate's own copy of a row */
    static Change compare(Type[] types, Object[] values, Object[] copies) {
        var change = Change.NONE;
        for (int i = 0; i < types.length; i++) {
            if (values[i] != copies[i]) { // An immutable value is its own copy.
                change = change.and(compareValue(types[i], values[i], copies[i]));
            }
        }
        return change;
    }

    boolean isAsLoaded(PersistentCollection<?> collection) {
        if (collection.isDirty() || !collection.wasInitialized()) {
            return !collection.isDirty();
        }
        var persister = session.getPersistenceContextInternal()
                .getCollectionEntry(collection)
                .getLoadedPersister();
        return persister != null && (!persister.isMutable() || collection.equalsSnapshot(persister));
    }

    private static Change compareValue(Type type, Object value, Object copy) {
        if (!isValue(value) || !isValue(copy)) {
            return Change.MODIFIED;
        }
        return copy instanceof CompositeCopy composite
                ? composite.compare(value)
                : Change.modifiedUnless(type.isSame(value, copy) || hasSameStoredForm(type, value, copy));
    }

    /** A copy is not equal to its original if the class lacks equals, or if JSON has turned a Long into an Integer. */
    private static boolean hasSameStoredForm(Type type, Object value, Object copy) {
        var json = jsonTypeOf(type);
        if (json != null) {
            return json.toString(value).equals(json.toString(copy));
        }
        return type instanceof BasicType<?> basic
                && Objects.deepEquals(basic.convertToRelationalValue(value), basic.convertToRelationalValue(copy));
    }

    /** Returns whether Hibernate's copy of a row shares a JSON object with the entity, which hides a change. */
    static boolean sharesJson(Type[] types, Object[] values, Object[] row) {
        return IntStream.range(0, types.length)
                .anyMatch(i -> isValue(values[i]) && values[i] == row[i] && isJsonObject(types[i], values[i]));
    }

    private static boolean isJsonObject(Type type, Object value) {
        boolean isJson = jsonTypeOf(type) != null
                || (type instanceof BasicType<?> basic && basic.getJdbcType().getDefaultSqlTypeCode() == SqlTypes.JSON);
        return isJson
                && !(value instanceof String
                        || value instanceof Number
                        || value instanceof Boolean
                        || value instanceof Enum);
    }

    @SuppressWarnings("unchecked") // It only receives values of this attribute.
    private static @Nullable FormatMapperBasedJavaType<Object> jsonTypeOf(Type type) {
        return type instanceof BasicType<?> basic
                        && basic.getJavaTypeDescriptor() instanceof FormatMapperBasedJavaType<?> json
                ? (FormatMapperBasedJavaType<Object>) json
                : null;
    }

    private Object copyValue(Type type, Object value) {
        if (type instanceof ComponentType embeddable) {
            return copyEmbeddable(embeddable, value);
        }
        if (type instanceof CollectionType collection) {
            return isLazy(value) ? copyLazy((PersistentCollection<?>) value) : copyElements(collection, value);
        }
        var json = jsonTypeOf(type); // Hibernate treats some JSON classes as immutable, and would not copy them.
        var copy = json == null ? type.deepCopy(value, session.getFactory()) : json.deepCopy(value);
        if (json == null && copy == value && isJsonObject(type, value)) {
            return (CompositeCopy) current -> Change.MODIFIED; // Without a copy, a change cannot be ruled out.
        }
        return Objects.requireNonNullElse(copy, value);
    }

    private CompositeCopy copyEmbeddable(ComponentType type, Object value) {
        var types = type.getSubtypes();
        var copies = copy(types, type.getPropertyValues(value));
        return current -> current.getClass() == value.getClass()
                ? compare(types, type.getPropertyValues(current), copies)
                : Change.MODIFIED;
    }

    /** The application can add elements to a collection that has not been loaded. */
    private CompositeCopy copyLazy(PersistentCollection<?> collection) {
        boolean dirty = collection.isDirty();
        var additions = queuedAdditions(collection);
        return current -> {
            if (current != collection || collection.isDirty() != dirty) {
                return Change.MODIFIED;
            }
            if (collection.wasInitialized()) {
                return isAsLoaded(collection) ? Change.LOADED : Change.MODIFIED;
            }
            return Change.modifiedUnless(!dirty || additions.equals(queuedAdditions(collection)));
        };
    }

    private CompositeCopy copyElements(CollectionType type, Object container) {
        var keys = keysOf(container);
        var elements = elementsOf(container);
        var types = new Type[elements.length];
        Arrays.fill(types, type.getElementType(session.getFactory()));
        var copies = copy(types, elements);
        return current -> {
            // Hibernate itself replaces a plain collection with its wrapper.
            boolean replaced = current != container && container instanceof PersistentCollection;
            if (replaced || isLazy(current) || !keys.equals(keysOf(current))) {
                return Change.MODIFIED;
            }
            var values = elementsOf(current);
            return values.length == copies.length ? compare(types, values, copies) : Change.MODIFIED;
        };
    }

    private static List<Object> queuedAdditions(PersistentCollection<?> collection) {
        var additions = new ArrayList<Object>();
        collection.queuedAdditionIterator().forEachRemaining(additions::add);
        return additions;
    }

    private static List<?> keysOf(Object container) {
        return container instanceof Map<?, ?> map ? new ArrayList<>(map.keySet()) : List.of();
    }

    private static Object[] elementsOf(Object container) {
        if (container instanceof Map<?, ?> map) {
            return map.values().toArray();
        }
        return container instanceof Collection<?> collection
                ? collection.toArray()
                : IntStream.range(0, Array.getLength(container))
                        .mapToObj(i -> Array.get(container, i))
                        .toArray();
    }

    static boolean isLazy(Object container) {
        return container instanceof PersistentCollection<?> collection && !collection.wasInitialized();
    }

    /** Excludes Hibernate's placeholders. */
    private static boolean isValue(@Nullable Object value) {
        return value != null
                && value != LazyPropertyInitializer.UNFETCHED_PROPERTY
                && value != PropertyAccessStrategyBackRefImpl.UNKNOWN;
    }
}
