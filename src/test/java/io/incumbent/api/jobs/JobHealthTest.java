package io.incumbent.api.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.observer.GroupList;
import io.incumbent.election.history.PostgresLeadershipQueries;
import io.incumbent.election.history.Retirement;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.StatusReader;
import io.incumbent.schedule.query.Run;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how crontab jobs and their hosts affect the status of a group, on PostgreSQL. */
@NeedsServers
class JobHealthTest {

    @AutoClose
    private final JobDatabase database = new JobDatabase();

    private GroupList.Entry group() {
        return GroupList.read(database.runner).groups().getFirst();
    }

    private GroupStatus status() {
        var reader = new StatusReader(new PostgresLeadershipQueries(database.runner), Optional::empty);
        return database.service.health("cron").evaluate(reader.evidence("cron", Optional.empty()), List.of());
    }

    @Test
    void newJobsAreHealthy() {
        assertThat(group())
                .returns(GroupStatus.State.HEALTHY, GroupList.Entry::state)
                .returns(new JobHealth.Counts(2, 0, 0, 0), GroupList.Entry::jobs);
    }

    @Test
    void failedJobDoesNotHideInvalidCrontab() {
        database.execute(
                "UPDATE schedules SET failed_at = now() WHERE name = 'backup'",
                "UPDATE schedule_hosts SET problem = 'line 3: bad hour'");

        assertThat(group().problems()).contains(Problem.JOB_FAILED, Problem.DEGRADED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            failed_at = now()                                                             | true  | false
            failed_at = now() - interval '1 s', succeeded_at = now()                      | false | false
            failed_at = 'epoch', succeeded_at = now(), alert_until = now() + '1 h'        | true  | false
            loaded_at = now() - interval '2 h'                                            | false | true
            loaded_at = 'epoch', succeeded_at = now()                                     | false | false
            loaded_at = 'epoch', suspended_until = now()                                  | false | false
            loaded_at = 'epoch', failed_at = now(), suspended_until = now() + '1 h'       | false | false
            loaded_at = 'epoch', expression = 'from a later release'                      | false | false
            """)
    void evaluatesJob(String change, boolean failed, boolean overdue) {
        database.execute("UPDATE schedules SET " + change);

        assertThat(database.job("backup")).returns(failed, Job::failed).returns(overdue, Job::overdue);
    }

    @Test
    void runningJobHasUntilItsTimeout() {
        database.execute("UPDATE schedules SET loaded_at = now() - interval '3 h', timeout = '4 h'");
        database.addRun("backup", 180, "running");
        database.addRun("backup", 1, "skipped");

        assertThat(database.service.jobs(Optional.empty()).jobs())
                .extracting(job -> job.name() + " " + job.overdue())
                .containsExactly("report true", "backup false");
        assertThat(database.job("backup").lastRun()).returns("running", Run::result);
    }

    @Test
    void failedJobTakesPrecedenceOverMissingStandby() {
        database.execute("""
                DELETE FROM instance_metadata WHERE instance = 'b';
                UPDATE schedules SET suspended_until = 'infinity', suspended_reason = 'audit' WHERE name = 'report';
                INSERT INTO schedules (group_name, name, expression, fired_until, kind, loaded_at, failed_at)
                SELECT 'cron', 'j' || n, '@daily UTC', now(), 'cron', 'epoch', now() FROM generate_series(1, 5) n""");

        var status = status();

        assertThat(status.state()).isEqualTo(GroupStatus.State.DEGRADED);
        assertThat(status.problems()).containsExactly(Problem.JOB_FAILED, Problem.JOB_OVERDUE);
        assertThat(status.runbook()).isEqualTo("IncumbentJobFailed");
        assertThat(status.action()).contains("incumbent runs", "incumbent logs");
        assertThat(status.reason())
                .contains("Jobs j1, j2, j3 and 2 more have failed", "Job report (reason: audit) is suspended.");
        assertThat(group().jobs()).isEqualTo(new JobHealth.Counts(7, 5, 5, 1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            problem = 'line 3: bad hour' | b | DEGRADED | The crontab on b has a problem. Line 3: bad hour.
            digest = 'v2'                | b | HEALTHY  | 2 different crontabs (one on a; one on b)
            zone = 'Asia/Tokyo'          | b | HEALTHY  | 2 different time zones (UTC on a; Asia/Tokyo on b)
            waiting = true               | a | DEGRADED | Job backup is still running, and a planned change
            kind = 'signal'              | b | DEGRADED | Schedules backup and report are configured on b but not on
            """)
    void reportsLiveHost(String change, String host, GroupStatus.State state, String reason) {
        database.addRun("backup", 1, "running");
        database.execute("UPDATE schedule_hosts SET %s WHERE instance = '%s'".formatted(change, host));
        assertThat(status().state()).isEqualTo(state);
        assertThat(status().reason()).contains(reason);
        assertThat(group().reason()).isEqualTo(status().reason());

        database.execute("UPDATE instance_metadata SET candidacy = 'draining'");
        assertThat(status().reason().contains(reason))
                .as("only the leader is live while it shuts down")
                .isEqualTo(host.equals("a"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE instance_metadata SET work_kind = NULL WHERE instance = 'a'",
                "UPDATE instance_metadata SET last_heartbeat_at = 'epoch' WHERE instance = 'b'",
                "UPDATE schedule_hosts SET kind = 'signal'"
            })
    void doesNotReportScheduleThatLeaderMayHave(String change) {
        database.execute("UPDATE schedule_hosts SET kind = 'signal' WHERE instance = 'b'", change);

        assertThat(status().problems()).isEmpty();
    }

    @Test
    void worksBeforeTheTablesExist() throws SQLException {
        database.execute("DROP TABLE job_outputs, job_runs, schedule_hosts", "ALTER TABLE schedules DROP retired_at");

        assertThat(group().jobs()).isNull();
        assertThat(status().state()).isEqualTo(GroupStatus.State.HEALTHY);
        try (var connection = PostgresServer.connect(database.url())) {
            assertThat(new Retirement("cron", "h", "", /* rideThrough= */ false, Duration.ZERO).execute(connection))
                    .isInstanceOf(Retirement.Running.class);
        }
    }
}
