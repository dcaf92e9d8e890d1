package io.incumbent.hibernate;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Reads the attributes of entities that have probably not changed. Hibernate reads each field by reflection, which
 * would dominate the cost of a batch. A single method handle that compares all fields is compiled like ordinary code.
 *
 * @param sameFields has the type {@code (Object entity, Object[] values) boolean}
 */
@SuppressWarnings("ReferenceEquality") // Hibernate tracks its objects by identity.
record AttributeReader(EntityPersister persister, Optional<MethodHandle> sameFields) {

    /** The handles outlive a transaction, so that they stay compiled. */
    private static final ClassValue<Map<List<Field>, Optional<MethodHandle>>> HANDLES = new ClassValue<>() {
        @Override
        protected Map<List<Field>, Optional<MethodHandle>> computeValue(Class<?> entityClass) {
            return new ConcurrentHashMap<>();
        }
    };

    static AttributeReader of(EntityPersister persister) {
        var fields = new ArrayList<Field>();
        for (int i = 0; i < persister.getNumberOfAttributeMappings(); i++) {
            if (persister.getAttributeMapping(i).getPropertyAccess().getGetter().getMember() instanceof Field field) {
                fields.add(field);
            }
        }
        boolean interpretsHandles = System.getProperty("org.graalvm.nativeimage.imagecode") != null;
        if (interpretsHandles || fields.size() != persister.getPropertyTypes().length) {
            return new AttributeReader(persister, Optional.empty());
        }
        return new AttributeReader(
                persister, HANDLES.get(persister.getMappedClass()).computeIfAbsent(fields, AttributeReader::compose));
    }

    /** Returns the current values, which is the earlier array if no field has been assigned a different value. */
    Object[] read(Object entity, Object[] earlier) {
        try {
            if (sameFields.isPresent() && (boolean) sameFields.get().invokeExact(entity, earlier)) {
                return earlier;
            }
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        return persister.getValues(entity);
    }

    static boolean isSame(boolean primitive, Object current, Object earlier) {
        return current == earlier || (primitive && current.equals(earlier));
    }

    private static Optional<MethodHandle> compose(List<Field> fields) {
        try {
            var lookup = MethodHandles.lookup();
            var isSame = lookup.findStatic(
                    AttributeReader.class,
                    "isSame",
                    methodType(boolean.class, boolean.class, Object.class, Object.class));
            var all = constant(true);
            for (int i = 0; i < fields.size(); i++) {
                var field = fields.get(i);
                var current = lookup.unreflectGetter(field).asType(methodType(Object.class, Object.class));
                var earlier = MethodHandles.insertArguments(MethodHandles.arrayElementGetter(Object[].class), 1, i);
                var test =
                        MethodHandles.insertArguments(isSame, 0, field.getType().isPrimitive());
                all = MethodHandles.guardWithTest(
                        MethodHandles.filterArguments(test, 0, current, earlier), all, constant(false));
            }
            return Optional.of(all);
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    private static MethodHandle constant(boolean result) {
        return MethodHandles.dropArguments(
                MethodHandles.constant(boolean.class, result), 0, Object.class, Object[].class);
    }
}
