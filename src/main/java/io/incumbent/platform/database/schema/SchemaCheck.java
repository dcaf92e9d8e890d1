package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Verifies that the schema, the user's privileges and the server's settings meet the needs of this release. */
final class SchemaCheck {
    private static final Log LOG = Log.of(SchemaCheck.class);

    private static final SqlStatement SELECT_MISSING = SqlStatement.load("platform/schema.sql", "select_missing");

    // The values of the column "kind" in that query. Any other value means that a policy is missing.
    private static final int MISSING_OBJECTS = 1;
    private static final int MISSING_PRIVILEGES = 2;

    private static final String SELECT_DISABLED_DURABILITY_SETTINGS = """
            SELECT name FROM pg_settings WHERE name IN ('fsync', 'full_page_writes') AND setting = 'off' ORDER BY name
            """;

    private SchemaCheck() {}

    /** Returns a message that says what is missing and how to fix it, or empty if nothing is missing. */
    static Optional<Diagnosis> findProblem(Connection connection, DatabaseErrorMessage errorMessage)
            throws SQLException {
        return SELECT_MISSING.queryFirst(connection, row -> switch (row.getInt("kind")) {
            case MISSING_OBJECTS ->
                Diagnosis.of(
                                "the schema is missing objects that this release needs.",
                                "If it was changed manually, restore them. If a newer release changed it, run that"
                                        + " release.")
                        .withQuoted("missing", row.getString("parts"));
            case MISSING_PRIVILEGES ->
                errorMessage.explain(PostgresFailure.RIGHTS_MISSING, "missing " + row.getString("parts"));
            default -> errorMessage.explain(PostgresFailure.ROW_SECURITY, "no policy on " + row.getString("parts"));
        });
    }

    /** Warns if the server may lose committed transactions, because all guarantees depend on durable commits. */
    static void warnUnlessDurable(Connection connection) throws SQLException {
        findDurabilityProblems(connection).forEach(warning -> LOG.warn(warning.toLogMessage()));
    }

    /** Returns a message for each server setting that lets PostgreSQL lose committed transactions. */
    static List<Diagnosis> findDurabilityProblems(Connection connection) throws SQLException {
        return Sql.query(connection, SELECT_DISABLED_DURABILITY_SETTINGS, row -> row.getString(1)).stream()
                .map(setting -> Diagnosis.of(
                                "PostgreSQL may lose committed transactions.",
                                "If its host crashes, terms and accepted signals may be lost and tables may be"
                                        + " corrupted. Remove the setting from the server command line if it is set"
                                        + " there, then run `ALTER SYSTEM SET "
                                        + setting
                                        + " = on; SELECT pg_reload_conf()`.")
                        .with("key", setting)
                        .with("value", "off"))
                .toList();
    }
}
