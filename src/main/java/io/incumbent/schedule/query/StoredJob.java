package io.incumbent.schedule.query;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.platform.database.sql.Sql;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What PostgreSQL stores about a crontab job that is not retired. All times use the database clock.
 *
 * @param now when the statement ran
 * @param expression the cron expression with its time zone
 * @param expectedSince when the job was loaded, or when its latest suspension ended
 * @param failed whether the job has not succeeded since its last failure, or that failure still alerts
 * @param lastRun the run that is running or pending, or else the one that was due last
 * @param lastExitCode the exit code of the last run that has ended
 */
public record StoredJob(
        Instant now,
        String group,
        String name,
        String expression,
        Optional<Duration> timeout,
        Optional<Instant> expectedSince,
        Optional<Instant> succeededAt,
        boolean failed,
        Optional<Suspension> suspension,
        Optional<Run> lastRun,
        Optional<Integer> lastExitCode) {

    /** @param until null if the job is suspended until an operator resumes it */
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Suspension(
            @Nullable Instant until, @Nullable String reason) {}

    static StoredJob read(ResultSet row) throws SQLException {
        var suspension = new Suspension(
                Sql.optionalInstant(row, "suspended_until").orElse(null), row.getString("suspended_reason"));
        return new StoredJob(
                Sql.instant(row, "now"),
                row.getString("group_name"),
                row.getString("job"),
                row.getString("expression"),
                Optional.ofNullable(row.getObject("timeout_ms", Long.class)).map(Duration::ofMillis),
                Sql.optionalInstant(row, "expected_since"),
                Sql.optionalInstant(row, "succeeded_at"),
                row.getBoolean("failed"),
                row.getBoolean("suspended") ? Optional.of(suspension) : Optional.empty(),
                row.getObject("id") == null ? Optional.empty() : Optional.of(Run.read(row)),
                Optional.ofNullable(row.getObject("last_exit_code", Integer.class)));
    }
}
