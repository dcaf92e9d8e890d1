package io.incumbent.schedule;

import static io.incumbent.schedule.ScheduleTable.column;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/** Records the results and the output of runs. Both writes are safe to repeat, also after the term has ended. */
public record RunResults(ConnectionPool connections, InstanceIdentity identity, Ticker ticker) {

    /** How many outputs are kept per job. The limit applies separately to successful and unsuccessful runs. */
    static final int KEPT_OUTPUTS = 100;

    private static final SqlStatement RECORD_RESULTS = SqlStatement.load(ScheduleTable.FILE, "record_results");
    private static final SqlStatement STORE_OUTPUTS = SqlStatement.load(ScheduleTable.FILE, "store_outputs");
    private static final SqlStatement TRIM_OUTPUTS = SqlStatement.load(ScheduleTable.FILE, "trim_outputs");

    public void record(List<EndedRun> runs) throws SQLException {
        var lock = new ScheduleTable(identity, TaskKind.CRON)
                .lock(column(runs, it -> it.run().job()));
        connections.withConnection(connection -> {
            long now = ticker.nanos();
            var update = withRuns(RECORD_RESULTS, runs)
                    .with("group_name", identity.group())
                    .with("alert_ms", ScheduleTable.MIN_ALERT_TIME)
                    .with("results", column(runs, it -> it.result().code()))
                    .with("details", column(runs, EndedRun::detail))
                    .with("exit_codes", numbers(runs, it -> it.exitCode().orElse(-1)))
                    .with("output_bytes", numbers(runs, it -> it.outputBytes().orElse(-1)))
                    .with(
                            "delays_ms",
                            numbers(
                                    runs,
                                    it -> Duration.ofNanos(now - it.endedAt()).toMillis()));
            return lock.then(update).execute(connection);
        });
    }

    /** Has its own transaction, so that a slow upload holds no lock that the scheduler needs. */
    public void storeOutputs(List<EndedRun> ended) throws SQLException {
        var runs = ended.stream().filter(it -> it.output().length > 0).toList();
        if (runs.isEmpty()) {
            return;
        }
        var succeeded = new boolean[runs.size()];
        for (int i = 0; i < succeeded.length; i++) {
            succeeded[i] = runs.get(i).result() == EndedRun.Result.SUCCEEDED;
        }
        var store = withRuns(STORE_OUTPUTS, runs)
                .with("succeeded", succeeded)
                .with("outputs", runs.stream().map(EndedRun::output).toArray(byte[][]::new));
        var trim = TRIM_OUTPUTS
                .with("group_name", identity.group())
                .with("jobs", column(runs, it -> it.run().job()))
                .with("succeeded", succeeded)
                .with("kept", KEPT_OUTPUTS);
        connections.withConnection(store.then(trim)::execute);
    }

    private static SqlStatement withRuns(SqlStatement statement, List<EndedRun> runs) {
        return statement
                .with("ids", numbers(runs, it -> it.run().id()))
                .with("started", column(runs, it -> it.run().startedAt().toString()));
    }

    private static long[] numbers(List<EndedRun> runs, ToLongFunction<EndedRun> value) {
        return runs.stream().mapToLong(value).toArray();
    }
}
