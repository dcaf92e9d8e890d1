package io.incumbent.webhook.intake.schedule;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/** Reads and writes the state of schedules. All methods must be called in the leader's fenced transaction. */
@Singleton
class ScheduleTable {

    /**
     * Reads the state of a schedule. A {@code fired_until} in the future is ignored, because the clock must have been
     * wrong when it was written.
     */
    private static final SqlStatement READ = SqlStatement.of("""
            SELECT statement_timestamp() AS at, l.elected_at, NULLIF(s.expression, :expression) AS replaced,
                   CASE WHEN s.expression = :expression AND s.fired_until <= statement_timestamp()
                        THEN s.fired_until END AS fired_until
              FROM leadership l
              LEFT JOIN schedules s ON s.group_name = l.group_name AND s.name = :name
             WHERE l.group_name = :group_name
            """);

    private static final SqlStatement WRITE = SqlStatement.of("""
            INSERT INTO schedules (group_name, name, expression, fired_until)
            VALUES (:group_name, :name, :expression, :fired_until)
                ON CONFLICT (group_name, name)
                DO UPDATE SET expression = excluded.expression, fired_until = excluded.fired_until
            """);

    private static final SqlStatement SELECT_UNFINISHED =
            SqlStatement.load("webhook/schedules.sql", "select_unfinished");

    /** A signal of a schedule that is neither completed nor dead-lettered. */
    record UnfinishedRun(UUID signal, String status) {}

    /**
     * The state that determines which occurrences are due. All times come from the database clock.
     *
     * @param previousExpression the previous expression, if the expression has changed
     * @param firedUntil the time up to which the schedule has been fired, or empty if it is new or has changed
     */
    record State(Instant now, Instant electedAt, Optional<String> previousExpression, Optional<Instant> firedUntil) {}

    private final InstanceIdentity identity;

    ScheduleTable(InstanceIdentity identity) {
        this.identity = identity;
    }

    State read(Connection connection, Schedule schedule) throws SQLException {
        Sql.RowMapper<State> readState = row -> new State(
                Sql.instant(row, "at"),
                Sql.instant(row, "elected_at"),
                Sql.optionalString(row, "replaced"),
                Sql.optionalInstant(row, "fired_until"));
        return withSchedule(READ, schedule).queryOne(connection, readState);
    }

    void write(Connection connection, Schedule schedule, Instant firedUntil) throws SQLException {
        withSchedule(WRITE, schedule).with("fired_until", firedUntil).execute(connection);
    }

    /** Returns the most recent run of the schedule that is unfinished. */
    Optional<UnfinishedRun> findUnfinishedRun(Connection connection, Schedule schedule, String source)
            throws SQLException {
        return SELECT_UNFINISHED
                .with("group_name", identity.group())
                .with("source", source)
                .with("name", schedule.name())
                .queryFirst(
                        connection, row -> new UnfinishedRun(row.getObject("id", UUID.class), row.getString("status")));
    }

    private SqlStatement withSchedule(SqlStatement statement, Schedule schedule) {
        return statement
                .with("group_name", identity.group())
                .with("name", schedule.name())
                .with("expression", schedule.expression());
    }
}
