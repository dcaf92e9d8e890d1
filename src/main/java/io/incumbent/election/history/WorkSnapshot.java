package io.incumbent.election.history;

import static io.incumbent.election.history.GroupSnapshotQuery.duration;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state and the failures of a group's work, as read by a single statement. All times use the database clock.
 *
 * @param now when the statement ran
 * @param holder the holder of the latest term, or empty if the group has never had a leader
 * @param stableAt the latest time at which the work of any instance had been running for a minute. It is read only if
 *     there are failures.
 * @param failures the latest failures of all instances, newest first, including those that an uncordon has cleared
 */
public record WorkSnapshot(Instant now, Optional<Holder> holder, Optional<Instant> stableAt, List<Failure> failures) {

    /** Nothing is known about the work. */
    public static final WorkSnapshot NONE =
            new WorkSnapshot(Instant.EPOCH, Optional.empty(), Optional.empty(), List.of());

    private static final SqlStatement SELECT_WORK = SqlStatement.load("election/history.sql", "select_work");

    /**
     * @param ledFor the time from the holder's election to its last renewal
     * @param state the key of its work state, or empty if it has no work or runs an earlier release
     * @param start present if its work was still starting at its last heartbeat. Earlier releases do not report it.
     * @param failingTasks its application's tasks that keep failing, by name
     */
    public record Holder(
            long term,
            Duration ledFor,
            Optional<String> state,
            Optional<WorkStart> start,
            List<FailingTask> failingTasks) {}

    /** @param hostname the host on which the task failed last, which need not be the holder's */
    public record FailingTask(String name, String hostname) {}

    /**
     * A recorded failure. It is serialized directly in HTTP responses, and documented in META-INF/openapi.yaml.
     *
     * @param quick whether the work had run for less than {@link WorkFailure#STABLE_RUN_TIME}
     * @param readyFor how long the work had been ready when it failed. It is empty if an older version of Incumbent
     *     recorded the failure. It is also empty if an older client, which cannot announce a stop, closed its session
     *     after a long run. If it is empty, the failure affects the group's status only if {@code quick} is true.
     * @param readyAfterward the longest time for which the work has been ready on any instance after this failure
     */
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Failure(
            long term,
            String instance,
            String hostname,
            Instant failedAt,
            String cause,
            @Nullable Integer exitCode,
            boolean quick,
            @JsonIgnore Optional<Duration> readyFor,
            @JsonIgnore Duration readyAfterward) {

        public boolean hasCause(WorkFailure.Cause expected) {
            return cause.equals(expected.key());
        }
    }

    record Row(Instant now, Optional<Holder> holder, Optional<Instant> stableAt, Optional<Failure> failure) {}

    public static WorkSnapshot read(Connection connection, String group) throws SQLException {
        return combine(statement(group).query(connection, WorkSnapshot::readRow));
    }

    /** @param group a group name, or an {@code EachGroup.Column} to query several groups at once */
    static SqlStatement statement(Object group) {
        // The table keeps only MAX_FAILURES failures for each instance name, so a longer list could have gaps.
        return SELECT_WORK.with("group_name", group).with("limit", FailureBackoff.MAX_FAILURES);
    }

    static WorkSnapshot combine(List<Row> rows) {
        var first = rows.getFirst();
        var failures = rows.stream().flatMap(row -> row.failure().stream()).toList();
        return new WorkSnapshot(first.now(), first.holder(), first.stableAt(), failures);
    }

    static Row readRow(ResultSet row) throws SQLException {
        return new Row(
                Sql.instant(row, "now"),
                row.getObject("latest_term") == null ? Optional.empty() : Optional.of(readHolder(row)),
                Sql.optionalInstant(row, "stable_at"),
                row.getString("instance") == null ? Optional.empty() : Optional.of(readFailure(row)));
    }

    private static Holder readHolder(ResultSet row) throws SQLException {
        var startTimeout = duration(row, "start_timeout_ms");
        return new Holder(
                row.getLong("latest_term"),
                Duration.between(Sql.instant(row, "elected_at"), Sql.instant(row, "renewed_at")),
                Sql.optionalString(row, "work"),
                duration(row, "starting_ms").map(elapsed -> new WorkStart(elapsed, startTimeout)),
                readFailingTasks(row));
    }

    private static List<FailingTask> readFailingTasks(ResultSet row) throws SQLException {
        var failing = row.getArray("failing_tasks");
        if (failing == null) {
            return List.of();
        }
        var names = (String[]) failing.getArray();
        var hosts = (String[]) row.getArray("failing_task_hosts").getArray();
        return IntStream.range(0, names.length)
                .mapToObj(i -> new FailingTask(names[i], hosts[i]))
                .toList();
    }

    private static Failure readFailure(ResultSet row) throws SQLException {
        return new Failure(
                row.getLong("term"),
                row.getString("instance"),
                row.getString("hostname"),
                Sql.instant(row, "failed_at"),
                row.getString("cause"),
                row.getObject("exit_code", Integer.class),
                row.getBoolean("quick"),
                duration(row, "ready_ms"),
                Duration.ofMillis(row.getLong("ready_afterward_ms")));
    }
}
