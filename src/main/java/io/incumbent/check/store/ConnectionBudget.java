package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;

/** Checks that PostgreSQL has enough connections for the running instances plus one with this configuration. */
final class ConnectionBudget {

    private static final String NAME = "postgresql.connections";

    private static final SqlStatement SELECT_TIGHTEST_LIMIT =
            SqlStatement.load("platform/schema.sql", "select_tightest_connection_limit");

    /** Looks for a column of Incumbent's view, because the application may have its own table named "instances". */
    private static final String CAN_LIST_INSTANCES = """
            SELECT EXISTS (SELECT FROM pg_attribute
                            WHERE attrelid = to_regclass('instances') AND attname = 'may_take_over'
                              AND has_table_privilege(attrelid, 'SELECT'))
            """;

    /** Excludes gracefully stopped instances. */
    private static final String SELECT_DEMAND = """
            SELECT coalesce(sum(connections_max), 0), coalesce(max(connections_max), 0)
              FROM instances
             WHERE NOT stale AND (candidacy <> 'draining' OR is_leader)
            """;

    /** The connections reserved for all running instances, and for the one that needs the most. */
    private record Demand(long total, int largest) {}

    private ConnectionBudget() {}

    /** @param own the maximum number of connections that an instance with this configuration opens */
    static Result check(Connection connection, boolean pooled, int own) throws SQLException {
        if (pooled) {
            return Result.skipped(
                    NAME, "The limits of the pooler or proxy are unknown. Allow " + own + " connections per instance.");
        }
        var demand = Sql.queryOne(connection, CAN_LIST_INSTANCES, row -> row.getBoolean(1))
                ? Sql.queryOne(connection, SELECT_DEMAND, row -> new Demand(row.getLong(1), row.getInt(2)))
                : new Demand(0, 0);
        long running = demand.total();
        // An "incumbent run" process without webhooks or an API reserves only IDLE_CONNECTIONS. The configuration does
        // not show how the next instance will be started, so if all others are such processes, assume that it is too.
        boolean supervisorsOnly = demand.largest() == PoolStates.IDLE_CONNECTIONS;
        int next = supervisorsOnly ? PoolStates.IDLE_CONNECTIONS : own;
        return SELECT_TIGHTEST_LIMIT.queryOne(connection, row -> {
            var limit = row.getString("name");
            long others = row.getLong("used");
            long needed = running + next + others;
            var message =
                    ("Up to %d connections are needed, and %s allows %d (running instances: %d, one more instance:"
                                    + " %d, other clients: %d).")
                            .formatted(needed, limit, row.getInt("size"), running, next, others);
            return needed <= row.getInt("size")
                    ? Result.ok(NAME, message)
                    : Result.warning(
                            NAME,
                            message,
                            "Increase " + limit + ", decrease incumbent.pool.max-size, or use a connection pooler.");
        });
    }
}
