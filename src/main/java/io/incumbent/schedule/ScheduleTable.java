package io.incumbent.schedule;

import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.schedule.Progress.DueRun;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The statements with which a {@link Scheduler} registers its tasks and records their due runs. */
record ScheduleTable(InstanceIdentity identity, TaskKind kind) {

    static final String FILE = "schedule/scheduler.sql";

    /** How long a missed or interrupted run alerts at least. The next run may succeed before the next scrape. */
    static final Duration MIN_ALERT_TIME = Duration.ofMinutes(5);

    private static final SqlStatement REGISTER_JOBS = SqlStatement.load(FILE, "register_jobs");
    private static final SqlStatement REGISTER_HOST = SqlStatement.load(FILE, "register_host");
    private static final SqlStatement POLL = SqlStatement.load(FILE, "poll");
    private static final SqlStatement RETIRE_JOBS = SqlStatement.load(FILE, "retire_jobs");
    private static final SqlStatement SELECT_OTHER_JOBS = SqlStatement.load(FILE, "select_other_jobs");
    private static final SqlStatement INTERRUPT_RUNS = SqlStatement.load(FILE, "interrupt_runs");
    private static final SqlStatement LOCK = SqlStatement.load(FILE, "lock");
    private static final SqlStatement SELECT_PENDING = SqlStatement.load(FILE, "select_pending");
    private static final SqlStatement SELECT_PROGRESS = SqlStatement.load(FILE, "select_progress");
    private static final SqlStatement SELECT_CLOCK = SqlStatement.load(FILE, "select_clock");
    private static final SqlStatement ADVANCE = SqlStatement.load(FILE, "advance");
    private static final SqlStatement RECORD_RUNS = SqlStatement.load(FILE, "record_runs");

    /**
     * @param pending the jobs that have a pending run
     * @param crontabs changes whenever the live hosts have another set of crontabs
     */
    record Poll(Instant now, Set<String> pending, String crontabs) {}

    record Reading(Instant now, Instant electedAt, Map<String, Progress> progress) {}

    /**
     * Any instance may call this, outside a transaction.
     *
     * @param delay how long a task has been waiting to be registered
     */
    int register(Connection connection, TaskList list, Function<Task, Duration> delay) throws SQLException {
        var host = REGISTER_HOST
                .with("group_name", identity.group())
                .with("instance", identity.instance())
                .with("kind", kind.code())
                .with("names", column(list.tasks(), Task::name))
                .with("digest", list.digest())
                .with("zone", list.zone())
                .with("problem", list.problem())
                .with("waiting", list.waiting());
        if (kind != TaskKind.CRON) {
            return host.execute(connection);
        }
        var ages =
                list.tasks().stream().map(delay).mapToLong(Duration::toMillis).toArray();
        return host.then(withTasks(REGISTER_JOBS, list.tasks()).with("ages_ms", ages))
                .execute(connection);
    }

    Poll poll(Connection connection) throws SQLException {
        Sql.RowMapper<Poll> mapper = row -> new Poll(
                Sql.instant(row, "now"),
                Set.copyOf(List.of((String[]) row.getArray("pending").getArray())),
                row.getString("crontabs"));
        return POLL.with("group_name", identity.group()).queryOne(connection, mapper);
    }

    /** Retires the jobs that no live host has, and returns those that only other hosts have. */
    List<Task> reconcile(Connection connection, List<Task> own) throws SQLException {
        var names = column(own, Task::name);
        var others = new ArrayList<Task>();
        withNames(RETIRE_JOBS, names)
                .then(withNames(SELECT_OTHER_JOBS, names).onEachRow(row -> {
                    var name = row.getString("name");
                    CronSchedule.ofStored(row.getString("expression"))
                            .ifPresent(schedule -> others.add(Task.ofOtherHosts(name, schedule)));
                }))
                .run(connection);
        return others;
    }

    int interruptEarlierRuns(Connection connection, Term term) throws SQLException {
        return INTERRUPT_RUNS
                .with("group_name", identity.group())
                .with("term", term.number())
                .with("alert_ms", MIN_ALERT_TIME)
                .execute(connection);
    }

    /** Locks the rows of these tasks. It waits for an earlier transaction whose outcome is unknown. */
    SqlStatement lock(String[] names) {
        return withNames(LOCK, names);
    }

    Reading lockAndRead(Connection connection, List<Task> tasks) throws SQLException {
        var names = column(tasks, Task::name);
        var pending = new HashMap<String, List<DueRun>>();
        var progress = new HashMap<String, Progress>();
        return lock(names)
                .then(withNames(SELECT_PENDING, names)
                        .onEachRow(row -> pending.computeIfAbsent(row.getString("job"), _ -> new ArrayList<>())
                                .add(new DueRun(Sql.instant(row, "due_at"), row.getBoolean("manual")))))
                .then(withNames(SELECT_PROGRESS, names)
                        .onEachRow(row -> progress.put(row.getString("name"), readProgress(row, pending))))
                .then(SELECT_CLOCK.with("group_name", identity.group()))
                .queryOne(
                        connection,
                        row -> new Reading(Sql.instant(row, "now"), Sql.instant(row, "elected_at"), progress));
    }

    private static Progress readProgress(ResultSet row, Map<String, List<DueRun>> pending) throws SQLException {
        return new Progress(
                row.getString("expression"),
                Sql.instant(row, "fired_until"),
                row.getString("definition"),
                Sql.instant(row, "suspended_at"),
                Sql.instant(row, "suspended_until"),
                Sql.optionalString(row, "suspended_reason"),
                pending.getOrDefault(row.getString("name"), List.of()));
    }

    /** Records the plans, and returns the runs that may start once the transaction has committed. */
    List<StartedRun> record(Connection connection, Term term, List<Plan> plans) throws SQLException {
        record Row(String job, Plan.Decision decision) {}
        var rows = plans.stream()
                .flatMap(plan ->
                        plan.decisions().stream().map(it -> new Row(plan.task().name(), it)))
                .toList();
        var advance = withTasks(ADVANCE, plans.stream().map(Plan::task).toList())
                .with("kind", kind.code())
                .with("fired_until", column(plans, plan -> plan.firedUntil().toString()));
        var runs = RECORD_RUNS
                .with("group_name", identity.group())
                .with("instance", identity.instance())
                .with("hostname", identity.hostname())
                .with("term", term.number())
                .with("alert_ms", MIN_ALERT_TIME)
                .with("jobs", column(rows, Row::job))
                .with(
                        "due_times",
                        column(rows, row -> row.decision().run().dueAt().toString()))
                .with("results", column(rows, row -> resultOf(row.decision().verdict())))
                .with("details", column(rows, row -> row.decision().cause()));
        Sql.RowMapper<StartedRun> mapper = row -> new StartedRun(
                row.getLong("id"), row.getString("job"), Sql.instant(row, "due_at"), Sql.instant(row, "started_at"));
        return advance.then(runs).query(connection, mapper);
    }

    private String resultOf(Plan.Verdict verdict) {
        return switch (verdict) {
            case START -> kind == TaskKind.CRON ? "running" : "queued";
            case SKIPPED -> "skipped";
            case MISSED -> "missed";
        };
    }

    private SqlStatement withNames(SqlStatement statement, String[] names) {
        return statement.with("group_name", identity.group()).with("names", names);
    }

    private SqlStatement withTasks(SqlStatement statement, List<Task> tasks) {
        var timeouts = tasks.stream()
                .mapToLong(task -> task.timeout().orElse(Duration.ZERO).toMillis())
                .toArray();
        return statement
                .with("group_name", identity.group())
                .with("names", column(tasks, Task::name))
                .with("expressions", column(tasks, task -> task.schedule().text()))
                .with("definitions", column(tasks, Task::definition))
                .with("timeouts", timeouts);
    }

    static <T> String[] column(List<T> items, Function<T, String> value) {
        return items.stream().map(value).toArray(String[]::new);
    }
}
