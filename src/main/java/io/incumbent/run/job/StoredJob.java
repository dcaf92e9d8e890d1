package io.incumbent.run.job;

import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.DuplicateRule;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * What the group has recorded about its job and this host.
 *
 * @param rule the rule for the recorded {@code --expect-every}, if there is one
 * @param lastRunOfHost the latest run that this host has started or skipped
 */
record StoredJob(Optional<DuplicateRule> rule, Optional<Term> lastRunOfHost) {

    private static final SqlStatement SELECT_JOB = SqlStatement.load("run/runs.sql", "select_job");

    static StoredJob read(Connection connection, InstanceIdentity identity) throws SQLException {
        return SELECT_JOB
                .with("group_name", identity.group())
                .with("hostname", identity.hostname())
                .queryOne(connection, StoredJob::fromRow);
    }

    private static StoredJob fromRow(ResultSet row) throws SQLException {
        var interval = Optional.ofNullable(row.getObject("expect_every_ms", Long.class));
        var cron = Sql.optionalString(row, "expect_cron");
        return new StoredJob(
                interval.<DuplicateRule>map(millis -> new DuplicateRule.Interval(Duration.ofMillis(millis)))
                        .or(() -> cron.map(StoredJob::cronRule)),
                Optional.ofNullable(row.getObject("last_run", Long.class)).map(Term::new));
    }

    private static DuplicateRule cronRule(String text) {
        try {
            return new DuplicateRule.Schedule(Recurrence.Cron.parse(text, "UTC"));
        } catch (IllegalArgumentException _) {
            // A later release may know more time zones. That must not keep the job from running.
            return new DuplicateRule.Window(DuplicateRule.DEFAULT_WINDOW);
        }
    }
}
