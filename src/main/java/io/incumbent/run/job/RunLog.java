package io.incumbent.run.job;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.run.lifecycle.DuplicateRule;
import io.incumbent.run.lifecycle.InvocationTime;
import io.incumbent.run.lifecycle.JobInvocation;
import io.incumbent.run.lifecycle.ProgramEvent;
import io.incumbent.run.lifecycle.RecordedRun;
import io.incumbent.run.lifecycle.RunDecision;
import io.incumbent.run.lifecycle.RunResult;
import io.incumbent.run.options.JobOptions;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads and records the runs of the group's job in PostgreSQL, on behalf of one <em>invocation</em>: this process of
 * {@code incumbent run --once}. A {@link DuplicateRule} decides which invocations share one run.
 */
public final class RunLog {

    /** The exit code of a job that timed out, as for the {@code timeout} command. */
    static final int TIMED_OUT = 124;

    private static final Log LOG = Log.of(RunLog.class);

    private static final String FILE = "run/runs.sql";

    private static final SqlStatement CLOCK = SqlStatement.load(FILE, "clock");
    private static final SqlStatement RECENT = SqlStatement.load(FILE, "recent");
    private static final SqlStatement RECORD_START = SqlStatement.load(FILE, "record_start");
    private static final SqlStatement UNLIST_UNSTARTED = SqlStatement.load(FILE, "unlist_unstarted");
    private static final SqlStatement RECORD_RESULT = SqlStatement.load(FILE, "record_result");

    /**
     * The round trip of a clock query makes the invocation time uncertain, which widens the window by as much. A query
     * that takes longer than this is repeated, up to {@link #MAX_CLOCK_READINGS} readings in total.
     */
    private static final Duration ACCEPTABLE_UNCERTAINTY = Duration.ofMillis(100);

    private static final int MAX_CLOCK_READINGS = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final Leadership leadership;
    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final JobOptions job;
    private final String commandDigest;
    private final Supplier<Duration> age;
    private final JobMonitoring monitoring;

    /** @param age the time since the invocation began, on a monotonic clock */
    public RunLog(
            Leadership leadership,
            ConnectionPool connections,
            InstanceIdentity identity,
            JobOptions job,
            List<String> command,
            Supplier<Duration> age) {
        this.leadership = leadership;
        this.connections = connections;
        this.identity = identity;
        this.job = job;
        this.age = age;
        this.monitoring = new JobMonitoring(connections, identity, job, age);
        // With the UID in the digest, a retried pod recognizes the run of a Job that has no scheduled time.
        var owner = identity.group()
                + job.manualJob().map(manual -> "/" + manual.uid()).orElse("");
        var text = owner + '\0' + String.join("\0", command); // No argument can contain NUL.
        this.commandDigest = HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Records a run unless this invocation is skipped. If the call fails, it is safe to repeat.
     *
     * @param extension the time that does not count against the start deadline, such as the wait after a promotion
     */
    public ProgramEvent recordRun(Duration extension) {
        try {
            monitoring.register();
            return leadership
                    .runFenced((connection, term) -> checkAndRecord(connection, term, extension))
                    .committed()
                    .<ProgramEvent>map(ProgramEvent.RunsChecked::new)
                    .orElseGet(() -> new ProgramEvent.CheckFailed("this instance lost leadership"));
        } catch (SQLException | RuntimeException e) {
            return failed(e);
        }
    }

    private RunDecision checkAndRecord(Connection connection, Term term, Duration extension) throws SQLException {
        var invoked = invocationTime(connection);
        var decision = decide(connection, invoked).unlessTooLate(age.get().minus(extension), job.startDeadline());
        if (!(decision instanceof RunDecision.Vacant(var unknownRun))) {
            return decision;
        }
        var time = job.rule().map(rule -> rule.effectiveTime(invoked)).orElse(invoked);
        int updated = ofOwnRun(RECORD_START, term)
                .with("earliest", time.earliest())
                .with("latest", time.latest())
                .with("forced", job.isManual())
                .with("command_digest", commandDigest)
                .with("timeout_ms", job.timeout().map(Duration::toMillis))
                .execute(connection);
        if (updated != 1) {
            throw new SQLException("leadership_history has no row for term " + term + " that can record the run");
        }
        if (!job.isManual()) {
            UNLIST_UNSTARTED
                    .with("group_name", identity.group())
                    .with("at", time.earliest())
                    .with("window_ms", job.minWindow())
                    .execute(connection);
        }
        return new RunDecision.Recorded(term, unknownRun);
    }

    /** Checks the runs without recording one. */
    public ProgramEvent readRuns() {
        try {
            monitoring.register();
            return new ProgramEvent.RunsChecked(
                    connections.withConnection(connection -> decide(connection, invocationTime(connection))));
        } catch (SQLException | RuntimeException e) {
            return failed(e);
        }
    }

    public JobMonitoring monitoring() {
        return monitoring;
    }

    /** Stores the result, with retries until the lifecycle gives up and ends the process. */
    public ProgramEvent recordResult(Term term, RunResult result) {
        var ageAtEnd = age.get();
        try {
            while (!tryToStore(term, result, ageAtEnd)) {
                Thread.sleep(RETRY_DELAY);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return new ProgramEvent.ResultRecorded();
    }

    private boolean tryToStore(Term term, RunResult result, Duration ageAtEnd) {
        var stored = StoredResult.of(result);
        try {
            connections.withConnection(connection -> ofOwnRun(RECORD_RESULT, term)
                    .with("outcome", stored.outcome())
                    .with("exit_code", stored.exitCode())
                    .with("leftovers_killed", result instanceof RunResult.Exited exited && exited.leftoversKilled())
                    .with("delay_ms", age.get().minus(ageAtEnd))
                    .execute(connection));
            return true;
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot record the result of the job", e);
            return false;
        }
    }

    private record StoredResult(String outcome, Optional<Integer> exitCode) {

        static StoredResult of(RunResult result) {
            return switch (result) {
                case RunResult.Exited(int exitCode, var _) -> new StoredResult("exited", Optional.of(exitCode));
                case RunResult.TimedOut _ -> new StoredResult("timed_out", Optional.of(TIMED_OUT));
                case RunResult.LostLeadership _, RunResult.Stopped _, RunResult.NotStarted _ ->
                    new StoredResult("interrupted", Optional.empty());
            };
        }
    }

    private SqlStatement ofOwnRun(SqlStatement statement, Term term) {
        return statement
                .with("group_name", identity.group())
                .with("term", term.number())
                .with("instance", identity.instance());
    }

    /** Returns when this invocation began on the database's clock. A slow clock query is repeated. */
    private InvocationTime invocationTime(Connection connection) throws SQLException {
        for (int readings = 1; ; readings++) {
            var ageBefore = age.get();
            var databaseTime = CLOCK.queryOne(connection, row -> Sql.instant(row, "at"));
            var invoked = InvocationTime.of(ageBefore, databaseTime, age.get());
            if (readings == MAX_CLOCK_READINGS || invoked.uncertainty().compareTo(ACCEPTABLE_UNCERTAINTY) <= 0) {
                return invoked;
            }
        }
    }

    private RunDecision decide(Connection connection, InvocationTime invoked) throws SQLException {
        var stored = StoredJob.read(connection, identity);
        var rule = job.rule().or(stored::rule).orElse(null);
        if (rule == null) {
            return new RunDecision.NoSchedule();
        }
        // During a ride-through, the leader's term expires in PostgreSQL, but its run must still count as running.
        var state = leadership.state();
        var ridingTerm =
                state.ridingThrough() ? state.leader().map(LeaderRecord::term).orElse(Term.NONE) : Term.NONE;
        var runs = RECENT.with("group_name", identity.group())
                .with("since", rule.allRunsSince(invoked))
                .with("last_run_since", rule.lastRunSince(invoked))
                .with("riding_term", ridingTerm.number())
                .query(connection, RunLog::readRun);
        var invocation = new JobInvocation(
                identity.instance(), identity.hostname(), invoked, commandDigest, stored.lastRunOfHost());
        return RunDecision.of(invocation, rule, runs).unlessOutOfRange(rule, invoked, age.get());
    }

    private static RecordedRun readRun(ResultSet row) throws SQLException {
        return new RecordedRun(
                new Term(row.getLong("term")),
                row.getString("instance"),
                row.getString("hostname"),
                new InvocationTime(Sql.instant(row, "invoked_earliest"), Sql.instant(row, "invoked_latest")),
                Sql.instant(row, "started_at"),
                Optional.ofNullable(row.getString("run_command_digest")),
                RecordedRun.Status.valueOf(row.getString("status")),
                row.getBoolean("forced"));
    }

    private static ProgramEvent failed(Exception error) {
        LOG.debug("cannot check the runs of the job", error);
        var cause = Causes.of(error)
                .filter(SQLException.class::isInstance)
                .findFirst()
                .orElse(error);
        return new ProgramEvent.CheckFailed(
                Causes.message(cause).lines().findFirst().orElse(""));
    }
}
