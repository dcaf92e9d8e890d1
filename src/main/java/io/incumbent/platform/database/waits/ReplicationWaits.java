package io.incumbent.platform.database.waits;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.postgresql.util.PSQLState;
import org.postgresql.util.PSQLWarning;

/**
 * Limits the number of commits that wait for a synchronous PostgreSQL replica. No timeout ends such a wait, and
 * canceling it would make an unreplicated write visible.
 *
 * <p>A client that abandons a commit closes its connection, but the backend keeps waiting. More backends can therefore
 * start to wait only through new connections. A connection that is opened during a stall queries the server before each
 * durable write, and rejects the write while the stall lasts. The first write after a recovery or failover succeeds.
 */
public final class ReplicationWaits {

    /**
     * Finds an overdue commit. Only Incumbent's commits count, because other applications may wait for a stricter
     * acknowledgment. They are recognized by their role and their locks in this schema, since PgBouncer does not
     * reliably forward the application name. Locking the dummy relation {@code route} makes a pooler use the primary.
     *
     * <p>A replica that has just become synchronous releases the waiting commits only with its next reply, which takes
     * up to ten seconds on an idle server. To prompt that reply, the query takes a transaction ID if it finds a commit,
     * so that the end of its transaction writes a WAL record.
     */
    private static final String FIND_OVERDUE_COMMIT = """
            SELECT a.pid, set_config('synchronous_commit', 'off', true), pg_current_xact_id()
              FROM (SELECT) route, pg_stat_get_activity(NULL) a
             WHERE a.wait_event = 'SyncRep' AND a.query_start < clock_timestamp() - ? * interval '1 ms'
               AND pg_get_userbyid(a.usesysid) = session_user
               AND a.datid = (SELECT oid FROM pg_database WHERE datname = current_database())
               AND a.pid IN (SELECT l.pid FROM pg_lock_status() l JOIN pg_class locked ON locked.oid = l.relation
                               JOIN pg_class own USING (relnamespace)
                              WHERE l.mode = 'RowExclusiveLock' AND own.oid = to_regclass('leadership'))
             LIMIT 1 FOR KEY SHARE OF route""";

    /** The connections on which a stall is suspected, each with the time after which a waiting commit is overdue. */
    private static final Map<BaseConnection, Duration> SUSPECTED = Collections.synchronizedMap(new WeakHashMap<>());

    private ReplicationWaits() {}

    /** Thrown instead of sending a write. An open transaction must be rolled back. */
    public static final class StalledException extends SQLTransientException {
        /** As after a lock timeout, the write has had no effect and can be retried. */
        private static final String LOCK_NOT_AVAILABLE = "55P03";

        StalledException(int pid) {
            super(
                    "the write was not sent, because backend " + pid + " is still waiting for a synchronous standby",
                    LOCK_NOT_AVAILABLE);
        }
    }

    /** Makes {@link #requireNoStall} query the server until no commit has been waiting for longer than the timeout. */
    public static void suspectStall(Connection connection, Duration timeout) throws SQLException {
        SUSPECTED.put(connection.unwrap(BaseConnection.class), timeout);
    }

    /** Call this before a durable write. It sends nothing unless a stall is suspected. */
    public static void requireNoStall(Connection connection) throws SQLException {
        var physical = connection.unwrap(BaseConnection.class);
        var timeout = SUSPECTED.get(physical);
        if (timeout == null) {
            return;
        }
        boolean beginsTransaction =
                !connection.getAutoCommit() && physical.getTransactionState() == TransactionState.IDLE;
        try (var statement = connection.prepareStatement(FIND_OVERDUE_COMMIT)) {
            statement.setLong(1, timeout.toMillis());
            var overdue = statement.executeQuery();
            if (overdue.next()) {
                throw new StalledException(overdue.getInt("pid"));
            }
        }
        if (beginsTransaction) {
            connection.rollback(); // The write sets the isolation level and timeouts, so it needs a new transaction.
        }
        SUSPECTED.remove(physical);
    }

    /**
     * Fails if someone canceled the wait of the statement's commit. PostgreSQL then reports success with a warning,
     * although a failover could lose the commit.
     */
    public static void requireNotCanceled(Statement executed) throws SQLException {
        for (var warning = executed.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            var message = warning instanceof PSQLWarning fromServer ? fromServer.getServerErrorMessage() : null;
            if (message != null && "SyncRepWaitForLSN".equals(message.getRoutine())) {
                throw new SQLException(message.getMessage(), PSQLState.QUERY_CANCELED.getState());
            }
        }
    }
}
