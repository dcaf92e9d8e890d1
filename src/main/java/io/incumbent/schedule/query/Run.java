package io.incumbent.schedule.query;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.platform.database.sql.Sql;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One run of a crontab job, a schedule or an {@code incumbent run --once} job. This record is serialized directly in
 * HTTP responses, and its fields are documented in META-INF/openapi.yaml.
 *
 * @param id null for a run that {@code incumbent run --once} has started, which is stored with its term
 * @param millis the duration of the run, or its duration so far
 * @param hasOutput whether output was stored. The retention may have deleted it since.
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.ALWAYS)
public record Run(
        @Nullable Long id,
        String group,
        String job,
        Instant dueAt,
        boolean manual,
        String result,
        @Nullable String detail,
        @Nullable String hostname,
        @Nullable Long term,
        @Nullable Instant startedAt,
        @Nullable Instant endedAt,
        @Nullable Long millis,
        @Nullable Integer exitCode,
        boolean hasOutput) {

    public boolean hasResult(ResultCode expected) {
        return result.equals(expected.code());
    }

    /** Reads a row of {@code select_runs} or {@code select_jobs}. */
    static Run read(ResultSet row) throws SQLException {
        var result = row.getString("result");
        var startedAt = Sql.optionalInstant(row, "started_at");
        var endedAt = Sql.optionalInstant(row, "ended_at");
        var measuredUntil = result.equals(ResultCode.RUNNING.code()) ? Sql.optionalInstant(row, "now") : endedAt;
        var millis = startedAt.flatMap(start -> measuredUntil.map(
                end -> Math.max(0, Duration.between(start, end).toMillis())));
        return new Run(
                row.getObject("id", Long.class),
                row.getString("group_name"),
                row.getString("job"),
                Sql.instant(row, "due_at"),
                row.getBoolean("manual"),
                result,
                row.getString("detail"),
                row.getString("hostname"),
                row.getObject("term", Long.class),
                startedAt.orElse(null),
                endedAt.orElse(null),
                millis.orElse(null),
                row.getObject("exit_code", Integer.class),
                row.getLong("output_bytes") > 0);
    }
}
