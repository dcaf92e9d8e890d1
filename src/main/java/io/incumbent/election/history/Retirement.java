package io.incumbent.election.history;

import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Removes a stopped group from the list of groups, until one of its instances registers again.
 *
 * @param hostname the host that issues the command
 * @param reason the reason to record, which may be empty
 * @param rideThrough whether the settings let a leader ride through a PostgreSQL outage
 * @param outageLimit how long a leader can ride through
 */
public record Retirement(String group, String hostname, String reason, boolean rideThrough, Duration outageLimit) {

    private static final SqlStatement LOCK_JOBS = SqlStatement.load("election/retirement.sql", "lock_jobs");
    private static final SqlStatement RETIRE = SqlStatement.load("election/retirement.sql", "retire");
    private static final SqlStatement HAS_CRONTAB_JOBS =
            SqlStatement.load("election/retirement.sql", "has_crontab_jobs");
    private static final SqlStatement RETIRE_CRONTAB_JOBS =
            SqlStatement.load("election/retirement.sql", "retire_crontab_jobs");

    public sealed interface Result {}

    /** The group is retired, or already was. */
    public record Retired() implements Result {}

    /** The database has no trace of the group. */
    public record UnknownGroup() implements Result {}

    /** Nothing was changed. The instance counts as running for the remaining time, unless it shuts down gracefully. */
    public record Running(String instance, Duration remaining) implements Result {}

    /** Runs and commits a transaction on the connection. */
    public Result execute(Connection connection) throws SQLException {
        var retire = RETIRE.with("group_name", group)
                .with("hostname", hostname)
                .with("reason", reason)
                .with("ride_through", rideThrough)
                .with("outage_limit_ms", outageLimit);
        var statements = LOCK_JOBS.then(retire);
        if (HAS_CRONTAB_JOBS.queryOne(connection, row -> row.getBoolean("migrated"))) {
            statements = statements.then(RETIRE_CRONTAB_JOBS.with("group_name", group));
        }
        connection.setAutoCommit(false);
        return statements.thenCommit().queryOne(connection, Retirement::readResult);
    }

    private static Result readResult(ResultSet row) throws SQLException {
        var running = row.getString("instance");
        if (running != null) {
            return new Running(running, Duration.ofSeconds(row.getLong("seconds")));
        }
        return row.getBoolean("known") ? new Retired() : new UnknownGroup();
    }
}
