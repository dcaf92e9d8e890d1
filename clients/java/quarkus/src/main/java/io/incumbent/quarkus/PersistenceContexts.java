package io.incumbent.quarkus;

import java.util.function.BooleanSupplier;

/** The JPA persistence contexts of the current transaction. There is no such bean without Hibernate ORM. */
interface PersistenceContexts {

    /** Returns a test of whether the entities are known to be as they are now. */
    BooleanSupplier snapshot();
}
