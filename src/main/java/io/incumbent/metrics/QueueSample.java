package io.incumbent.metrics;

import io.incumbent.election.history.GroupSnapshotQuery;
import io.incumbent.election.status.Roles;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.query.QueueCounts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A snapshot of one election group's queue and instances, as of the database's clock.
 *
 * @param instances the number of registered instances
 * @param stale the number of instances whose heartbeat is overdue, excluding those that announced their shutdown or
 *     were replaced by an instance that started later
 * @param mayTakeOver the number of standbys that can take over, as reported by {@code GET /status}
 * @param connectionsDemanded the maximum number of connections that all instances using this database can open
 * @param connectionsAvailable the number of connections that the server allows for Incumbent's role
 */
record QueueSample(
        QueueCounts queue,
        int instances,
        int stale,
        int mayTakeOver,
        int connectionsDemanded,
        int connectionsAvailable) {

    private static final SqlStatement SAMPLE_INSTANCES = SqlStatement.load("webhook/queries.sql", "sample_instances");

    /** Queries the current sample in the caller's transaction, which must have a time limit. */
    static QueueSample read(Connection connection, String group) throws SQLException {
        var queue = QueueCounts.read(connection, group);
        var roles = new Roles(GroupSnapshotQuery.readWithoutStaleInstances(connection, group), Optional.empty());
        Sql.RowMapper<QueueSample> mapper = row -> new QueueSample(
                queue,
                row.getInt("instances"),
                row.getInt("stale"),
                roles.standbys(),
                row.getInt("connections_demanded"),
                row.getInt("connections_available"));
        return SAMPLE_INSTANCES.with("group_name", group).queryOne(connection, mapper);
    }
}
