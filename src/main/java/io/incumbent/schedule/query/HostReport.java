package io.incumbent.schedule.query;

import io.incumbent.platform.database.sql.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * What a live instance reports about its crontab or its schedules.
 *
 * @param crontab whether this is about a crontab, rather than the schedules that store signals
 * @param zone the time zone of the host, if a job depends on it
 * @param missingOnLeader the schedules that this instance has and the leader lacks
 * @param awaitedJobs the running jobs that have delayed a planned change of leader beyond the stop timeout
 */
public record HostReport(
        String group,
        String hostname,
        boolean crontab,
        String digest,
        Optional<String> zone,
        Optional<String> problem,
        List<String> missingOnLeader,
        List<String> awaitedJobs) {

    static HostReport read(ResultSet row) throws SQLException {
        return new HostReport(
                row.getString("group_name"),
                row.getString("hostname"),
                row.getString("kind").equals("cron"),
                row.getString("digest"),
                Sql.optionalString(row, "zone"),
                Sql.optionalString(row, "problem"),
                List.of((String[]) row.getArray("missing_on_leader").getArray()),
                List.of((String[]) row.getArray("awaited_jobs").getArray()));
    }
}
