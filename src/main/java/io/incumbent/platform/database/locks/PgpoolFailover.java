package io.incumbent.platform.database.locks;

import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PreferQueryMode;

/**
 * Detects a Pgpool-II that would mistake a terminated backend for a failed server. It would detach the primary, which
 * takes the database away from all its clients.
 */
public final class PgpoolFailover {

    public static final Diagnosis RISK = Diagnosis.of(
            "Pgpool-II may detach the primary if a session is terminated, so Incumbent does not end the transactions"
                    + " of a lost host.",
            "Turn off failover_on_backend_error and failover_on_backend_shutdown in Pgpool-II 4.3 or later, or connect"
                    + " directly to the primary.");

    /**
     * The settings that trigger a failover. Each counts as on unless Pgpool-II reports it as off, because versions
     * before 4.3 lack {@code failover_on_backend_shutdown} but behave as if it were on.
     */
    private static final Set<String> TRIGGERS = Set.of("failover_on_backend_error", "failover_on_backend_shutdown");

    /** Only Pgpool-II understands this command. PostgreSQL logs it as an error, which the SQL comment explains. */
    private static final String SHOW_SETTINGS = "PGPOOL SHOW ALL /* Incumbent expects an error without Pgpool-II */";

    private PgpoolFailover() {}

    /** Call this rarely, because PostgreSQL logs an error for it. The connection must be in autocommit mode. */
    public static boolean failsOverOnTermination(Connection connection) throws SQLException {
        // Pgpool-II recognizes its commands only in the simple protocol.
        var executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
        var previousMode = executor.getPreferQueryMode();
        executor.setPreferQueryMode(PreferQueryMode.SIMPLE);
        try (var statement = connection.createStatement();
                var settings = statement.executeQuery(SHOW_SETTINGS)) {
            var enabled = new HashSet<>(TRIGGERS);
            while (settings.next()) {
                if ("off".equals(settings.getString("value"))) {
                    enabled.remove(settings.getString("item"));
                }
            }
            return !enabled.isEmpty();
        } catch (SQLException e) {
            // If the connection is still open, PostgreSQL or another proxy rejected the command. The error code varies.
            if (executor.isClosed()) {
                throw e;
            }
            return false;
        } finally {
            executor.setPreferQueryMode(previousMode);
        }
    }
}
