package io.incumbent.run.job;

import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.RunDecision.SkipReason;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.process.CommandLineException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Stores the expected schedule of a job, its hosts, and its missed, skipped and restarted runs. */
public final class JobMonitoring {

    private static final Log LOG = Log.of(JobMonitoring.class);

    private static final String FILE = "run/runs.sql";
    private static final SqlStatement REGISTER = SqlStatement.load(FILE, "register");
    private static final SqlStatement RECORD_MISS = SqlStatement.load(FILE, "record_miss");
    private static final SqlStatement RECORD_SKIP = SqlStatement.load(FILE, "record_skip");
    private static final SqlStatement LOCK_JOB = SqlStatement.load(FILE, "lock_job");
    private static final SqlStatement LIST_UNSTARTED = SqlStatement.load(FILE, "list_unstarted");
    private static final SqlStatement RECORD_HOST = SqlStatement.load(FILE, "record_host");
    private static final SqlStatement RECORD_RESTART = SqlStatement.load(FILE, "record_restart");

    /** Limits how much longer an invocation takes to give up if PostgreSQL does not respond. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final JobOptions job;
    private final Supplier<Duration> age;
    private volatile boolean registered;

    /** @param age the time since the invocation began, on a monotonic clock */
    public JobMonitoring(
            ConnectionPool connections, InstanceIdentity identity, JobOptions job, Supplier<Duration> age) {
        this.connections = connections;
        this.identity = identity;
        this.job = job;
        this.age = age;
    }

    /** Creates the job's row. This runs outside the fenced transaction, so that a paused process holds no row lock. */
    void register() throws SQLException {
        if (!registered) {
            connections.withConnection(this::registerOn);
            registered = true;
        }
    }

    private int registerOn(Connection connection) throws SQLException {
        var expected = job.expectEvery().orElse(null);
        return REGISTER.with("group_name", identity.group())
                .with("expect_every_ms", expected instanceof Recurrence.Interval(var length) ? length : Duration.ZERO)
                .with("cron", expected instanceof Recurrence.Cron cron ? Optional.of(cron.text()) : Optional.empty())
                .with("replace", expected != null)
                .execute(connection);
    }

    /**
     * Tries to store how the invocation ended, apart from the result of its run. A skip is stored only now that it is
     * final, because a repeated check would take the record for that of an earlier invocation, and start the job.
     */
    public void recordEnding(JobEnding ending) {
        if (job.isManual()) {
            return;
        }
        switch (ending) {
            case JobEnding.Ran ran -> recordHost(ran.term());
            case JobEnding.Skipped(var reason, var run) -> {
                recordHost(run.term());
                if (reason == SkipReason.STILL_RUNNING) {
                    recordSkip(run.term());
                }
            }
            case JobEnding.NoLeader _, JobEnding.Unconfirmed _ -> recordMiss();
            case JobEnding.NoSchedule _ ->
                storeMiss(Optional.of("it has neither --expect-every nor --window on " + identity.hostname()));
            case JobEnding.OutOfRange(var scheduledAt) ->
                storeMiss(Optional.of("the pod %s was too late or too early for the scheduled time %s"
                        .formatted(identity.hostname(), scheduledAt)));
            case JobEnding.Shared _, JobEnding.LeaderWithoutRun _ -> {}
        }
    }

    private void recordHost(Term run) {
        if (job.window().isEmpty()) {
            writeAndWait(RECORD_HOST
                    .with("group_name", identity.group())
                    .with("hostname", identity.hostname())
                    .with("term", run.number())::execute);
        }
    }

    /** Tries to store that this invocation gave up without running the job. A Redis outage does not prevent this. */
    void recordMiss() {
        storeMiss(Optional.empty());
    }

    /** Tries to store that the command cannot be started. The command is omitted, because it can contain secrets. */
    public void recordStartFailure(int exitCode) {
        if (job.isManual()) {
            return;
        }
        var problem = exitCode == CommandLineException.NOT_FOUND ? "was not found" : "is not executable";
        storeMiss(Optional.of("its program or interpreter %s on %s (exit code %d)"
                .formatted(problem, identity.hostname(), exitCode)));
    }

    private void storeMiss(Optional<String> cause) {
        writeAndWait(connection -> {
            registerOn(connection);
            return RECORD_MISS
                    .with("group_name", identity.group())
                    .with("age_ms", age.get())
                    .with("scheduled_at", job.scheduledAt())
                    .with("window_ms", job.minWindow())
                    .with("cause", cause)
                    .then(listUnstarted("missed", cause.orElse("no host could start it before its deadline")))
                    .execute(connection);
        });
    }

    /** Tries to store that this invocation was skipped because the run of an earlier window is still running. */
    void recordSkip(Term blockingTerm) {
        writeAndWait(connection -> RECORD_SKIP
                .with("group_name", identity.group())
                .with("term", blockingTerm.number())
                .with("age_ms", age.get())
                .with("scheduled_at", job.scheduledAt())
                .with("window_ms", job.minWindow())
                .then(listUnstarted("skipped", "its previous run was still running"))
                .execute(connection));
    }

    private SqlStatement listUnstarted(String result, String detail) {
        return LOCK_JOB.with("group_name", identity.group())
                .then(LIST_UNSTARTED
                        .with("group_name", identity.group())
                        .with("age_ms", age.get())
                        .with("scheduled_at", job.scheduledAt())
                        .with("window_ms", job.minWindow())
                        .with("result", result)
                        .with("detail", detail));
    }

    private void writeAndWait(ConnectionPool.Work<Integer> write) {
        try {
            var _ = writeInBackground(write).join(WRITE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tries to store the exit code of a failed attempt, without waiting. */
    public void recordRestart(int exitCode) {
        var statement = RECORD_RESTART
                .with("group_name", identity.group())
                .with("instance", identity.instance())
                .with("exit_code", exitCode);
        var _ = writeInBackground(statement::execute);
    }

    private Thread writeInBackground(ConnectionPool.Work<Integer> write) {
        return Thread.startVirtualThread(() -> {
            try {
                connections.withConnection(write);
            } catch (SQLException | RuntimeException e) {
                LOG.debug("cannot update the record of the job", e);
            }
        });
    }
}
