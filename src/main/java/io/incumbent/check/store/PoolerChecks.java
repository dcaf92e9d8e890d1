package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolerCheck;
import java.sql.Connection;
import java.sql.SQLException;

/** Checks a connection pooler. The checks use no prepared statements, which a pooler's clients might share. */
final class PoolerChecks {

    /** A pooler may choose a server for each session at random, so one session is not enough. */
    private static final int SESSIONS_TO_SAMPLE = 8;

    /** Needs no privileges and ignores the session's time zone. FOR KEY SHARE makes a pooler use the primary. */
    private static final String SELECT_DATABASE =
            "SELECT extract(epoch FROM pg_postmaster_start_time()) || current_database() FOR KEY SHARE";

    /** Avoids pg_is_in_recovery(), because Pgpool-II sends calls of volatile functions to the primary by default. */
    private static final String READ_ON_STANDBY = "SELECT current_setting('in_hot_standby')::boolean";

    /** A pooler routes this statement like a call of the fence, but PostgreSQL never evaluates the call. */
    private static final String FENCE_ON_STANDBY =
            "SELECT current_setting('in_hot_standby')::boolean, CASE WHEN false THEN incumbent_fence('', 0)::text END";

    private PoolerChecks() {}

    /** Reports whether there is a pooler, and whether notifications get through it. */
    static Result pooler(Connection connection, boolean pooled, FreshConnections connections) throws SQLException {
        var name = "postgresql.pooler";
        if (!pooled) {
            return Result.ok(name, "No connection pooler was detected.");
        }
        return Result.ok(
                name,
                "A connection pooler or proxy is in use, so Incumbent keeps no state in its sessions. Notifications "
                        + (PoolerCheck.receivesNotifications(connection, connections) ? "get" : "do not get")
                        + " through it.");
    }

    /** Reports whether {@code incumbent.schema.direct-url} reaches the same database and delivers notifications. */
    static Result directUrl(Connection main, FreshConnections directConnections) throws SQLException {
        var name = "postgresql.direct-url";
        try (var direct = directConnections.open()) {
            if (!identifyDatabase(direct).equals(identifyDatabase(main))) {
                return Result.failed(
                        name,
                        "incumbent.schema.direct-url connects to a different database than incumbent.database.url.",
                        "Set it to the address of the same database on the primary.");
            }
            boolean pooled = PoolerCheck.adaptToPooler(direct);
            return pooled && !PoolerCheck.receivesNotifications(direct, directConnections)
                    ? Result.warning(
                            name,
                            "Notifications do not get through incumbent.schema.direct-url, so Incumbent polls instead.",
                            "Set it to the address of PostgreSQL itself, not to that of a connection pooler.")
                    : Result.ok(name, "incumbent.schema.direct-url connects to the same database.");
        }
    }

    /** Reports whether the pooler sends calls of {@code incumbent_fence}, or other reads, to a PostgreSQL replica. */
    static Result routing(FreshConnections connections, boolean fenceExists) throws SQLException {
        var name = "postgresql.routing";
        boolean readsOnStandby = false;
        for (int i = 0; i < SESSIONS_TO_SAMPLE; i++) {
            try (var connection = connections.open()) {
                readsOnStandby |= query(connection, READ_ON_STANDBY).startsWith("t");
                if (fenceExists && query(connection, FENCE_ON_STANDBY).startsWith("t")) {
                    return Result.failed(
                            name,
                            "The pooler sends incumbent_fence to a standby, where it fails.",
                            "In Pgpool-II, add .*incumbent_fence to write_function_list, and turn off load balancing"
                                    + " for this database with database_redirect_preference_list; see"
                                    + " docs/concepts/fencing.md.");
                }
            }
        }
        return readsOnStandby
                ? Result.warning(
                        name,
                        "The pooler sends reads to a standby, so queries can return outdated results.",
                        "Connect directly to the primary. In Pgpool-II, you can instead turn off load balancing for"
                                + " this database with database_redirect_preference_list;"
                                + " see docs/concepts/fencing.md.")
                : Result.ok(name, "All test statements ran on the primary.");
    }

    /** Returns a value that is equal for all connections to the same database on the same server. */
    static String identifyDatabase(Connection connection) throws SQLException {
        return query(connection, SELECT_DATABASE);
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
