package io.incumbent.election.history;

import io.incumbent.election.LeadershipState.Pause;
import io.incumbent.election.WorkKind;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.RideThroughRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.store.StoreError;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads a {@link GroupSnapshot}. */
public final class GroupSnapshotQuery {

    private static final SqlStatement SELECT_SNAPSHOT = SqlStatement.load("election/history.sql", "select_snapshot");

    /** The query returns a row for each instance, and at least one row. The other fields are the same in all rows. */
    record Row(Instant now, boolean primary, Optional<TermRow> term, Optional<InstanceRow> instance) {}

    enum Instances {
        ALL,
        NOT_STALE,
        /** Omits stopped instances, except the latest leader. Jobs leave many, and none affects the group's state. */
        NOT_STOPPED
    }

    private GroupSnapshotQuery() {}

    /** Reads the term and the instances that are not stale. */
    public static GroupSnapshot readWithoutStaleInstances(Connection connection, String group) throws SQLException {
        return combine(statement(group, Instances.NOT_STALE).query(connection, GroupSnapshotQuery::readRow));
    }

    /** @param group the name of a group, or {@code EachGroup.Column.NAME} to query many groups */
    static SqlStatement statement(Object group, Instances instances) {
        return SELECT_SNAPSHOT
                .with("group_name", group)
                .with("include_stale", instances != Instances.NOT_STALE)
                .with("include_stopped", instances != Instances.NOT_STOPPED);
    }

    static GroupSnapshot combine(List<Row> rows) {
        var first = rows.getFirst();
        var instances = rows.stream().flatMap(row -> row.instance().stream()).toList();
        return new GroupSnapshot(first.now(), first.primary(), first.term(), instances);
    }

    static Row readRow(ResultSet row) throws SQLException {
        return new Row(
                Sql.instant(row, "now"),
                row.getBoolean("is_primary"),
                row.getString("holder") == null ? Optional.empty() : Optional.of(readTerm(row)),
                row.getString("instance") == null ? Optional.empty() : Optional.of(readInstance(row)));
    }

    private static TermRow readTerm(ResultSet row) throws SQLException {
        var pauseReason = Sql.optionalString(row, "pause_reason");
        return new TermRow(
                row.getLong("term"),
                row.getString("holder"),
                row.getString("holder_hostname"),
                Sql.instant(row, "elected_at"),
                Sql.instant(row, "renewed_at"),
                Sql.instant(row, "expires_at"),
                duration(row, "term_ttl"),
                Sql.optionalInstant(row, "released_at"),
                Sql.optionalString(row, "lost_reason"),
                Sql.optionalInstant(row, "paused_at").map(since -> new Pause(since, pauseReason)),
                row.getBoolean("awaits_promotion"));
    }

    private static InstanceRow readInstance(ResultSet row) throws SQLException {
        return new InstanceRow(
                row.getString("instance"),
                Sql.optionalString(row, "name"),
                row.getString("hostname"),
                row.getString("version"),
                Sql.optionalString(row, "address"),
                Sql.instant(row, "started_at"),
                Sql.instant(row, "last_heartbeat_at"),
                duration(row, "stale_after").orElseThrow(),
                row.getString("candidacy"),
                row.getInt("priority"),
                WorkKind.ofCode(Sql.optionalString(row, "work_kind")),
                row.getBoolean("in_cooldown"),
                Sql.optionalInstant(row, "term_expired_at"),
                duration(row, "ttl"),
                duration(row, "margin"),
                duration(row, "renew"),
                readRideThrough(row),
                readStoreError(row));
    }

    private static Optional<RideThroughRow> readRideThrough(ResultSet row) throws SQLException {
        var obstacle = row.getString("ride_through_obstacle");
        // The column is NULL if the instance reports nothing, and an empty string if there is no obstacle.
        if (obstacle == null) {
            return Optional.empty();
        }
        return Optional.of(new RideThroughRow(
                Optional.of(obstacle).filter(text -> !text.isEmpty()),
                Sql.optionalString(row, "ride_through_warning"),
                Sql.optionalString(row, "ride_through_state")));
    }

    private static Optional<StoreError> readStoreError(ResultSet row) throws SQLException {
        var store = Sql.optionalString(row, "failing_store");
        return Sql.optionalString(row, "store_error").flatMap(code -> store.map(name -> new StoreError(name, code)));
    }

    static Optional<Duration> duration(ResultSet row, String column) throws SQLException {
        double millis = row.getDouble(column);
        return row.wasNull() ? Optional.empty() : Optional.of(Duration.ofMillis(Math.round(millis)));
    }
}
