package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.locks.LockHolders;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PreferQueryMode;

/**
 * Manages the lock that an instance holds while it migrates the schema. On a direct connection, it is a session-level
 * advisory lock. Behind a pooler, where clients share sessions, it is a transaction-level lock with the same key, so
 * the two kinds exclude each other. Instances poll for the lock instead of blocking on it, because a waiting
 * statement holds a snapshot, which could block the lock holder.
 */
final class SchemaLock {

    private static final SqlStatement TRY_LOCK = SqlStatement.load("platform/schema.sql", "try_lock");

    /**
     * Sets server-side timeouts, so that a stalled, disconnected or killed instance cannot keep the lock. The role's
     * transaction timeout is disabled, because each migration is one long transaction. Settings that an older server
     * lacks are skipped.
     */
    private static final SqlStatement SET_TIMEOUTS = SqlStatement.of("""
            SELECT set_config(s.name, v.setting::text, :local)
              FROM (VALUES ('statement_timeout', :statement_timeout_ms), ('lock_timeout', :lock_timeout_ms),
                           ('idle_in_transaction_session_timeout', :idle_timeout_ms),
                           ('idle_session_timeout', :idle_timeout_ms), ('transaction_timeout', 0)) v (name, setting)
              JOIN pg_settings s USING (name)
            """);

    /** Makes a busy or blocked backend detect that its client has disconnected, on servers that support it. */
    private static final String ENABLE_CLIENT_CONNECTION_CHECK =
            "SELECT set_config('client_connection_check_interval', '1s', ?)";

    private SchemaLock() {}

    /**
     * Makes the driver send each statement as one message instead of several. PostgreSQL stops its idle timeouts after
     * the first message of a statement, so a host that is lost between two messages would keep the lock. The other
     * instances could not terminate its session either, if the migration runs under the schema owner's role.
     *
     * <p>While this is enabled, statements that are sent together in autocommit mode do not form one transaction.
     */
    static void useSingleMessages(Connection connection, boolean enabled) throws SQLException {
        connection
                .unwrap(BaseConnection.class)
                .getQueryExecutor()
                .setPreferQueryMode(enabled ? PreferQueryMode.SIMPLE : PreferQueryMode.EXTENDED);
    }

    /**
     * Disables named prepared statements on a new connection, which {@link #useSingleMessages} requires. If the driver
     * sends a named statement as a single message, it forgets the columns, and the next regular execution fails.
     */
    static void disableNamedStatements(Connection connection) throws SQLException {
        connection.unwrap(BaseConnection.class).setPrepareThreshold(0);
    }

    /** Shortens the idle timeout before migrating, because the locks of a stalled migration block other instances. */
    static void limitStalls(Connection connection, Duration limit) throws SQLException {
        Sql.execute(
                connection,
                "SELECT set_config('idle_in_transaction_session_timeout', ?::text, ?)",
                limit,
                !connection.getAutoCommit());
    }

    /** Sets the timeouts of the session that will hold the lock. */
    static void setTimeouts(Connection connection, SchemaConfig config, Duration lockTimeout) throws SQLException {
        Sql.execute(connection, "SET default_transaction_isolation = 'read committed'");
        applyTimeouts(connection, config, lockTimeout, /* local= */ false);
        try {
            Sql.execute(connection, ENABLE_CLIENT_CONNECTION_CHECK, /* local */ false);
        } catch (SQLException _) {
            // Not every server supports this setting. If the connection was lost, the next statement reports it.
        }
    }

    /** Begins the transaction that will hold the lock. Its timeouts leave the session unchanged. */
    static void beginTransaction(Connection connection, SchemaConfig config, Duration lockTimeout) throws SQLException {
        connection.setAutoCommit(false);
        Sql.execute(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
        applyTimeouts(connection, config, lockTimeout, /* local= */ true);
        var savepoint = connection.setSavepoint();
        try {
            Sql.execute(connection, ENABLE_CLIENT_CONNECTION_CHECK, /* local */ true);
        } catch (SQLException _) {
            connection.rollback(savepoint); // Not every server supports this setting.
        }
        connection.releaseSavepoint(savepoint);
    }

    /** @param local whether the timeouts last only for the current transaction, instead of the session */
    private static void applyTimeouts(Connection connection, SchemaConfig config, Duration lockTimeout, boolean local)
            throws SQLException {
        SET_TIMEOUTS
                .with("local", local)
                .with("statement_timeout_ms", config.statementTimeout())
                .with("lock_timeout_ms", lockTimeout)
                .with("idle_timeout_ms", LockTimeouts.idleLimit(config))
                .execute(connection);
    }

    /**
     * Tries to acquire the lock for the current transaction, or for the session in autocommit mode. Returns empty on
     * success, and otherwise a message that names the holder.
     */
    static Optional<Diagnosis> lockOrDescribeHolder(Connection connection, String instance) throws SQLException {
        Sql.RowMapper<Optional<Diagnosis>> holderMapper = row -> row.getBoolean("granted")
                ? Optional.empty()
                : Optional.of(Diagnosis.of("waiting for the schema lock held by", "")
                        .with("pid", row.getString("pid"))
                        .withQuoted("application", row.getString("application_name")));
        return TRY_LOCK.with("key", LockHolders.SCHEMA_LOCK_KEY)
                .with("local", !connection.getAutoCommit())
                .with("instance", instance)
                .queryOne(connection, holderMapper);
    }
}
