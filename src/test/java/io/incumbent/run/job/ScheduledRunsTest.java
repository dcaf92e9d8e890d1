package io.incumbent.run.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.ProgramEvent.RunsChecked;
import io.incumbent.run.lifecycle.RunDecision;
import io.incumbent.run.lifecycle.RunResult;
import io.incumbent.run.options.JobOptions;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code --expect-every} and {@code --force} on a real PostgreSQL server. */
@Timeout(120)
@NeedsServers
class ScheduledRunsTest {

    private static final String STARTED = "started";
    private static final JobOptions PLAIN = options(Optional.empty(), false);
    private static final JobOptions FORCED = options(Optional.empty(), true);
    private static final JobOptions DAILY = options(Optional.of(new Recurrence.Interval(Duration.ofDays(1))), false);

    private final String url = LeadershipStoreFixture.create().url;
    private final FencedTestLeadership store = FencedTestLeadership.at(url, "store");
    private final long createdAt = System.nanoTime();
    private int invocations;

    @AfterEach
    void closePool() {
        store.close();
    }

    private static JobOptions options(Optional<Recurrence> expected, boolean force) {
        return new JobOptions(
                Optional.empty(), Optional.empty(), Optional.empty(), expected, false, force, Optional.empty());
    }

    /** Runs an invocation that began the given time before the test, and returns its outcome. */
    private String invoke(String host, int secondsAgo, JobOptions job) {
        var leader = FencedTestLeadership.at(url, "instance" + ++invocations, store.connections());
        var term = leader.acquireLeadership();
        store.execute("UPDATE leadership_history SET hostname = '%s' WHERE term = %s".formatted(host, term));
        var identity = Identities.registered(
                store.identity().group(), leader.identity().instance(), host, "test");
        var log = new RunLog(
                leader,
                store.connections(),
                identity,
                job,
                List.of("backup"),
                () -> Duration.ofSeconds(secondsAgo).plusNanos(System.nanoTime() - createdAt));
        var success = new RunResult.Exited(0, false);
        JobEnding ending = switch (((RunsChecked) log.recordRun(Duration.ZERO)).decision()) {
            case RunDecision.Recorded _ -> new JobEnding.Ran(term, success);
            case RunDecision.Skip(var reason, var run) -> new JobEnding.Skipped(reason, run);
            case RunDecision.NoSchedule _ -> new JobEnding.NoSchedule();
            case RunDecision other -> throw new AssertionError(other);
        };
        log.recordResult(term, success);
        log.monitoring().recordEnding(ending);
        return switch (ending) {
            case JobEnding.Ran _ -> STARTED;
            case JobEnding.Skipped skipped -> skipped.reason().name();
            default -> JobReport.of(ending, leader.state()).message();
        };
    }

    private void awaitRow(String query, String row) {
        await().atMost(Duration.ofSeconds(50)).until(() -> store.rows(query), List.of(row)::equals);
    }

    @Test
    void jobWithoutScheduleOrWindowIsRejectedAndReportedAsFailed() {
        assertThat(invoke("a", 0, PLAIN)).contains("--expect-every", "--window", "--force");

        awaitRow("SELECT count(*) FROM leadership_jobs WHERE missed_cause LIKE '%--expect-every%'", "1");
        assertThat(store.rows("SELECT count(run_started_at) FROM leadership_history"))
                .containsExactly("0");
    }

    @Test
    void recordedDurationSkipsEachLateHostOnce() {
        assertThat(invoke("a", 600, DAILY)).isEqualTo(STARTED);
        assertThat(invoke("b", 555, PLAIN)).isEqualTo("DUPLICATE");
        awaitRow("SELECT count(*) FROM leadership_jobs WHERE hosts -> 'a' = hosts -> 'b'", "1");

        assertThat(invoke("b", 540, PLAIN)).isEqualTo(STARTED);
    }

    @Test
    void hostsAreRememberedAfterTheirRunsHaveBeenDeleted() {
        invoke("b", 90_000, DAILY);
        awaitRow("SELECT count(hosts) FROM leadership_jobs", "1");
        invoke("a", 300, DAILY);
        store.execute("DELETE FROM leadership_history WHERE hostname = 'b'");

        assertThat(invoke("b", 0, DAILY)).isEqualTo("DUPLICATE");
    }

    @Test
    void onlyTheMostRecentHostsAreKept() {
        invoke("a", 0, DAILY);
        awaitRow("SELECT count(hosts) FROM leadership_jobs", "1");
        store.execute(
                "UPDATE leadership_jobs SET hosts = (SELECT jsonb_object_agg(n, n) FROM generate_series(1, 500) n)");

        new JobMonitoring(store.connections(), store.identity(), DAILY, () -> Duration.ZERO)
                .recordEnding(new JobEnding.Ran(new Term(501), new RunResult.TimedOut()));

        awaitRow("SELECT count(*), min(value::int) FROM leadership_jobs, jsonb_each_text(hosts)", "500 2");
    }

    @Test
    void recordedExpressionFindsItsRunAfterManySkippedInvocations() {
        int hour = Instant.now()
                .minus(Duration.ofHours(7))
                .atOffset(ZoneOffset.UTC)
                .getHour();
        var cron = Recurrence.Cron.parse("0 " + hour + " * * *", "UTC");
        assertThat(invoke("a", 6 * 3_600, options(Optional.of(cron), false))).isEqualTo(STARTED);
        store.execute("UPDATE leadership_history SET gained_at = now() - interval '6 h'", """
                INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                                lost_at, lost_reason)
                SELECT group_name, term + n, 'c/' || n, 'c', 'c', gained_at + n * interval '1 min', 'elected',
                       now(), 'shutdown'
                  FROM leadership_history, generate_series(1, 150) n
                """);

        assertThat(invoke("b", 0, PLAIN)).isEqualTo("OFF_SCHEDULE");
    }

    @Test
    void forcedRunIgnoresOtherRunsAndCountsForNone() {
        assertThat(invoke("a", 0, FORCED)).isEqualTo(STARTED);
        assertThat(invoke("b", 0, DAILY)).isEqualTo(STARTED);
        assertThat(invoke("a", 0, FORCED)).isEqualTo(STARTED);
        assertThat(invoke("a", 0, DAILY)).isEqualTo("DUPLICATE");

        // Version 0.1.0 compares this time with its window.
        assertThat(store.rows("SELECT hostname FROM leadership_history WHERE upper(run_invoked) > '2000-01-01'"))
                .containsExactly("b");
    }

    @Test
    void forcedRunNeverOverlapsAnother() {
        store.acquireLeadership();
        store.execute("UPDATE leadership SET expires_at = now() + interval '1 hour'");
        var standby = FencedTestLeadership.at(url, "standby", store.connections());
        log(store, FORCED).recordRun(Duration.ZERO);

        for (var job : List.of(FORCED, DAILY)) {
            assertThat(((RunsChecked) log(standby, job).readRuns()).decision())
                    .isInstanceOfSatisfying(
                            RunDecision.Skip.class,
                            skip -> assertThat(skip.reason()).isEqualTo(RunDecision.SkipReason.STILL_RUNNING));
        }
    }

    private static RunLog log(FencedTestLeadership instance, JobOptions job) {
        return new RunLog(
                instance, instance.connections(), instance.identity(), job, List.of("backup"), () -> Duration.ZERO);
    }
}
