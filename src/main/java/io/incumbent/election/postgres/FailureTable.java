package io.incumbent.election.postgres;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.TaskResults;
import io.incumbent.election.work.TaskResults.Task;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Saves the failures of the work and the results of its tasks, and reads the failures that other statements return. */
record FailureTable(InstanceIdentity identity, FailureBackoff backoff) {

    private static final String FILE = "election/work_failures.sql";
    private static final SqlStatement SAVE = SqlStatement.load(FILE, "save");
    private static final SqlStatement SAVE_PROGRESS = SqlStatement.load(FILE, "save_progress");
    private static final SqlStatement SAVE_TASKS = SqlStatement.load(FILE, "save_tasks");
    private static final SqlStatement SAVE_CRASHES = SqlStatement.load(FILE, "save_crashes");
    private static final SqlStatement DELETE_OLD = SqlStatement.load(FILE, "delete_old");

    /** Stands for a missing number in a parameter. The statements store it as NULL. */
    private static final int ABSENT = -1;

    /** Saves this instance's new failures. This is never part of a claim, so an error here cannot block an election. */
    void save(Connection connection) throws SQLException {
        for (var unsaved : backoff.unsaved()) {
            var run = unsaved.run();
            var failure = run.failure();
            long readyMillis = run.storedReadyFor().map(Duration::toMillis).orElse((long) ABSENT);
            SAVE.with("instance", identity.instance())
                    .with("number", run.number())
                    .with("group_name", identity.group())
                    .with("name", identity.name())
                    .with("hostname", identity.hostname())
                    .with("term", failure.term().number())
                    .with("age_ms", unsaved.age())
                    .with("cause", failure.cause().key())
                    .with("exit_code", failure.exitCode().orElse(ABSENT))
                    .with("ready_ms", readyMillis)
                    .with("quick", run.quick())
                    .then(deleteOld())
                    .execute(connection);
        }
    }

    /** Marks the group's earlier failures with how long a later run has been ready, as evidence of recovery. */
    void saveProgress(Connection connection, Progress progress) throws SQLException {
        SAVE_PROGRESS
                .with("group_name", identity.group())
                .with("term", progress.term().number())
                .with("failures_before", progress.failuresBefore())
                .with("ready_ms", progress.readyFor())
                .execute(connection);
    }

    void saveTasks(Connection connection, TaskResults.Snapshot snapshot) throws SQLException {
        SAVE_TASKS
                .with("instance", identity.instance())
                .with("version", snapshot.version())
                .with("names", column(snapshot, Task::name))
                .with("declared", column(snapshot, Task::declared))
                .with("terms", column(snapshot, task -> task.term().number()))
                .with("failing", column(snapshot, Task::failing))
                .execute(connection);
    }

    private static String[] column(TaskResults.Snapshot snapshot, Function<Task, Object> field) {
        return snapshot.tasks().stream().map(field).map(String::valueOf).toArray(String[]::new);
    }

    /** Saves the failures of instances that crashed together with their work, and so could not save them. */
    void saveCrashes(Connection connection) throws SQLException {
        SAVE_CRASHES.with("group_name", identity.group()).then(deleteOld()).execute(connection);
    }

    /** Only a new failure makes the table grow, so that is also the time to delete old ones. */
    private SqlStatement deleteOld() {
        return DELETE_OLD
                .with("group_name", identity.group())
                .with("name", identity.name())
                .with("kept", FailureBackoff.MAX_FAILURES);
    }

    /** Reads the failures of each instance from three arrays of equal length, which list the oldest failure first. */
    static Map<String, RecentFailures> read(ResultSet row) throws SQLException {
        var failures = new HashMap<String, RecentFailures>();
        var failed = row.getArray("failed_instances");
        if (failed != null) {
            var instances = (String[]) failed.getArray();
            var ages = (Long[]) row.getArray("failure_ages").getArray();
            var quick = (Boolean[]) row.getArray("quick_failures").getArray();
            for (int i = 0; i < instances.length; i++) {
                var earlier = failures.getOrDefault(instances[i], RecentFailures.NONE);
                failures.put(instances[i], earlier.plus(Duration.ofMillis(ages[i]), quick[i]));
            }
        }
        failures.replaceAll((_, all) -> all.after(Duration.ZERO)); // Forgets failures that are too old by now.
        return failures;
    }
}
