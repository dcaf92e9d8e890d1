package io.incumbent.election.history;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.platform.database.sql.Sql;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One run of an {@code incumbent run --once} job. This record is serialized directly in HTTP responses, and its fields
 * are documented in META-INF/openapi.yaml.
 *
 * @param millis the duration of the run, or its duration so far. It is null if the outcome is unknown.
 * @param outcome the recorded outcome, or else {@link #RUNNING} or {@link #UNKNOWN}
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.ALWAYS)
public record JobRun(
        long term,
        String instance,
        String hostname,
        Instant startedAt,
        @Nullable Instant endedAt,
        @Nullable Long millis,
        String outcome,
        @Nullable Integer exitCode,
        boolean leftoversKilled,
        @JsonIgnore Optional<Duration> timeout) {

    /** No outcome has been recorded, and the run's term is still live. */
    public static final String RUNNING = "running";

    /** The run's term ended or expired before an outcome was recorded. */
    public static final String UNKNOWN = "unknown";

    /** Returns the newest run that has ended, or that has an exit code because it is being retried after a failure. */
    public static Optional<JobRun> lastWithResult(List<JobRun> newestFirst) {
        return newestFirst.stream()
                .filter(run -> !run.outcome.equals(RUNNING) || run.exitCode != null)
                .findFirst();
    }

    public boolean succeeded() {
        return Integer.valueOf(0).equals(exitCode);
    }

    /** Reads the run from a row of {@code select_history} or {@code select_runs}, if a job started in that term. */
    static Optional<JobRun> read(ResultSet row) throws SQLException {
        var startedAt = Sql.optionalInstant(row, "run_started_at");
        if (startedAt.isEmpty()) {
            return Optional.empty();
        }
        var outcome = Sql.optionalString(row, "run_outcome").orElse(row.getBoolean("is_live") ? RUNNING : UNKNOWN);
        var endedAt = Sql.optionalInstant(row, "run_ended_at");
        var measuredUntil = outcome.equals(RUNNING) ? Sql.optionalInstant(row, "now") : endedAt;
        var millis = measuredUntil.map(
                end -> Math.max(0, Duration.between(startedAt.get(), end).toMillis()));
        return Optional.of(new JobRun(
                row.getLong("term"),
                row.getString("instance"),
                row.getString("hostname"),
                startedAt.get(),
                endedAt.orElse(null),
                millis.orElse(null),
                outcome,
                row.getObject("run_exit_code", Integer.class),
                row.getBoolean("run_leftovers_killed"),
                GroupSnapshotQuery.duration(row, "run_timeout")));
    }
}
