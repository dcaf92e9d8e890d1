package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Finds the instances that must be stopped before a migration, because they cannot run alongside this release.
 *
 * <p>An instance that is paused or partitioned looks stopped. If it predates the handover messages or the frequent
 * heartbeats on which the election relies, migration 31 keeps it from claiming a term when it returns.
 */
final class OldInstances {

    private static final SqlStatement SELECT_RUNNING =
            SqlStatement.load("platform/schema.sql", "select_running_instances");

    private OldInstances() {}

    /** Returns why the schema must not be migrated yet. */
    static Optional<Diagnosis> find(Connection connection, SchemaVersion version) throws SQLException {
        if (!version.requiresStop()) {
            return Optional.empty();
        }
        var running = SELECT_RUNNING.query(connection, row -> row.getString(1));
        if (running.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Diagnosis.of(
                        "cannot migrate the schema while instances of an old build are running.",
                        "Stop them in every group, and disable their cron jobs. An instance that has not recorded its"
                                + " stop is listed until its heartbeat is stale, which takes 30 seconds by default.")
                .withQuoted("instances", String.join(", ", running))
                .withPublicDetails(". See the log for their names."));
    }
}
