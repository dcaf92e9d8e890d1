package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.Resources;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Gives the roles of the instances access to new objects, and reports other roles that can access the tables. */
final class Grants {
    private static final Log LOG = Log.of(Grants.class);

    private static final SqlStatement SELECT_INSTANCE_ROLES =
            SqlStatement.load("platform/schema.sql", "select_instance_roles");

    /** FOR KEY SHARE locks nothing here. It makes a connection pooler route the statement to the primary. */
    private static final SqlStatement SET_SCRIPT_PARAMETERS = SqlStatement.of("""
            SELECT set_config('incumbent.schema_name', :schema, true), set_config('incumbent.role_name', :role, true)
               FOR KEY SHARE
            """);

    /** The script that administrators run with psql, without the meta-command that only psql understands. */
    private static final SqlStatement SCRIPT =
            SqlStatement.of(Resources.readString("/grants.sql").replace("\\set ON_ERROR_STOP on", ""));

    private static final SqlStatement SELECT_UNRELATED_ACCESS =
            SqlStatement.load("platform/schema.sql", "select_unrelated_access");

    private Grants() {}

    /** Applies {@code deploy/postgresql/grants.sql} to every instance role, in one transaction. */
    static void reapply(Connection connection, String schema) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        for (var role : instanceRoles(connection)) {
            SET_SCRIPT_PARAMETERS
                    .with("schema", schema)
                    .with("role", role)
                    .then(SCRIPT)
                    .execute(connection);
        }
        connection.setAutoCommit(autoCommit); // Commits, unless the caller began the transaction.
    }

    /**
     * Logs one warning if unrelated roles can read or write the tables.
     *
     * @param isInstance whether this process is an instance, whose role is exempt because it is the current user. If
     *     not, the instances' roles are exempted explicitly: {@code incumbent migrate} usually runs as another user.
     */
    static void warnAboutUnrelatedRoles(Connection connection, boolean isInstance) throws SQLException {
        findUnrelatedAccess(connection, isInstance).ifPresent(warning -> LOG.warn(warning.toLogMessage()));
    }

    /** Returns a message if unrelated roles can write the tables, or read more than the observer's role needs. */
    static Optional<Diagnosis> findUnrelatedAccess(Connection connection, boolean isInstance) throws SQLException {
        var expectedRoles = isInstance ? List.<String>of() : instanceRoles(connection);
        var query = SELECT_UNRELATED_ACCESS.with("expected_roles", expectedRoles.toArray(String[]::new));
        return query.queryFirst(
                connection,
                row -> Diagnosis.of(
                                "other roles can read or write Incumbent's tables, which contain the terms and the"
                                        + " webhook bodies.",
                                "Unless this is intended, run `REVOKE ALL ON "
                                        + row.getString("tables") + " FROM " + row.getString("roles")
                                        + "` as the table owner.")
                        .withQuoted("roles", row.getString("roles")));
    }

    private static List<String> instanceRoles(Connection connection) throws SQLException {
        return SELECT_INSTANCE_ROLES.query(connection, row -> row.getString(1));
    }
}
