package io.incumbent.platform.database.connection;

import io.incumbent.platform.database.driver.LoginDriver;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import java.util.regex.Pattern;
import org.postgresql.PGConnection;

/**
 * Finds out what works on a connection that may go through a pooler such as PgBouncer.
 *
 * <p>A pooler sends its own cancellation key at login, because cancel requests must reach the pooler. The process ID in
 * that key therefore differs from that of the backend that runs the statements. A plain TCP proxy, such as HAProxy or a
 * tunnel, passes on the server's key. Some proxies, such as Neon's, replace the key but do not share sessions.
 *
 * <p>A client cannot prove that it has a session to itself, because an idle pooler also reuses the same server
 * connection every time. If the key was replaced, Incumbent therefore keeps no state in the session, which is safe in
 * either case. That includes named prepared statements: with PgBouncer 1.18 in transaction mode, a statement named
 * {@code S_1} either collides with another client's statement (42P05) or runs that client's SQL.
 */
public final class PoolerCheck {

    /** Finds the configured {@code prepareThreshold} in the URL. Connections start with named statements disabled. */
    private static final Pattern DIRECT_THRESHOLD_VALUE =
            Pattern.compile("&" + LoginDriver.DIRECT_THRESHOLD + "=(-?\\d+)");

    private static final Duration NOTIFICATION_TIMEOUT = Duration.ofSeconds(3);

    private PoolerCheck() {}

    /**
     * Returns whether other clients may share the session, and enables named prepared statements if not. A pooler is
     * missed only if it passes on the server's key, or if its random process ID happens to equal the backend's.
     *
     * @param connection a connection from {@code LoginDriver}, or a wrapper around one, in autocommit mode
     */
    public static boolean adaptToPooler(Connection connection) throws SQLException {
        boolean mayBeShared = connection.unwrap(PGConnection.class).getBackendPID() != backendPid(connection);
        if (!mayBeShared) {
            enableNamedStatements(connection);
        }
        return mayBeShared;
    }

    /** Applies the configured {@code prepareThreshold} to a connection that is known to be direct. */
    public static void enableNamedStatements(Connection connection) throws SQLException {
        var configured = DIRECT_THRESHOLD_VALUE.matcher(connection.getMetaData().getURL());
        if (configured.find()) {
            connection.unwrap(PGConnection.class).setPrepareThreshold(Integer.parseInt(configured.group(1)));
        }
    }

    /**
     * Tests whether an idle connection receives a notification from another connection. A pooler in transaction mode
     * loses it, because it detaches an idle client from its session.
     */
    public static boolean receivesNotifications(Connection connection, FreshConnections others) throws SQLException {
        var channel = "incumbent_probe_" + UUID.randomUUID().toString().replace("-", "");
        try (var other = others.open()) {
            if (backendPid(connection) == backendPid(other)) {
                return false; // The two clients share a session, so do not even listen on it.
            }
            execute(connection, "LISTEN " + channel);
            execute(other, "NOTIFY " + channel);
        }
        var received = connection
                .unwrap(PGConnection.class)
                .getNotifications(Math.toIntExact(NOTIFICATION_TIMEOUT.toMillis()));
        execute(connection, "UNLISTEN " + channel);
        return received.length > 0;
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int backendPid(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT pg_backend_pid()")) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
