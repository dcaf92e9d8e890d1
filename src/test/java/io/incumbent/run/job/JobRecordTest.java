package io.incumbent.run.job;

import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.ProgramEvent.RunsChecked;
import io.incumbent.run.lifecycle.RunDecision;
import io.incumbent.run.lifecycle.RunResult;
import io.incumbent.run.options.JobOptions;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what an invocation stores in {@code leadership_jobs}, and what it may record after a long wait. */
@Timeout(60)
@NeedsServers
class JobRecordTest {

    private final String url = LeadershipStoreFixture.create().url;
    private final FencedTestLeadership instance = FencedTestLeadership.at(url, "a", Duration.ofMinutes(1));

    @AfterEach
    void closePool() {
        instance.close();
    }

    private static JobOptions options(Optional<Duration> expectEvery) {
        return new JobOptions(
                Optional.of(ofHours(1)),
                Optional.empty(),
                Optional.of(ofHours(10)),
                expectEvery.map(Recurrence.Interval::new),
                false,
                false,
                Optional.empty());
    }

    private RunLog invocation(Optional<Duration> expectEvery, Duration age) {
        var job = options(expectEvery);
        return new RunLog(instance, instance.connections(), instance.identity(), job, List.of("true"), () -> age);
    }

    /** Checks the runs as a standby, and returns the stored interval and the year in which it was first set. */
    private String register(Optional<Duration> expectEvery) {
        assertThat(invocation(expectEvery, Duration.ZERO).readRuns()).isInstanceOf(RunsChecked.class);
        var query = "SELECT concat_ws(' ', expect_every, extract(year FROM expected_since)) FROM leadership_jobs";
        return instance.rows(query).getFirst();
    }

    @Test
    void keepsTheIntervalUntilItIsChangedOrRemoved() {
        assertThat(register(Optional.empty())).isEmpty();
        assertThat(register(Optional.of(ofHours(1)))).startsWith("01:00:00 ");
        instance.execute("UPDATE leadership_jobs SET expected_since = '2000-06-01'");

        assertThat(register(Optional.empty())).isEqualTo("01:00:00 2000");
        assertThat(register(Optional.of(Duration.ofDays(365)))).isEqualTo("8760:00:00 2000");
        assertThat(register(Optional.of(Duration.ZERO))).isEmpty();
    }

    @Test
    void cronExpressionAndIntervalReplaceEachOther() throws SQLException {
        var stored = "SELECT concat(expect_every, expect_cron) FROM leadership_jobs";
        register(Optional.of(ofHours(1)));
        var cron = Recurrence.Cron.parse("@daily", "UTC");
        var job = new JobOptions(
                Optional.of(ofHours(1)),
                Optional.empty(),
                Optional.empty(),
                Optional.of(cron),
                false,
                false,
                Optional.empty());

        new JobMonitoring(instance.connections(), instance.identity(), job, () -> Duration.ZERO).register();
        register(Optional.empty());
        assertThat(instance.rows(stored)).containsExactly(cron.text());

        register(Optional.of(Duration.ZERO));
        assertThat(instance.rows(stored)).containsExactly("");
    }

    @Test
    void countsSkippedRunsOncePerWindowAndBlockingRun() {
        register(Optional.empty());

        assertSkipIsCounted(1, ofHours(9), "1 1");
        assertSkipIsCounted(1, ofHours(9).minusMinutes(1), "1 1");
        assertSkipIsCounted(1, ofHours(7), "1 2");
        assertSkipIsCounted(2, ofHours(5), "2 1");
        assertSkipIsCounted(1, ofHours(3), "2 1");
    }

    private void assertSkipIsCounted(long term, Duration age, String termAndCount) {
        invocation(Optional.empty(), age).monitoring().recordSkip(new Term(term));
        var query = "SELECT blocking_term, skipped_runs FROM leadership_jobs";
        Awaitility.await()
                .atMost(Duration.ofSeconds(50))
                .until(() -> instance.rows(query), List.of(termAndCount)::equals);
    }

    @Test
    void unchangedRowIsNeitherWrittenNorLocked() throws SQLException {
        var stored = register(Optional.of(ofHours(1)));
        try (var other = PostgresServer.connect(url);
                var statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("UPDATE leadership_jobs SET succeeded_at = now()");

            assertThat(register(Optional.of(ofHours(1)))).isEqualTo(stored);
            assertThat(register(Optional.empty())).isEqualTo(stored);
        }
    }

    @Test
    void onlyASuccessAdvancesTheTimeOfTheLastSuccess() {
        var term = instance.acquireLeadership();
        var log = invocation(Optional.empty(), Duration.ZERO);
        log.recordRun(Duration.ZERO);
        var matches = "SELECT count(*) FROM leadership_jobs JOIN leadership_history ON succeeded_at = run_ended_at";

        for (var failure : List.of(new RunResult.Exited(3, false), new RunResult.TimedOut(), new RunResult.Stopped())) {
            log.recordResult(term, failure);
            assertThat(instance.rows(matches)).containsExactly("0");
            instance.execute(
                    "UPDATE leadership_history SET run_outcome = NULL, run_ended_at = NULL, run_exit_code = NULL");
        }
        log.recordResult(term, new RunResult.Exited(0, false));

        assertThat(instance.rows(matches)).containsExactly("1");
    }

    @Test
    void recordsTheExitCodeOfAFailedAttempt() {
        instance.acquireLeadership();
        var log = invocation(Optional.empty(), Duration.ZERO);
        log.recordRun(Duration.ZERO);

        log.monitoring().recordRestart(3);

        Awaitility.await()
                .atMost(Duration.ofSeconds(50))
                .until(() -> instance.rows("SELECT run_exit_code FROM leadership_history"), List.of("3")::equals);
    }

    @Test
    void invocationThatGivesUpRecordsTheJobAndTheStartOfItsWindow() {
        invocation(Optional.of(ofHours(24)), ofHours(10)).monitoring().recordMiss();

        var query = "SELECT expect_every, date_trunc('hour', now() - missed_since) FROM leadership_jobs";
        Awaitility.await()
                .atMost(Duration.ofSeconds(50))
                .until(() -> instance.rows(query), List.of("24:00:00 11:00:00")::equals);
    }

    @Test
    void missedRunIsListedOnceAndOnlyIfNoHostStartsIt() {
        var runs = "SELECT result FROM job_runs";
        for (var age : List.of(ofHours(5), ofHours(5), Duration.ZERO)) {
            invocation(Optional.empty(), age).monitoring().recordMiss();
        }
        Awaitility.await()
                .atMost(Duration.ofSeconds(50))
                .until(() -> instance.rows(runs).size() >= 2);
        assertThat(instance.rows(runs)).containsExactly("missed", "missed");

        instance.acquireLeadership();
        invocation(Optional.empty(), Duration.ZERO).recordRun(Duration.ZERO);
        invocation(Optional.empty(), Duration.ZERO).monitoring().recordMiss();

        assertThat(instance.rows(runs)).containsExactly("missed");
    }

    @Test
    void invocationThatWasPausedPastItsStartDeadlineRecordsNoRun() {
        instance.acquireLeadership();

        assertThat(invocation(Optional.empty(), ofHours(11)).recordRun(Duration.ZERO))
                .isEqualTo(new RunsChecked(new RunDecision.TooLate()));
        assertThat(instance.rows("SELECT count(run_started_at) FROM leadership_history"))
                .containsExactly("0");
    }

    @Test
    void waitAfterPromotionExtendsTheStartDeadline() {
        instance.acquireLeadership();

        invocation(Optional.empty(), ofHours(11)).recordRun(ofHours(11));

        assertThat(instance.rows("SELECT count(run_started_at) FROM leadership_history"))
                .containsExactly("1");
    }

    @Test
    void findsTheRunOfItsWindowAfterManyLaterTerms() {
        instance.acquireLeadership();
        invocation(Optional.empty(), ofHours(9)).recordRun(Duration.ZERO);
        instance.execute("UPDATE leadership_history SET instance = 'b', gained_at = now() - interval '9 h'", """
                INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                                lost_at, lost_reason)
                SELECT group_name, term + n, 'c/' || n, 'c', 'h', gained_at + n * interval '1 min', 'elected',
                       now(), 'shutdown'
                  FROM leadership_history, generate_series(1, 300) n
                """);

        var checked = (RunsChecked) invocation(Optional.empty(), ofHours(9)).readRuns();

        assertThat(checked.decision()).isInstanceOf(RunDecision.Skip.class);
    }

    @Test
    void retentionMustCoverTheWindowAndTheStartDeadline() {
        var job = options(Optional.empty());

        assertThat(job.checkRetention(ofHours(11))).isEmpty();
        assertThat(job.checkRetention(ofHours(10)).orElseThrow()).contains("--start-deadline");
    }
}
