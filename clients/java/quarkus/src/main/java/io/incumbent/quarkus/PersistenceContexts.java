package io.incumbent.quarkus;

import io.incumbent.client.Checkpoint;
import java.util.List;

/** The JPA persistence contexts of the current transaction. There is no such bean without Hibernate ORM. */
interface PersistenceContexts {

    Checkpoint checkpoint();

    /** Returns the sessions that a checkpoint covers. */
    List<Object> sessions();
}
