package io.incumbent.quarkus;

import com.arjuna.ats.arjuna.coordinator.TwoPhaseCoordinator;
import com.arjuna.ats.internal.jta.resources.arjunacore.SynchronizationImple;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import io.quarkus.narayana.jta.runtime.internal.tsr.AgroalOrderedLastSynchronizationList;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Lists what takes part in a transaction. JTA has no API for that, so this reads private fields of Narayana and
 * Quarkus. The lookups have constant arguments, which lets a native image resolve them without configuration.
 */
record NarayanaTransaction(TransactionImple transaction) {

    private static final String GROUP =
            "io.quarkus.narayana.jta.runtime.internal.tsr.AgroalOrderedLastSynchronizationList$SynchronizationGroup";

    static NarayanaTransaction current() {
        return new NarayanaTransaction(TransactionImple.getTransaction());
    }

    int countEnlistedResources() {
        return transaction.getResources().size();
    }

    /** Counts the synchronizations in constant time. All interposed ones together count as one. */
    int countSynchronizations() throws ReflectiveOperationException {
        return synchronizationRecords().size();
    }

    List<Object> synchronizations() throws ReflectiveOperationException {
        var all = new ArrayList<Object>();
        for (var wrapper : synchronizationRecords()) {
            var synchronization = read(SynchronizationImple.class.getDeclaredField("_theSynch"), wrapper);
            if (synchronization instanceof AgroalOrderedLastSynchronizationList interposed) {
                var groups = AgroalOrderedLastSynchronizationList.class.getDeclaredField("synchGroups");
                for (var group : (List<?>) read(groups, interposed)) {
                    all.addAll((List<?>) read(Class.forName(GROUP).getDeclaredField("synchs"), group));
                }
            } else {
                all.add(synchronization);
            }
        }
        return all;
    }

    /** Returns the values in the synchronization registry, except for the list of interposed synchronizations. */
    List<?> registryValues() throws ReflectiveOperationException {
        var resources = (Map<?, ?>) read(TransactionImple.class.getDeclaredField("_txLocalResources"), transaction);
        return resources.values().stream()
                .filter(Objects::nonNull)
                .filter(value -> !(value instanceof AgroalOrderedLastSynchronizationList))
                .toList();
    }

    private Collection<?> synchronizationRecords() throws ReflectiveOperationException {
        var action = read(TransactionImple.class.getDeclaredField("_theTransaction"), transaction);
        return (Collection<?>) read(TwoPhaseCoordinator.class.getDeclaredField("_synchs"), action);
    }

    private static Object read(Field field, Object owner) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(owner);
    }
}
