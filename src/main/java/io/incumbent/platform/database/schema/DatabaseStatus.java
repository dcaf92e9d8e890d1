package io.incumbent.platform.database.schema;

import io.incumbent.platform.logging.Coded;
import io.incumbent.platform.logging.Diagnosis;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot of the database setup.
 *
 * @param message one sentence that describes what the setup is doing or waiting for
 * @param since when this state was entered, according to this host's clock
 * @param lastError the most recent error, with secrets removed, or empty once the database is ready
 */
public record DatabaseStatus(
        DatabaseState state,
        Optional<MigrationProgress> progress,
        String message,
        Instant since,
        int attempts,
        Optional<Diagnosis> lastError) {

    /** The stages of the database setup. */
    public enum DatabaseState implements Coded {
        UNINITIALIZED,
        CONNECTING,
        /** The schema needs to be migrated, and another session may be holding the schema lock. */
        ACQUIRING_LOCK,
        CHECKING_SCHEMA,
        MIGRATING,
        /** The schema is being compared with what the code expects. */
        VALIDATING,
        /** This release can use the schema. This state is final. */
        READY,
        /** An error occurred that requires intervention. The setup still keeps retrying. */
        ERROR
    }

    /**
     * The progress of the pending migrations.
     *
     * @param migration the version and name of the current migration, or of the last one when all are done
     */
    public record MigrationProgress(int done, int total, String migration) {}

    /** Returns the message for unauthenticated clients, who see only the public text of the last error. */
    public String publicMessage() {
        boolean showsLastError = state == DatabaseState.CONNECTING || state == DatabaseState.ERROR;
        return showsLastError ? lastError.map(Diagnosis::publicText).orElse(message) : message;
    }

    public boolean ready() {
        return state == DatabaseState.READY;
    }
}
