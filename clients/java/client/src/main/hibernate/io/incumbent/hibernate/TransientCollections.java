package io.incumbent.hibernate;

import jakarta.persistence.Transient;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** The unmapped collections of an entity class. They commonly hold domain events, which the next save publishes. */
record TransientCollections(List<Field> fields) {

    private static final ClassValue<TransientCollections> BY_CLASS = new ClassValue<>() {
        @Override
        protected TransientCollections computeValue(Class<?> entityClass) {
            var fields = new ArrayList<Field>();
            for (Class<?> type = entityClass; type != null; type = type.getSuperclass()) {
                for (var field : type.getDeclaredFields()) {
                    if (isTransientCollection(field) && field.trySetAccessible()) {
                        fields.add(field);
                    }
                }
            }
            return new TransientCollections(fields);
        }
    };

    static TransientCollections of(Object entity) {
        return BY_CLASS.get(entity.getClass());
    }

    /** Returns the elements of all of these collections. */
    List<Object> elementsIn(Object entity) {
        if (fields.isEmpty()) {
            return List.of();
        }
        var elements = new ArrayList<Object>();
        try {
            for (var field : fields) {
                if (field.get(entity) instanceof Collection<?> collection && !AttributeCopies.isLazy(collection)) {
                    elements.addAll(collection);
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return Collections.unmodifiableList(elements); // An element can be null.
    }

    private static boolean isTransientCollection(Field field) {
        return Collection.class.isAssignableFrom(field.getType())
                && !Modifier.isStatic(field.getModifiers())
                && (Modifier.isTransient(field.getModifiers()) || field.isAnnotationPresent(Transient.class));
    }
}
