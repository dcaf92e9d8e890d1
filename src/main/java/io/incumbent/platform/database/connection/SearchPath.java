package io.incumbent.platform.database.connection;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.postgresql.PGConnection;

/**
 * Points new connections at the schema that {@code incumbent.schema.name} selects.
 *
 * <p>The schema is not sent in the startup packet, because PgBouncer would reject or silently ignore it. A direct
 * connection sets the search path with a statement instead. Behind a pooler, clients share sessions, so the search path
 * must come from the role's settings, and this class only verifies it.
 *
 * @param schema a lowercase identifier, or empty to leave the search path unchanged
 */
public record SearchPath(Optional<String> schema) {

    /** Detects a pooler as {@link PoolerCheck} does. Poolers break named statements, so this statement is uncached. */
    private static final SqlStatement SET_UNLESS_POOLED = SqlStatement.of("""
            SELECT CASE WHEN pg_backend_pid() = :backend_pid
                        THEN set_config('search_path', '"' || :schema || '"', false)
                        ELSE current_setting('search_path') END AS path,
                   quote_ident(session_user) || ' IN DATABASE ' || quote_ident(current_database()) AS role
            """).uncached();

    private record Session(String path, String role) {}

    /** Thrown if a pooled connection would use another schema. The message includes the fix. */
    public static final class MismatchException extends SQLException {
        private final transient Diagnosis diagnosis;

        MismatchException(Diagnosis diagnosis) {
            super(diagnosis.text(), SqlStates.INVALID_SCHEMA_NAME);
            this.diagnosis = diagnosis;
        }

        public Diagnosis diagnosis() {
            return diagnosis;
        }
    }

    /** Selects the schema on a new connection that is in autocommit mode. */
    public void apply(Connection connection) throws SQLException {
        if (schema.isEmpty()) {
            return;
        }
        var name = schema.get();
        int backendPid = connection.unwrap(PGConnection.class).getBackendPID();
        var statement = SET_UNLESS_POOLED.with("backend_pid", backendPid).with("schema", name);
        var session = statement.queryOne(connection, row -> new Session(row.getString("path"), row.getString("role")));
        if (!session.path().replace("\"", "").equals(name)) {
            throw new MismatchException(Diagnosis.of(
                    "cannot apply incumbent.schema.name through a connection pooler or proxy,"
                            + " because its clients may share sessions.",
                    "Run `ALTER ROLE " + session.role() + " SET search_path = " + name
                            + "`, and then make the pooler reconnect to PostgreSQL"));
        }
    }

    /** Returns a factory whose connections use the schema. */
    public FreshConnections appliedTo(FreshConnections connections) {
        return () -> {
            var connection = connections.open();
            try {
                apply(connection);
                return connection;
            } catch (SQLException | RuntimeException e) {
                connection.close();
                throw e;
            }
        };
    }
}
