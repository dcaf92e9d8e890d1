package io.incumbent.schedule.query;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;

/**
 * An operator command for a crontab job.
 *
 * @param duration how long a suspension lasts, or empty if it lasts until the job is resumed
 * @param issuedBy the caller, for the audit trail
 */
public record JobCommand(
        JobAction action,
        String group,
        String job,
        Optional<String> reason,
        Optional<Duration> duration,
        String issuedBy) {

    public static final Duration MAX_SUSPENSION = Duration.ofDays(365);

    private static final Log LOG = Log.of(JobCommand.class);

    private static final String FILE = "schedule/commands.sql";
    private static final SqlStatement LOCK_JOB = SqlStatement.load(FILE, "lock_job");
    private static final SqlStatement REQUEST_RUN = SqlStatement.load(FILE, "run");
    private static final SqlStatement SUSPEND_JOB = SqlStatement.load(FILE, "suspend");
    private static final SqlStatement RESUME_JOB = SqlStatement.load(FILE, "resume");

    /**
     * @param job the job after the command
     * @param changed false if the job already had a run that was pending or running, or was not suspended
     */
    public record Result(StoredJob job, boolean changed) {}

    /** Executes and audits the command in one transaction. Returns empty if the group has no such crontab job. */
    public Optional<Result> execute(ConnectionPool connections) throws SQLException {
        var audited = new ArrayList<Long>();
        var statements = LOCK_JOB.with("group_name", group)
                .with("job", job)
                .then(change().onEachRow(row -> audited.add(row.getLong("id"))))
                .then(JobQueries.jobsStatement(Optional.of(group), Optional.of(job)));
        var stored = connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            return new TransactionLimits(connections.statementTimeout())
                    .statement(connection)
                    .then(statements)
                    .thenCommit()
                    .queryFirst(connection, StoredJob::read);
        });
        audited.forEach(this::log);
        return stored.map(after -> new Result(after, !audited.isEmpty()));
    }

    private SqlStatement change() {
        var statement = switch (action) {
            case RUN -> REQUEST_RUN;
            case SUSPEND -> SUSPEND_JOB.with("duration_ms", duration);
            case RESUME -> RESUME_JOB;
        };
        return statement
                .with("group_name", group)
                .with("job", job)
                .with("action", action.auditName())
                .with("reason", reason)
                .with("issued_by", issuedBy);
    }

    private void log(long id) {
        LOG.info(LogMessage.of("job command received")
                .with("action", action.auditName())
                .with("group", group)
                .with("job", job)
                .with("command", id)
                .with("by", issuedBy));
    }
}
