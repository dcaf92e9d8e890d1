package io.incumbent.platform.database.connection;

import io.agroal.api.AgroalPoolInterceptor;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.waits.GroupMarker;
import io.incumbent.platform.database.waits.ReplicationWaits;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.apache.commons.lang3.compare.ComparableUtils;
import org.postgresql.PGConnection;

/**
 * Applies the session settings of a pool once, when a connection is opened. Statements must not change these settings,
 * because restoring them between uses would cost a round trip each time.
 *
 * <p>Behind a connection pooler, clients share sessions. There, {@link TransactionTimeouts} replaces the session
 * settings, and named prepared statements stay off. The settings are not sent in the startup packet, because PgBouncer
 * would reject them. Either way, the connection's transactions hold the {@link GroupMarker}.
 *
 * <p>As in {@link PoolerCheck}, a connection is <em>direct</em>, without a pooler, if the process ID that the driver
 * received at login is the backend's. {@code FOR KEY SHARE} locks nothing here, but makes a pooler use the primary.
 */
@Singleton
public class PoolSession implements AgroalPoolInterceptor {

    /** Added to the statement timeout, so that the server cancels a statement before the client times out. */
    private static final Duration NETWORK_TIMEOUT_MARGIN = Duration.ofSeconds(1);

    /** The server waits at least this long before it drops a connection whose client host has stopped responding. */
    private static final Duration MIN_HOST_SILENCE = Duration.ofSeconds(5);

    /**
     * Sets nothing and returns no row unless the connection is direct. With the keepalives, the server itself ends the
     * transactions of an unreachable client, even if no other instance can. Only Linux has {@code tcp_user_timeout}.
     */
    private static final SqlStatement APPLY_SETTINGS = SqlStatement.of("""
            SELECT set_config('statement_timeout', :statement_timeout_ms::text, false),
                   set_config('idle_in_transaction_session_timeout', :idle_timeout_ms::text, false),
                   set_config('default_transaction_isolation', 'read committed', false),
                   pg_try_advisory_lock_shared(:marker_key, hashtext(:group_name)),
                   CASE WHEN version() LIKE '%linux%'
                        THEN set_config('tcp_user_timeout', :silence_ms::text, false)
                             || set_config('tcp_keepalives_idle', '2', false)
                             || set_config('tcp_keepalives_interval', '1', false) END
             WHERE pg_backend_pid() = :backend_pid
               FOR KEY SHARE
            """);

    /**
     * Checks whether any commit on the server has waited for a synchronous replica past the statement timeout. This is
     * cheap, but also finds other applications' commits, so {@link ReplicationWaits} then makes an exact test.
     */
    private static final SqlStatement INSPECT = SqlStatement.of("""
            SELECT pg_backend_pid() = :backend_pid AS direct,
                   EXISTS (SELECT FROM pg_stat_get_activity(NULL)
                            WHERE wait_event = 'SyncRep'
                              AND query_start < clock_timestamp() - :statement_timeout_ms * interval '1 ms')
                       AND has_function_privilege('pg_lock_status()', 'EXECUTE') AS may_be_stalled
               FOR KEY SHARE
            """);

    private record Session(boolean direct, boolean mayBeStalled) {}

    private final Duration statementTimeout;
    private final Duration idleInTransactionTimeout;
    private final SearchPath searchPath;
    private final String group;

    /** Creates the session settings of the traffic pool. */
    @Inject
    PoolSession(PoolConfig config, SearchPath searchPath, InstanceIdentity identity) {
        this(config.statementTimeout(), config.idleInTransactionTimeout(), searchPath, identity.group());
    }

    protected PoolSession(
            Duration statementTimeout, Duration idleInTransactionTimeout, SearchPath searchPath, String group) {
        this.searchPath = searchPath;
        this.group = group;
        this.statementTimeout = statementTimeout;
        this.idleInTransactionTimeout = idleInTransactionTimeout;
    }

    /** Configures a new connection, and closes it on failure because Agroal would leak it. */
    @Override
    public void onConnectionCreate(Connection connection) {
        try {
            searchPath.apply(connection);
            var session = applySettings(connection);
            if (session.direct()) {
                PoolerCheck.enableNamedStatements(connection);
            } else {
                new TransactionTimeouts(statementTimeout, idleInTransactionTimeout).applyTo(connection);
                GroupMarker.applyToTransactions(connection, group);
            }
            if (session.mayBeStalled()) {
                ReplicationWaits.suspectStall(connection, statementTimeout);
            }
            var networkTimeout = statementTimeout.plus(NETWORK_TIMEOUT_MARGIN);
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(networkTimeout.toMillis()));
        } catch (SQLException e) {
            try {
                close(connection);
            } catch (SQLException closeFailure) {
                e.addSuppressed(closeFailure);
            }
            throw new IllegalStateException("failed to configure the database session", e);
        }
    }

    private Session applySettings(Connection connection) throws SQLException {
        int backendPid = connection.unwrap(PGConnection.class).getBackendPID();
        var settings = APPLY_SETTINGS
                .with("backend_pid", backendPid)
                .with("statement_timeout_ms", statementTimeout)
                .with("marker_key", GroupMarker.KEY)
                .with("group_name", group)
                .with("idle_timeout_ms", idleInTransactionTimeout)
                .with("silence_ms", ComparableUtils.max(idleInTransactionTimeout, MIN_HOST_SILENCE));
        try {
            return settings.then(INSPECT.with("backend_pid", backendPid).with("statement_timeout_ms", statementTimeout))
                    .queryOne(
                            connection, row -> new Session(row.getBoolean("direct"), row.getBoolean("may_be_stalled")));
        } catch (SQLException e) {
            if (!SqlStates.state(e).equals(SqlStates.INSUFFICIENT_PRIVILEGE)) {
                throw e;
            }
            // An administrator has revoked access to the statistics that INSPECT reads, so run only APPLY_SETTINGS.
            boolean direct = settings.queryFirst(connection, _ -> true).isPresent();
            return new Session(direct, /* mayBeStalled= */ false);
        }
    }

    /** Closes the physical connection, so that the pool removes it. */
    static void close(Connection connection) throws SQLException {
        connection.unwrap(Connection.class).close();
    }
}
