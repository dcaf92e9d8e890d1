package io.incumbent.platform.database.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Sets the isolation level and the timeouts of one transaction. The timeouts cover lock waits, statements, idle time
 * and the transaction as a whole. The server enforces them, except in the middle of a request or a response. All
 * settings are local to the transaction and leave the session unchanged.
 *
 * <p>The isolation level is set explicitly, because the database may have a different default. At repeatable read or
 * above, a statement would not see what was committed while the previous statement waited for a lock.
 *
 * <p>{@code FOR KEY SHARE} locks nothing here, because the queries read no table. It makes a pooler such as Pgpool-II
 * treat them as writes. A plain {@code SELECT} could be sent to a replica, which would leave the transaction on the
 * primary without timeouts.
 *
 * @param limit at least one millisecond, because PostgreSQL interprets zero as no limit
 */
public record TransactionLimits(Duration limit) {

    private static final SqlStatement BEFORE_17 = SqlStatement.of("""
            SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
            SELECT set_config('lock_timeout', :timeout, true), set_config('statement_timeout', :timeout, true),
                   set_config('idle_in_transaction_session_timeout', :timeout, true)
               FOR KEY SHARE
            """);

    /**
     * Also sets {@code transaction_timeout} (PostgreSQL 17 and later), which bounds the total time of all statements.
     * The setting is reset to zero first, which cancels any timer that the role's default has already started.
     */
    private static final SqlStatement SINCE_17 = SqlStatement.of("""
            SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
            SELECT set_config('lock_timeout', :timeout, true), set_config('statement_timeout', :timeout, true),
                   set_config('idle_in_transaction_session_timeout', :timeout, true),
                   set_config('transaction_timeout', '0', true), set_config('transaction_timeout', :timeout, true)
               FOR KEY SHARE
            """);

    /** Returns the statement that begins the transaction on a connection that is not in autocommit mode. */
    public SqlStatement statement(Connection connection) throws SQLException {
        var statement = connection.getMetaData().getDatabaseMajorVersion() >= 17 ? SINCE_17 : BEFORE_17;
        return statement.with("timeout", limit.toMillis() + "ms");
    }

    public void begin(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        statement(connection).execute(connection);
    }
}
