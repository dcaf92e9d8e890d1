package io.incumbent.api.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.api.http.ProblemException;
import io.incumbent.election.history.Retirement;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.JobCommand;
import io.incumbent.schedule.query.Run;
import io.incumbent.schedule.query.StoredJob;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the operator commands for a job on PostgreSQL. */
@NeedsServers
class JobCommandsTest {

    private static final String AUDIT_TRAIL =
            "SELECT concat_ws(' ', action, instance, term, ordered_by, reason) FROM leadership_orders ORDER BY id";

    @AutoClose
    private final JobDatabase database = new JobDatabase();

    @Test
    void runAddsPendingRunEvenIfJobIsSuspended() throws SQLException {
        database.addRun("backup", 5, "failed");
        database.command(JobAction.SUSPEND, "backup", "{\"reason\":\"migration\"}");

        try (var log = new LogCapture(JobCommand.class)) {
            var response = database.command(JobAction.RUN, "backup", "{\"reason\":\"test\"}");

            assertThat(response.run())
                    .returns(2L, Run::id)
                    .returns("pending", Run::result)
                    .returns(true, Run::manual);
            assertThat(log.lines()).anyMatch(line -> line.contains("action=job-run group=cron job=backup"));
        }
        assertThat(database.query(AUDIT_TRAIL))
                .containsExactly("job-suspend backup 5 alice migration", "job-run backup 5 alice test");
    }

    @ParameterizedTest
    @CsvSource({"pending, waiting for the leader", "running, still running"})
    void runNeverOverlapsAnother(String result, String message) throws SQLException {
        database.addRun("backup", 2, result);
        database.addRun("backup", 1, "skipped");

        assertThatThrownBy(() -> database.command(JobAction.RUN, "backup", "{}"))
                .hasMessageContaining(message);
        assertThat(database.query(AUDIT_TRAIL)).isEmpty();
    }

    @Test
    void runOfEndedTermDoesNotBlock() throws SQLException {
        database.addRun("backup", 2, "running");
        database.execute("UPDATE leadership SET term = 6");

        assertThat(database.command(JobAction.RUN, "backup", "{}").run()).returns("pending", Run::result);
    }

    @Test
    void runSeesRunThatWasRecordedWhileItWaitedForTheLock() throws Exception {
        var command = new FutureTask<>(() -> database.command(JobAction.RUN, "backup", "{}"));
        try (var scheduler = PostgresServer.connect(database.url())) {
            scheduler.setAutoCommit(false);
            Sql.execute(scheduler, """
                    UPDATE schedules SET fired_until = now();
                    INSERT INTO job_runs (group_name, job, due_at, result, term)
                    VALUES ('cron', 'backup', now(), 'running', 5)""");
            Thread.startVirtualThread(command);
            Awaitility.await().until(() -> !database.query("""
                            SELECT pid FROM pg_stat_activity
                             WHERE datname = current_database() AND wait_event_type = 'Lock'""").isEmpty());
            scheduler.commit();
        }

        assertThatThrownBy(command::get).hasMessageContaining("still running");
    }

    @Test
    void suspensionHidesFailureUntilJobIsResumed() throws SQLException {
        database.execute("UPDATE schedules SET failed_at = now(), loaded_at = now() - interval '1 day'");

        assertThat(database.command(JobAction.SUSPEND, "backup", "{\"reason\":\"broken\"}")
                        .job())
                .returns(new StoredJob.Suspension(null, "broken"), Job::suspension)
                .returns(null, Job::nextRunAt)
                .returns(false, Job::needsAttention);
        assertThat(database.command(JobAction.RESUME, "backup", "{}").job())
                .returns(null, Job::suspension)
                .returns(true, Job::failed)
                .returns(false, Job::overdue);
        assertThat(database.query(AUDIT_TRAIL)).last().isEqualTo("job-resume backup 5 alice");
    }

    @Test
    void nextRunFollowsLimitedSuspension() throws SQLException {
        var job = database.command(JobAction.SUSPEND, "backup", "{\"reason\":\"r\",\"forSeconds\":86400}")
                .job();

        var until = Optional.ofNullable(job.suspension())
                .map(StoredJob.Suspension::until)
                .orElseThrow();
        assertThat(until).isAfter(Instant.now().plus(Duration.ofHours(23)));
        assertThat(job.nextRunAt()).isBetween(until, until.plus(Duration.ofHours(1)));
    }

    @Test
    void resumeDoesNotHideThatActiveJobIsOverdue() throws SQLException {
        database.execute("UPDATE schedules SET loaded_at = now() - interval '1 day'");

        assertThat(database.command(JobAction.RESUME, "backup", "{}").job().overdue())
                .isTrue();
        assertThat(database.query(AUDIT_TRAIL)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RUN     | bakup   | {}                              | Similar names: backup
            RUN     | report  | {}                              | is retired
            RUN     | cron    | {}                              | incumbent run --once --force
            SUSPEND | digest  | {"reason":"r"}                  | schedule that stores signals
            SUSPEND | backup  | {}                              | the reason for the suspension
            SUSPEND | backup  | {"reason":"r","forSeconds":0}   | an integer from 1
            RESUME  | backup  | {"forSeconds":5}                | Unknown field
            """)
    void explainsRejection(JobAction action, String name, String body, String message) throws SQLException {
        database.execute("""
                UPDATE schedules SET retired_at = now() WHERE name = 'report';
                INSERT INTO leadership_jobs (group_name) VALUES ('cron');
                INSERT INTO schedules VALUES ('cron', 'digest', '@daily UTC', now())""");

        assertThatThrownBy(() -> database.command(action, name, body))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(message);
        assertThat(database.query(AUDIT_TRAIL)).isEmpty();
    }

    @Test
    void retiringGroupRetiresItsJobsOnceItHasStopped() throws SQLException {
        assertThat(retire()).isInstanceOf(Retirement.Running.class);
        assertThat(database.service.jobs(Optional.empty()).jobs()).hasSize(2);

        database.execute(
                "UPDATE leadership SET released_at = now()", "UPDATE instance_metadata SET candidacy = 'draining'");

        assertThat(retire()).isInstanceOf(Retirement.Retired.class);
        assertThat(database.service.jobs(Optional.empty()).jobs()).isEmpty();
    }

    private Retirement.Result retire() throws SQLException {
        try (var connection = PostgresServer.connect(database.url())) {
            return new Retirement("cron", "host", "", /* rideThrough= */ false, Duration.ZERO).execute(connection);
        }
    }
}
