package io.incumbent.run.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.ProgramEvent;
import io.incumbent.run.lifecycle.ProgramEvent.RunsChecked;
import io.incumbent.run.lifecycle.RecordedRun;
import io.incumbent.run.lifecycle.RunDecision;
import io.incumbent.run.lifecycle.RunDecision.SkipReason;
import io.incumbent.run.lifecycle.RunResult;
import io.incumbent.run.options.JobOptions;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the statements that record runs on a real PostgreSQL server, and the lines that a skip prints. */
@Timeout(60)
@NeedsServers
class RunLogTest {

    private static final Duration FENCE_LIMIT = Duration.ofMinutes(1);

    /** So long that a stalled machine cannot move an invocation out of it. */
    private static final Duration WINDOW = Duration.ofHours(1);

    private final String url = LeadershipStoreFixture.create().url;
    private final FencedTestLeadership first = FencedTestLeadership.at(url, "a", FENCE_LIMIT);
    private final FencedTestLeadership second = FencedTestLeadership.at(url, "b", FENCE_LIMIT);

    @AfterEach
    void closePools() {
        first.close();
        second.close();
    }

    private static RunLog invocation(FencedTestLeadership instance, int hoursAgo, String... command) {
        long createdAt = System.nanoTime();
        var job = new JobOptions(
                Optional.of(WINDOW),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                Optional.empty());
        Supplier<Duration> age = () -> Duration.ofHours(hoursAgo).plusNanos(System.nanoTime() - createdAt);
        return new RunLog(instance, instance.connections(), instance.identity(), job, List.of(command), age);
    }

    private static RunDecision decision(ProgramEvent response) {
        assertThat(response).isInstanceOf(RunsChecked.class);
        return ((RunsChecked) response).decision();
    }

    private JobReport skipReport(ProgramEvent response) {
        var skip = (RunDecision.Skip) decision(response);
        return JobReport.of(new JobEnding.Skipped(skip.reason(), skip.run()), second.state());
    }

    private void runOnFirst(int hoursAgo, RunResult result) {
        var term = first.acquireLeadership();
        var log = invocation(first, hoursAgo, "backup", "--password=secret");
        assertThat(decision(log.recordRun(Duration.ZERO))).isEqualTo(new RunDecision.Recorded(term, Optional.empty()));
        log.recordResult(term, result);
    }

    @Test
    void skipsQuietlyOnlyForTheSameCommandInTheSameWindow() {
        runOnFirst(0, new RunResult.Exited(0, false));
        second.acquireLeadership();

        var duplicate =
                skipReport(invocation(second, 0, "backup", "--password=secret").recordRun(Duration.ZERO));
        var other = skipReport(invocation(second, 0, "report").recordRun(Duration.ZERO));

        assertThat(duplicate.routine()).isTrue();
        assertThat(other.routine()).isFalse();
        assertThat(other.message()).contains("a different command", "--group");
        assertThat(List.of(duplicate.exitCode(), other.exitCode())).containsOnly(75);
        assertThat(first.rows(
                        "SELECT run_outcome || run_exit_code FROM leadership_history WHERE run_ended_at IS NOT NULL"))
                .containsExactly("exited0");
        assertThat(first.rows("SELECT h::text FROM leadership_history h")).noneMatch(row -> row.contains("secret"));
    }

    @ParameterizedTest
    @CsvSource({"3, false, and failed", "0, true, this host"})
    void surprisingSkipNamesItsReasonAndForce(int exitCode, boolean sameHost, String reason) {
        runOnFirst(0, new RunResult.Exited(exitCode, false));
        if (sameHost) {
            first.execute("UPDATE leadership_history SET hostname = '%s'"
                    .formatted(second.identity().hostname()));
        }
        second.acquireLeadership();

        var report =
                skipReport(invocation(second, 0, "backup", "--password=secret").recordRun(Duration.ZERO));

        assertThat(report.routine()).isFalse();
        assertThat(report.message()).contains(reason, "--force");
    }

    /** Both invocations are elected now, so only the age of each process tells them apart. */
    @ParameterizedTest
    @CsvSource({"5, 5, Skip", "5, 0, Recorded", "0, 5, Recorded"})
    void windowCountsFromTheInvocation(int firstAge, int secondAge, String expected) {
        runOnFirst(firstAge, new RunResult.Exited(0, false));
        second.acquireLeadership();

        assertThat(decision(invocation(second, secondAge, "backup").recordRun(Duration.ZERO))
                        .getClass()
                        .getSimpleName())
                .isEqualTo(expected);
    }

    @Test
    void standbySeesWhetherTheLeaderHasRecordedARun() {
        first.acquireLeadership();
        first.execute("UPDATE leadership SET expires_at = now() + interval '1 hour'");
        var standby = invocation(second, 0, "backup");
        assertThat(decision(standby.readRuns())).isEqualTo(new RunDecision.Vacant(Optional.empty()));

        invocation(first, 5, "backup").recordRun(Duration.ZERO);

        var report = skipReport(standby.readRuns());
        assertThat(report.routine()).isFalse();
        assertThat(report.message()).contains("is still running", "--timeout");
    }

    @Test
    void reportsARunWhoseTermEndedWithoutAResult() {
        var term = first.acquireLeadership();
        invocation(first, 5, "backup").recordRun(Duration.ZERO);
        second.acquireLeadership();

        assertThat(skipReport(invocation(second, 5, "backup").recordRun(Duration.ZERO))
                        .message())
                .contains("is unknown");
        assertThat(((RunDecision.Recorded)
                                decision(invocation(second, 0, "backup").recordRun(Duration.ZERO)))
                        .previousWithUnknownOutcome())
                .map(RecordedRun::term)
                .contains(term);
    }

    @Test
    void interruptedRunIsNotRepeatedInItsWindow() {
        runOnFirst(0, new RunResult.LostLeadership());
        second.acquireLeadership();

        assertThat(skipReport(invocation(second, 0, "backup", "--password=secret")
                                .recordRun(Duration.ZERO))
                        .message())
                .contains("was interrupted");
    }

    @Test
    void findsItsOwnRunAfterTheResponseToTheCommitWasLost() {
        var term = first.acquireLeadership();
        var log = invocation(first, 0, "backup");
        first.loseNextCommitResponse();

        assertThat(log.recordRun(Duration.ZERO)).isInstanceOf(ProgramEvent.CheckFailed.class);
        assertThat(decision(log.recordRun(Duration.ZERO))).isEqualTo(new RunDecision.Recorded(term, Optional.empty()));
    }

    @Test
    void runSurvivesCrashOfServerThatCommitsAsynchronously() {
        try (var server = PostgresServer.start(Map.of("synchronous_commit", "off", "wal_writer_delay", "10s"))) {
            var database = LeadershipStoreFixture.on(server).url;
            try (var starter = FencedTestLeadership.at(database, "a", FENCE_LIMIT)) {
                starter.acquireLeadership();
                assertThat(decision(invocation(starter, 0, "backup").recordRun(Duration.ZERO)))
                        .isInstanceOf(RunDecision.Recorded.class);
                server.crash();
            }
            server.startAgain();

            try (var other = FencedTestLeadership.at(database, "b", FENCE_LIMIT)) {
                other.acquireLeadership();
                assertThat(decision(invocation(other, 0, "backup").recordRun(Duration.ZERO)))
                        .isInstanceOf(RunDecision.Skip.class);
            }
        }
    }

    /** Otherwise, the next invocation would wait for leadership, and its veto would abort a healthy job. */
    @Test
    void jobThatRidesThroughIsStillRunning() {
        first.acquireLeadership();
        invocation(first, 5, "backup").recordRun(Duration.ZERO);
        first.execute("UPDATE leadership SET expires_at = now() - interval '1 minute'");
        var next = invocation(second, 0, "backup");
        assertThat(decision(next.readRuns())).isInstanceOf(RunDecision.Vacant.class);

        second.observeRideThrough(first);
        assertThat(((RunDecision.Skip) decision(next.readRuns())).reason()).isEqualTo(SkipReason.STILL_RUNNING);
    }

    @Test
    void formerLeaderRecordsNothing() {
        first.acquireLeadership();
        second.acquireLeadership();

        assertThat(invocation(first, 0, "backup").recordRun(Duration.ZERO))
                .isInstanceOf(ProgramEvent.CheckFailed.class);
        assertThat(first.rows("SELECT term FROM leadership_history WHERE run_started_at IS NOT NULL"))
                .isEmpty();
    }

    @Test
    void failedQueryDoesNotCountAsNoRun() {
        first.acquireLeadership();
        first.execute("ALTER TABLE leadership_history RENAME run_invoked TO missing");

        assertThat(invocation(first, 0, "backup").recordRun(Duration.ZERO))
                .isInstanceOfSatisfying(
                        ProgramEvent.CheckFailed.class,
                        failed -> assertThat(failed.cause()).contains("run_invoked"));
    }

    @Test
    void exitedTermOfAnEarlierReleaseCountsAsARun() {
        first.acquireLeadership();
        second.acquireLeadership();
        first.execute("UPDATE leadership_history SET lost_reason = 'exited' WHERE lost_at IS NOT NULL");
        first.execute("UPDATE instance_metadata SET priority = NULL");

        assertThat(((RunDecision.Skip) decision(invocation(second, 0, "backup").recordRun(Duration.ZERO))).reason())
                .isEqualTo(SkipReason.DUPLICATE);
    }

    @Test
    void exitedTermOfADaemonIsNoRun() {
        first.acquireLeadership();
        second.acquireLeadership();
        first.execute("UPDATE leadership_history SET lost_reason = 'exited' WHERE lost_at IS NOT NULL");

        assertThat(decision(invocation(second, 0, "backup").recordRun(Duration.ZERO)))
                .isInstanceOf(RunDecision.Recorded.class);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "3, false", "69, false", "75, false", "137, false", "143, false"})
    void failedJobIsReportedAtEveryLogLevel(int exitCode, boolean routine) {
        var ending = new JobEnding.Ran(first.acquireLeadership(), new RunResult.Exited(exitCode, false));
        var report = JobReport.of(ending, first.state());

        assertThat(report.routine()).isEqualTo(routine);
        assertThat(report.message())
                .contains(first.state().group(), "code " + exitCode)
                .hasLineCount(1);
    }
}
