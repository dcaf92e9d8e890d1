package io.incumbent.api.operator;

import io.incumbent.api.operator.OperatorService.Command;
import io.incumbent.api.operator.OperatorService.Leader;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The statements that store operator commands and read their preconditions and effects. */
record CommandTable(ConnectionPool connections, String group) {

    private static final SqlStatement SELECT_LEADER = SqlStatement.of("""
            SELECT l.instance, l.term, l.released_at IS NULL AND l.expires_at > clock_timestamp() AS held
              FROM leadership l WHERE l.group_name = :group_name
            """);

    private static final SqlStatement SELECT_REJECTION =
            SqlStatement.of("SELECT refused FROM leadership_orders WHERE id = :id");

    private static final String FILE = "election/leadership_orders.sql";
    private static final SqlStatement SELECT_CANDIDATES = SqlStatement.load(FILE, "select_candidates");
    private static final SqlStatement INSERT_HANDOVER = SqlStatement.load(FILE, "insert_handover");
    private static final SqlStatement INSERT_FORCED_HANDOVER = SqlStatement.load(FILE, "insert_forced_handover");
    private static final SqlStatement SET_PAUSED = SqlStatement.load(FILE, "set_paused");
    private static final SqlStatement SET_CORDONED = SqlStatement.load(FILE, "set_cordoned");
    private static final SqlStatement SELECT_PENDING_HANDOVER = SqlStatement.load(FILE, "select_pending_handover");
    private static final SqlStatement SELECT_JOB = SqlStatement.load(FILE, "select_job");
    private static final SqlStatement SELECT_SLOW_STOP = SqlStatement.load("election/history.sql", "select_slow_stop");

    /**
     * An instance that a command refers to.
     *
     * @param ineligibilityReason an empty string if the instance can take over
     * @param catchingUp whether the instance has yet to notice the end of a cordon, a cooldown or a backoff
     */
    record Candidate(String ineligibilityReason, boolean catchingUp) {

        boolean canTakeOver() {
            return ineligibilityReason.isEmpty();
        }
    }

    /** Returns the instance with this ID, or all running instances. */
    List<Candidate> candidates(Optional<String> instance) throws SQLException {
        var query = SELECT_CANDIDATES.with("group_name", group).with("instance", instance);
        Sql.RowMapper<Candidate> mapper =
                row -> new Candidate(row.getString("ineligibility_reason"), row.getBoolean("catching_up"));
        return connections.withConnection(connection -> query.query(connection, mapper));
    }

    Optional<Leader> latestLeader() throws SQLException {
        return queryFirst(
                SELECT_LEADER.with("group_name", group),
                row -> new Leader(row.getString("instance"), row.getLong("term"), row.getBoolean("held")));
    }

    /** @param termExpired whether the latest term expired without being released, as after a crash */
    record Job(boolean termExpired) {}

    /** Returns the group's job, or empty if the group does not run one. */
    Optional<Job> job() throws SQLException {
        return queryFirst(SELECT_JOB.with("group_name", group), row -> new Job(row.getBoolean("expired")));
    }

    /** Stores a step-down or a transfer, and returns its ID. */
    long addHandover(Command command, long term, Duration cooldown, boolean forced) throws SQLException {
        var insert = withCommand(forced ? INSERT_FORCED_HANDOVER : INSERT_HANDOVER, command)
                .with("term", term)
                .with("cooldown_seconds", cooldown.toSeconds());
        return queryFirst(insert, row -> row.getLong("id")).orElseThrow();
    }

    /** Returns the ID of the latest matching handover command for this term that the leader has not rejected. */
    Optional<Long> findHandover(Command command, long term) throws SQLException {
        var query = SELECT_PENDING_HANDOVER
                .with("group_name", group)
                .with("term", term)
                .with("action", command.action().code())
                .with("instance", command.instance());
        return queryFirst(query, row -> row.getLong("id"));
    }

    /** Returns why the leader has rejected a handover, if it has. */
    Optional<String> rejection(long id) throws SQLException {
        return queryFirst(SELECT_REJECTION.with("id", id), row -> Sql.optionalString(row, "refused"))
                .flatMap(reason -> reason);
    }

    /** Returns whether the work of a term is still stopping, or did not stop within the time limit. */
    Optional<SlowStop> slowStop(long term) throws SQLException {
        var query = SELECT_SLOW_STOP.with("group_name", group).with("term", term);
        Sql.RowMapper<Optional<SlowStop>> mapper = row -> {
            if (row.getBoolean("overran")) {
                return Optional.of(SlowStop.OVERRAN);
            }
            return row.getBoolean("stopping") ? Optional.of(SlowStop.STOPPING) : Optional.empty();
        };
        return connections.withConnection(connection -> query.queryOne(connection, mapper));
    }

    void setPaused(Command command) throws SQLException {
        connections.withConnection(
                connection -> withCommand(SET_PAUSED, command).execute(connection));
    }

    void setCordoned(Command command) throws SQLException {
        connections.withConnection(
                connection -> withCommand(SET_CORDONED, command).execute(connection));
    }

    private SqlStatement withCommand(SqlStatement statement, Command command) {
        return statement
                .with("group_name", group)
                .with("action", command.action().code())
                .with("instance", command.instance())
                .with("reason", command.reason())
                .with("issued_by", command.issuedBy());
    }

    private <T> Optional<T> queryFirst(SqlStatement statement, Sql.RowMapper<T> mapper) throws SQLException {
        return connections.withConnection(connection -> statement.queryFirst(connection, mapper));
    }
}
