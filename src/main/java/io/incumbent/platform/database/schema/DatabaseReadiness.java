package io.incumbent.platform.database.schema;

import java.util.Optional;

/** Reports the progress of the database setup without querying the database. */
public interface DatabaseReadiness {

    DatabaseStatus status();

    /** Returns whether the setup has confirmed that this release can use the schema. */
    default boolean isReady() {
        return status().ready();
    }

    /** Returns the schema that contains Incumbent's tables and functions. It is known once the database is ready. */
    default Optional<String> schema() {
        return Optional.empty();
    }
}
