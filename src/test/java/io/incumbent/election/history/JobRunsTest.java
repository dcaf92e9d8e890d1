package io.incumbent.election.history;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.observer.GroupList;
import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.election.status.StatusReader;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the status and the history of a group that runs a job. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class JobRunsTest {

    @Inject
    LeadershipQueries queries;

    @Inject
    DatabaseSetup database;

    @Inject
    ObjectMapper json;

    @Inject
    QueryRunner runner;

    private String url;

    @BeforeEach
    void clearTables() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(
                url,
                "TRUNCATE leadership, leadership_history, leadership_gap, instance_metadata, leadership_jobs",
                "TRUNCATE leadership_orders");
    }

    /** The last column lists the gaps, oldest first. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            success                       | IDLE      | idle
            failure timeout interrupted   | IDLE      | idle idle idle
            success skip unverified skip  | IDLE      | idle idle idle idle
            killed success killed         | IDLE      | idle idle idle
            skip success                  | IDLE      | idle idle
            daemonExit success            | IDLE      | outage idle
            success daemonExit            | NO_LEADER | idle outage
            success daemonKilled          | NO_LEADER | idle outage
            success daemonStop            | NO_LEADER | idle outage
            success daemonKilled skip     | NO_LEADER | idle outage outage
            skip                          | NO_LEADER | outage
            """)
    void onlyGapsAfterTermsOfJobAreIdle(String terms, State state, String gaps) {
        insertTerms(terms);

        var status = status();

        assertThat(status.state()).isEqualTo(state);
        assertThat(status.outage() != null).isEqualTo(gaps.contains("outage"));
        assertThat(status.outage() != null && status.outage().ongoing()).isEqualTo(state == State.NO_LEADER);
        assertThat(gaps()).isEqualTo(gaps);
    }

    @ParameterizedTest
    @CsvSource({"success skip skip, idle idle idle", "skip success, idle idle", "daemonExit success, outage idle"})
    void findsRunsAcrossSkippedTermNumbers(String terms, String gaps) {
        insertTerms(terms, 1_000_000_000_005L);
        insertInstance("i2", "draining", "1 s");

        assertThat(gaps()).isEqualTo(gaps);
        assertThat(status().state()).isEqualTo(State.IDLE);
        assertThat(status().runs()).hasSize(1);
        assertThat(GroupList.read(runner).groups())
                .extracting(GroupList.Entry::state)
                .containsExactly(State.IDLE);
    }

    @Test
    void statusAndHistoryListSameRuns() {
        insertTerms("success success failure skip timeout interrupted killed");

        var status = status();

        assertThat(status.runs())
                .extracting(JobRun::hostname, JobRun::millis, JobRun::outcome, JobRun::exitCode)
                .containsExactly(
                        tuple("host-7", null, "unknown", null),
                        tuple("host-6", 1500L, "interrupted", null),
                        tuple("host-5", 1500L, "timed_out", 124),
                        tuple("host-3", 1500L, "exited", 3),
                        tuple("host-2", 1500L, "exited", 0));
        assertThat(queries.history(Filter.NONE, 12).stream()
                        .flatMap(entry -> Optional.ofNullable(entry.run()).stream()))
                .containsExactlyElementsOf(status.runs());
        assertThat(status.reason()).contains("on host-7, has an unknown outcome");
        assertThat(status.action()).isEqualTo("Check the job's output on host-7.");
        assertThat(json.valueToTree(List.of(status, reader().history(Filter.NONE, 20)))
                        .toString())
                .contains("\"state\":\"idle\"", "\"idle\":true", "\"run\":{\"term\":7", "\"exitCode\":null")
                .doesNotContain("secret", "\"idle\":false");
    }

    @Test
    void runWithoutOutcomeIsRunningWhileItsTermIsLive() {
        insertTerms("killed success killed");
        PostgresServer.execute(url, "UPDATE leadership SET renewed_at = now(), expires_at = now() + ttl");

        var status = status();

        assertThat(status.state()).isEqualTo(State.HEALTHY);
        assertThat(status.action()).isNull();
        assertThat(status.outage()).isNull();
        assertThat(status.runs()).extracting(JobRun::outcome).containsExactly("running", "exited", "unknown");
        assertThat(requireNonNull(queries.history(Filter.NONE, 1).getFirst().run()))
                .satisfies(run -> assertThat(run.outcome()).isEqualTo("running"))
                .satisfies(run -> assertThat(run.millis()).isPositive());
    }

    @Test
    void gapDuringRunIsOutage() {
        insertTerms("success");
        PostgresServer.execute(url, """
                INSERT INTO leadership_gap
                SELECT group_name, term, gained_at, lost_at, term, instance, hostname, gained_at, 'redis_unreachable'
                  FROM leadership_history""");

        assertThat(gaps()).isEqualTo("outage idle");
    }

    @ParameterizedTest
    @CsvSource({
        "success, new, standing, 1 s, IDLE, idle",
        "success, new, draining, 3 h, IDLE, idle",
        "success, new, ineligible, 3 h, IDLE, idle",
        "success, new, standing, 3 h, NO_LEADER, outage",
        "success, new, cordoned, 3 h, NO_LEADER, outage",
        "killed, i1, standing, 1 s, NO_LEADER, outage"
    })
    void instanceThatCannotLeadIsOutage(
            String terms, String instance, String candidacy, String uptime, State state, String gaps) {
        insertTerms(terms);
        insertInstance(instance, candidacy, uptime);

        assertThat(status().state()).isEqualTo(state);
        assertThat(gaps()).isEqualTo(gaps);
    }

    @Test
    void statusOmitsEarlierInvocations() {
        insertTerms("success success");
        insertInstance("i1", "draining", "1 s");
        insertInstance("i2", "draining", "1 s");

        assertThat(status().instances()).extracting(InstanceStatus::instance).containsExactly("i2");
        assertThat(status().action()).isNull();
        assertThat(reader().instances(Optional.empty())).hasSize(2);
    }

    /** The first run was 23 hours ago. The columns after the terms are the interval and two ages from its record. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            success                 | NULL   | NULL    | NULL    | []
            failure success skip    | NULL   | NULL    | NULL    | []
            success failure skip    | NULL   | NULL    | NULL    | [JOB_FAILED]
            timeout                 | NULL   | NULL    | NULL    | [JOB_FAILED]
            interrupted             | NULL   | NULL    | NULL    | [JOB_FAILED]
            killed                  | NULL   | NULL    | NULL    | [JOB_FAILED]
            success                 | 21     | 99      | NULL    | []
            success                 | 20     | 99      | NULL    | [JOB_OVERDUE]
            success                 | 20     | 1       | NULL    | []
            failure                 | 48     | 99      | NULL    | [JOB_FAILED, JOB_OVERDUE]
            failure                 | 48     | 99      | 47      | [JOB_FAILED]
            daemonKilled            | 1      | 2       | NULL    | [NO_LEADER, JOB_OVERDUE]
            """)
    void reportsFailedAndOverdueJob(
            String terms, String hours, String expectedSince, String succeeded, String problems) {
        insertTerms(terms);
        PostgresServer.execute(url, """
                INSERT INTO leadership_jobs SELECT 'orders', %s * h, now() - %s * h, now() - %s * h
                  FROM (SELECT interval '1 h') unit (h)""".formatted(hours, expectedSince, succeeded));

        assertThat(status().problems()).hasToString(problems);
        assertThat(GroupList.read(runner).groups())
                .extracting(GroupList.Entry::state, GroupList.Entry::reason, GroupList.Entry::job)
                .containsExactly(tuple(status().state(), status().reason(), status().job()));
    }

    @Test
    void failureIsReportedUntilNextRunSucceeds() {
        insertTerms("failure killed");
        PostgresServer.execute(url, "UPDATE leadership SET renewed_at = now(), expires_at = now() + ttl");

        assertThat(status().state()).isEqualTo(State.DEGRADED);
        assertThat(status().reason()).startsWith("The job's last run, on host-1, exited with code 3.");
        assertThat(status().runbook()).isEqualTo("IncumbentJobFailed");
    }

    /** The job succeeded 23 hours ago, and has been running again for 22 hours. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            expect_every = '1 h'                  | '23 h' | []
            expect_every = '1 h'                  | '21 h' | [JOB_OVERDUE]
            expect_cron = 'CRON_TZ=UTC @hourly'   | NULL   | [JOB_OVERDUE]
            expect_cron = 'CRON_TZ=Mars @hourly'  | NULL   | []
            blocking_term = 2, skipped_runs = 3   | NULL   | [JOB_OVERDUE]
            blocking_term = 2, skipped_runs = 3   | '23 h' | []
            blocking_term = 2, skipped_runs = 2   | NULL   | []
            blocking_term = 1, skipped_runs = 3   | NULL   | []
            """)
    void reportsRunThatTakesTooLong(String job, String timeout, String problems) {
        insertTerms("success killed");
        PostgresServer.execute(
                url,
                "UPDATE leadership SET renewed_at = now(), expires_at = now() + ttl",
                "UPDATE leadership_history SET run_timeout = " + timeout,
                "INSERT INTO leadership_jobs (group_name) VALUES ('orders')",
                "UPDATE leadership_jobs SET skipped_at = now() - interval '1 h', " + job);

        assertThat(String.valueOf(status().action()).contains("set --timeout"))
                .isEqualTo(job.startsWith("blocking_term") && !problems.equals("[]"));
        assertThat(status().problems()).hasToString(problems);
        assertThat(GroupList.read(runner).groups().getFirst().job()).isEqualTo(status().job());
    }

    @Test
    void killedLeftoversAreShownButAreNoFailure() {
        insertTerms("success");
        PostgresServer.execute(url, "UPDATE leadership_history SET run_leftovers_killed = true");

        assertThat(status().problems()).isEmpty();
        assertThat(status().reason()).contains("remaining processes were killed");
        assertThat(requireNonNull(queries.history(Filter.NONE, 2).getLast().run())
                        .leftoversKilled())
                .isTrue();
    }

    @Test
    void runThatIsBeingRetriedHasFailed() {
        insertTerms("success killed");
        PostgresServer.execute(
                url,
                "UPDATE leadership SET renewed_at = now(), expires_at = now() + ttl",
                "UPDATE leadership_history SET run_exit_code = 3 WHERE term = 2");

        assertThat(status().problems()).containsExactly(GroupStatus.Problem.JOB_FAILED);
        assertThat(status().reason()).contains("exited with code 3 and is being retried.");
    }

    @Test
    void invocationThatGaveUpIsFailureUnlessAnotherHostRanTheJob() {
        PostgresServer.execute(url, "INSERT INTO leadership_jobs (group_name, missed_since) VALUES ('orders', now())");
        assertThat(status().action()).startsWith("Run the job again.");

        insertTerms("success");
        assertThat(status().problems()).containsExactly(GroupStatus.Problem.JOB_FAILED);
        assertThat(status().reason()).startsWith("The job could not start");

        PostgresServer.execute(url, "UPDATE leadership_jobs SET missed_since = now() - interval '24 h'");
        assertThat(status().problems()).isEmpty();
    }

    @Test
    void retiredJobKeepsItsHistoryButDoesNotAffectNextUseOfItsName() throws SQLException {
        insertTerms("failure skip");
        insertInstance("i2", "draining", "1 s");

        try (var connection = PostgresServer.connect(url)) {
            new Retirement("orders", "h", "", false, Duration.ZERO).execute(connection);
        }

        assertThat(status().problems()).containsExactly(GroupStatus.Problem.NO_LEADER);
        assertThat(gaps()).isEqualTo("idle idle");
    }

    @Test
    void idleStatusMentionsPause() {
        insertTerms("success");
        PostgresServer.execute(url, """
                WITH pause AS (INSERT INTO leadership_orders (group_name, term, action, ordered_by)
                               VALUES ('orders', 1, 'pause', 'test') RETURNING id)
                UPDATE leadership SET paused_by = (SELECT id FROM pause)""");

        assertThat(status().reason()).endsWith("paused, but that does not prevent the next run.");
    }

    private StatusReader reader() {
        return new StatusReader(queries, Optional::empty);
    }

    private GroupStatus status() {
        return StatusEvaluator.evaluate(reader().evidence("orders", Optional.empty()));
    }

    private String gaps() {
        return reader().history(Filter.NONE, 100).reversed().stream()
                .filter(item -> item.entry().kind().equals(LeadershipQueries.GAP))
                .map(item -> (item.entry().idle() ? "idle" : "") + (item.outage() == null ? "" : "outage"))
                .collect(Collectors.joining(" "));
    }

    private void insertInstance(String instance, String candidacy, String uptime) {
        PostgresServer.execute(url, """
                INSERT INTO instance_metadata
                    (can_consent, instance, group_name, hostname, version, started_at, last_heartbeat_at,
                     stale_after, ttl,
                     candidacy)
                VALUES (false, '%s', 'orders', 'h', '1', now() - interval '%s', now(), '1 h', '10 min', '%s')
                """.formatted(instance, uptime, candidacy));
    }

    private void insertTerms(String kinds) {
        insertTerms(kinds, 1);
    }

    /** Inserts one term per hour, starting a day ago, with a gap after each. The numbers are {@code step} apart. */
    private void insertTerms(String kinds, long step) {
        PostgresServer.execute(url, """
                INSERT INTO leadership_history
                    (group_name, term, bid, instance, hostname, gained_at, gained_reason, lost_at, lost_reason,
                     run_started_at, run_command_digest, run_ended_at, run_outcome, run_exit_code)
                SELECT 'orders', n * %2$d, 'i' || n || '/1', 'i' || n, 'host-' || n, at, 'elected', at + held::interval,
                       reason, CASE WHEN ran THEN at END, CASE WHEN ran THEN 'secret' END,
                       CASE WHEN outcome IS NOT NULL THEN at + interval '1.5 s' END, outcome, exit_code
                  FROM unnest(string_to_array('%1$s', ' ')) WITH ORDINALITY terms (kind, n)
                  JOIN (VALUES ('success', '2 s', 'exited', true, 'exited', 0),
                               ('failure', '2 s', 'exited', true, 'exited', 3),
                               ('timeout', '2 s', 'exited', true, 'timed_out', 124),
                               ('interrupted', '2 s', 'shutdown', true, 'interrupted', NULL),
                               ('killed', '9 s', 'expired', true, NULL, NULL),
                               ('skip', '1 s', 'shutdown', false, NULL, NULL),
                               ('unverified', '1 s', 'unverified', false, NULL, NULL),
                               ('daemonExit', '1 s', 'exited', false, NULL, NULL),
                               ('daemonKilled', '9 s', 'expired', false, NULL, NULL),
                               ('daemonStop', '30 min', 'shutdown', false, NULL, NULL))
                       kinds (kind, held, reason, ran, outcome, exit_code) USING (kind),
                       LATERAL (SELECT now() + (n - 24) * interval '1 h') start (at);
                INSERT INTO leadership_gap
                SELECT 'orders', h.term, h.lost_at, later.gained_at, later.term, h.instance, h.hostname, h.gained_at,
                       'not_running'
                  FROM leadership_history h JOIN leadership_history later ON later.term = h.term + %2$d;
                INSERT INTO leadership
                    (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at, released_at, ttl)
                SELECT 'orders', term, bid, instance, hostname, gained_at, gained_at, gained_at + interval '1 h',
                       CASE WHEN lost_reason <> 'expired' THEN lost_at END, '1 h'
                  FROM leadership_history ORDER BY term DESC LIMIT 1;
                UPDATE leadership_history SET lost_at = NULL, lost_reason = NULL
                 WHERE lost_reason = 'expired' AND term = (SELECT term FROM leadership)
                """.formatted(kinds, step));
    }
}
