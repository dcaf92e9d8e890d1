package io.incumbent.run;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.SqlStatement;
import io.incumbent.platform.logging.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;

/** Stores what only monitoring needs to know about an invocation. */
final class JobMonitoring {

    private static final Log LOG = Log.of(JobMonitoring.class);

    private static final String FILE = "run/runs.sql";
    private static final SqlStatement REGISTER = SqlStatement.load(FILE, "register");
    private static final SqlStatement RECORD_MISS = SqlStatement.load(FILE, "record_miss");
    private static final SqlStatement RECORD_RESTART = SqlStatement.load(FILE, "record_restart");

    /** Limits how much longer an invocation takes to give up if PostgreSQL does not respond. */
    private static final Duration MISS_TIMEOUT = Duration.ofSeconds(2);

    private final ConnectionPool connections;
    private final InstanceIdentity identity;
    private final JobOptions job;
    private final Supplier<Duration> age;
    private volatile boolean registered;

    /** @param age the time since the invocation began, on a monotonic clock */
    JobMonitoring(ConnectionPool connections, InstanceIdentity identity, JobOptions job, Supplier<Duration> age) {
        this.connections = connections;
        this.identity = identity;
        this.job = job;
        this.age = age;
    }

    /** Makes the job known. This is not part of the fenced transaction, in which a paused process would hold a lock. */
    void register() throws SQLException {
        if (!registered) {
            connections.withConnection(this::registerOn);
            registered = true;
        }
    }

    private int registerOn(Connection connection) throws SQLException {
        return REGISTER.with("group_name", identity.group())
                .with("expect_every_ms", job.expectEvery().map(Duration::toMillis))
                .execute(connection);
    }

    /** Tries to store that this invocation has given up, which is possible if only Redis is unavailable. */
    void recordMiss() {
        var writer = writeInBackground(connection -> {
            registerOn(connection);
            return RECORD_MISS
                    .with("group_name", identity.group())
                    .with("window_age_ms", age.get().plus(job.window()))
                    .execute(connection);
        });
        try {
            var _ = writer.join(MISS_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tries to store the exit code of a failed attempt, without waiting. */
    void recordRestart(int exitCode) {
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
                LOG.debug("cannot record the failure of the job", e);
            }
        });
    }
}
