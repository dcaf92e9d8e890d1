package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.Resources;
import io.incumbent.platform.database.schema.DatabaseStatus.MigrationProgress;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Upgrades a database that was created by the first release. That release used the same migration numbers for different
 * tables, so the migration history must be rewritten too before Flyway reads it. The whole upgrade runs in one
 * transaction.
 *
 * <p>Instances of the first release that were paused or partitioned can no longer become the leader afterward,
 * because they could not store signals in the new tables.
 */
final class FirstReleaseUpgrade {

    /** Detects a database from the first release, in which migration 2 had the description "connections". */
    private static final String DETECT_FIRST_RELEASE = """
            SELECT EXISTS (SELECT FROM incumbent_schema_history
                            WHERE version = '2' AND type = 'SQL' AND description = 'connections')
            """;

    private static final String FILE = "platform/first_release_upgrade.sql";
    private static final SqlStatement ALTER_TABLES = SqlStatement.load(FILE, "alter_tables");
    private static final SqlStatement REVOKE_LEADERSHIP = SqlStatement.load(FILE, "revoke_leadership");
    private static final SqlStatement REWRITE_HISTORY = SqlStatement.load(FILE, "rewrite_history");

    private static final String UPGRADE_DESCRIPTION = "upgrade tables created by the first release";

    private static final Pattern CREATE_STATEMENT = Pattern.compile("(?m)^CREATE (TABLE|INDEX|UNIQUE INDEX) ");

    private FirstReleaseUpgrade() {}

    /** Returns whether the first release created the database. The migration history table must exist. */
    static boolean isNeeded(Connection connection) throws SQLException {
        return Sql.queryOne(connection, DETECT_FIRST_RELEASE, row -> row.getBoolean(1));
    }

    static void upgrade(Connection connection, Consumer<MigrationProgress> progress) throws SQLException {
        progress.accept(new MigrationProgress(0, 1, UPGRADE_DESCRIPTION));
        connection.setAutoCommit(false);
        ALTER_TABLES.execute(connection);
        try (var statement = connection.createStatement()) {
            statement.execute(idempotentScript("V1__leadership"));
            statement.execute(idempotentScript("V2__signals"));
        }
        REVOKE_LEADERSHIP.then(REWRITE_HISTORY).execute(connection);
        connection.commit();
        connection.setAutoCommit(true);
        progress.accept(new MigrationProgress(1, 1, UPGRADE_DESCRIPTION));
    }

    /** Returns a migration script that skips existing tables and indexes, and replaces the view and all comments. */
    private static String idempotentScript(String migration) {
        return CREATE_STATEMENT
                .matcher(Resources.readString("/db/migration/" + migration + ".sql"))
                .replaceAll("CREATE $1 IF NOT EXISTS ")
                .replace("\nCREATE VIEW ", "\nCREATE OR REPLACE VIEW ");
    }
}
