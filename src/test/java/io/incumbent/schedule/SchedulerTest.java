package io.incumbent.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Slice;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.logging.Log;
import io.incumbent.schedule.EndedRun.Result;
import io.incumbent.stores.NeedsServers;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the scheduler of crontab jobs on real PostgreSQL. A run becomes due by moving the stored progress back. */
@Timeout(120)
@NeedsServers
class SchedulerTest {

    /** Was last due half an hour ago, so that no run becomes due by itself during a test. */
    private final Instant lastDue = Instant.now().minus(Duration.ofMinutes(30)).truncatedTo(ChronoUnit.MINUTES);

    private final String url = LeadershipStoreFixture.create().url;
    private final List<Host> hosts = new ArrayList<>();

    /** Every start of a process, on any host. */
    private final List<String> starts = new ArrayList<>();

    /** An instance whose runner, like {@code CronRunner}, starts a run only after the commit is confirmed. */
    private final class Host implements TaskRunner {
        final FencedTestLeadership leadership;
        final Scheduler scheduler;
        final RunResults results;
        final List<StartedRun> running = new ArrayList<>();
        final List<StartedRun> unstarted = new ArrayList<>();
        List<String> names;
        boolean losesNextCommitResponse;
        private long nanos;

        Host(String name, String... jobs) {
            names = List.of(jobs);
            leadership = FencedTestLeadership.at(url, name);
            var identity = leadership.identity();
            scheduler = new Scheduler(
                    this, leadership, leadership.connections(), identity, () -> nanos, Log.of(SchedulerTest.class));
            results = new RunResults(leadership.connections(), identity, () -> 0);
            hosts.add(this);
        }

        /** Lets enough time pass for every task to be checked, and for everything that the first step finds. */
        void step() {
            for (int i = 0; i < 2; i++) {
                nanos += Duration.ofHours(2).toNanos();
                scheduler.step();
            }
        }

        /** A claim also writes the instance's heartbeat, which makes the host live. */
        void standBy() {
            leadership.acquireLeadership();
            leadership.revokeTrust();
            execute("UPDATE instance_metadata SET stale_after = '1 hour'");
            step();
        }

        void lead() {
            leadership.acquireLeadership();
            step();
        }

        void report(List<StartedRun> runs, Result result) throws SQLException {
            results.record(runs.stream()
                    .map(run -> EndedRun.withoutProcess(run, result, "", 0))
                    .toList());
        }

        @Override
        public TaskKind kind() {
            return TaskKind.CRON;
        }

        @Override
        public TaskList tasks() {
            var schedule =
                    CronSchedule.ofStored(lastDue.atOffset(ZoneOffset.UTC).getMinute() + " * * * * UTC");
            var catchUp = new Task.CatchUp.Latest(Duration.ofMinutes(45));
            var tasks = names.stream()
                    .map(name -> new Task(name, schedule.orElseThrow(), catchUp, true, 1, "v1", Optional.empty()))
                    .toList();
            return new TaskList(tasks, names.toString(), Optional.empty(), Optional.empty(), false);
        }

        @Override
        public Optional<String> findObstacle(Connection connection, Task task) {
            return Optional.empty();
        }

        @Override
        public void onRecorded(Connection connection, Term term, List<StartedRun> runs) {
            unstarted.addAll(runs);
            if (losesNextCommitResponse && !runs.isEmpty()) {
                losesNextCommitResponse = false;
                leadership.loseNextCommitResponse();
            }
        }

        @Override
        public void onCommitted(Term term, List<StartedRun> runs, List<String> skipped) {
            unstarted.removeAll(runs);
            running.addAll(runs);
            runs.forEach(run -> starts.add(run.job() + "@" + run.dueAt()));
        }
    }

    @AfterEach
    void close() {
        hosts.forEach(host -> host.leadership.close());
    }

    private List<String> rows(String query) {
        return hosts.getFirst().leadership.rows(query);
    }

    private void execute(String statement) {
        hosts.getFirst().leadership.execute(statement);
    }

    private void makeDue(String job, int runs) {
        execute("UPDATE schedules SET fired_until = '%s' WHERE name = '%s'"
                .formatted(lastDue.minus(Duration.ofHours(runs)), job));
    }

    private List<String> results() {
        return rows("SELECT job, result FROM job_runs ORDER BY job, due_at");
    }

    @Test
    void standbyRegistersItsJobsWithoutEarlierRuns() {
        new Host("a", "backup").step();

        assertThat(rows("SELECT name, kind, (fired_until > now() - interval '1 minute')::text FROM schedules"))
                .containsExactly("backup cron true");
    }

    @Test
    void jobThatWasLoadedDuringAnOutageStartsLateUnlessOtherJobsHaveRun() {
        var host = new Host("a");
        host.lead();

        for (var jobs : List.of(List.of("first"), List.of("first", "renamed"))) {
            execute("ALTER TABLE schedule_hosts RENAME TO unavailable");
            host.names = jobs;
            host.scheduler.step();
            execute("ALTER TABLE unavailable RENAME TO schedule_hosts");
            host.nanos += Duration.ofMinutes(40).toNanos();
            host.scheduler.step();
        }

        assertThat(starts).containsExactly("first@" + lastDue);
    }

    @Test
    void missedRunAlertsEvenIfTheNextOneSucceeds() throws SQLException {
        var host = new Host("a", "backup");
        host.lead();
        makeDue("backup", 3);

        host.step();
        host.report(host.running, Result.SUCCEEDED);

        assertThat(results()).containsExactly("backup missed", "backup missed", "backup succeeded");
        assertThat(starts).containsExactly("backup@" + lastDue);
        assertThat(rows("SELECT (alert_until > now() AND succeeded_at IS NOT NULL)::text FROM schedules"))
                .containsExactly("true");
    }

    @Test
    void runDoesNotStartAgainAfterTheClockWasSetBack() {
        var host = new Host("a", "backup");
        host.lead();

        for (int i = 0; i < 2; i++) {
            makeDue("backup", 1);
            host.step();
        }

        assertThat(starts).hasSize(1);
    }

    @Test
    void successorInterruptsARunWhoseRealResultStillCounts() throws SQLException {
        var first = new Host("a", "backup");
        first.lead();
        makeDue("backup", 1);
        first.step();

        new Host("b", "backup").lead();
        assertThat(rows("SELECT result, detail FROM job_runs").getFirst())
                .matches("interrupted .* lost its leadership \\(expired\\) before it recorded a result.*");
        first.report(first.running, Result.SUCCEEDED);

        assertThat(results()).containsExactly("backup succeeded");
        assertThat(starts).hasSize(1);
    }

    @Test
    void runWhoseCommitResponseWasLostStartsOnceEvenIfItIsGivenBackAgain() throws SQLException {
        var host = new Host("a", "backup");
        host.lead();
        makeDue("backup", 1);
        host.losesNextCommitResponse = true;
        host.step();
        assertThat(starts).isEmpty();

        for (int i = 0; i < 2; i++) {
            host.report(host.unstarted, Result.PENDING);
            host.step();
        }

        assertThat(starts).hasSize(1);
        assertThat(results()).containsExactly("backup running");
    }

    @Test
    void jobOfAStandbyIsMissedAndNotStartedAfterAFailover() {
        var leader = new Host("a", "backup");
        var standby = new Host("b", "backup", "renamed");
        standby.standBy();
        leader.lead();
        makeDue("renamed", 1);

        leader.step();
        standby.lead();

        assertThat(results()).containsExactly("renamed missed");
        assertThat(starts).isEmpty();
    }

    @Test
    void jobIsRetiredOnceNoLiveHostHasItAndReturnsWithoutEarlierRuns() {
        var leader = new Host("a", "backup");
        var standby = new Host("b", "backup", "report");
        standby.standBy();
        leader.lead();
        var active = "SELECT name FROM schedules WHERE retired_at IS NULL ORDER BY name";
        assertThat(rows(active)).containsExactly("backup", "report");

        execute("UPDATE instance_metadata SET candidacy = 'draining' WHERE instance = '%s'"
                .formatted(standby.leadership.identity().instance()));
        leader.step();
        assertThat(rows(active)).containsExactly("backup");

        makeDue("report", 2);
        leader.names = standby.names;
        leader.step();
        assertThat(rows(active)).containsExactly("backup", "report");
        assertThat(results()).isEmpty();
    }

    @Test
    void recordsALongBacklogOfManyJobs() {
        var jobs = Stream.iterate(0, i -> i + 1).limit(5).map(i -> "job" + i).toArray(String[]::new);
        var host = new Host("a", jobs);
        host.lead();
        Stream.of(jobs).forEach(job -> makeDue(job, 5000));

        host.step();
        host.step();

        assertThat(rows("SELECT DISTINCT count(*) FROM job_runs GROUP BY job")).containsExactly("1000");
        assertThat(starts).hasSameSizeAs(jobs);
    }

    @Test
    void retentionKeepsRecentRunsAndTheOutputOfFailures() throws Exception {
        var host = new Host("a", "backup");
        host.lead();
        execute("""
                INSERT INTO job_runs (group_name, job, due_at, result, started_at)
                SELECT group_name, job, date_trunc('second', now()) - n * step, 'succeeded', '2020-01-01Z'
                  FROM leadership, generate_series(0, 1499) n,
                       (VALUES ('often', interval '1 minute'), ('hourly', '1 hour'), ('daily', '1 day')) v (job, step)
                """);
        var ids = rows("SELECT id FROM job_runs WHERE job = 'often' ORDER BY id LIMIT 150");
        for (var id : ids) {
            var run = new StartedRun(Long.parseLong(id), "often", lastDue, Instant.parse("2020-01-01T00:00:00Z"));
            var result = id.equals(ids.getFirst()) ? Result.FAILED : Result.SUCCEEDED;
            host.results.storeOutputs(List.of(
                    new EndedRun(run, result, "", OptionalInt.empty(), id.getBytes(UTF_8), OptionalLong.empty(), 0)));
        }

        new RunRetention(host.leadership, host.leadership.identity(), Duration.ofDays(365)).run(_ -> false);

        assertThat(rows("SELECT job, count(*) FROM job_runs GROUP BY job ORDER BY job"))
                .containsExactly("daily 365", "hourly 1000", "often 1500");
        assertThat(rows("SELECT convert_from(output, 'UTF8') FROM job_outputs ORDER BY run"))
                .hasSize(RunResults.KEPT_OUTPUTS + 1)
                .startsWith(ids.getFirst())
                .endsWith(ids.getLast());
    }

    /**
     * Former leaders keep running their schedulers, commit responses are lost, the clock is set back, and results
     * arrive late or twice. In the end, every run has started exactly once.
     */
    @Test
    void everyRunStartsExactlyOnceUnderRandomFaults() throws SQLException {
        var random = new Random(Slice.of(1000));
        var jobs = Stream.iterate(0, i -> i + 1).limit(25).map(i -> "job" + i).toArray(String[]::new);
        Stream.of("a", "b", "c").forEach(name -> new Host(name, jobs).step());
        var leader = hosts.getFirst();
        leader.lead();

        for (int round = 0; round < jobs.length * 4; round++) {
            makeDue(jobs[round % 4 == 0 ? round / 4 : random.nextInt(round / 4 + 1)], 1);
            var host = hosts.get(random.nextInt(hosts.size()));
            switch (random.nextInt(5)) {
                case 0 -> {
                    leader = host;
                    leader.leadership.acquireLeadership();
                }
                case 1 -> leader.losesNextCommitResponse = true;
                case 2 -> host.report(host.unstarted, Result.PENDING);
                case 3 -> host.report(host.running, Result.SUCCEEDED);
                default -> leader.step();
            }
            host.step();
        }
        leader.losesNextCommitResponse = false;
        for (var host : hosts) {
            host.report(host.unstarted, Result.PENDING);
        }
        leader.step();
        for (var host : hosts) {
            host.report(host.running, Result.SUCCEEDED);
        }

        assertThat(starts).hasSameSizeAs(jobs).doesNotHaveDuplicates();
        assertThat(results()).hasSameSizeAs(jobs).allMatch(row -> row.endsWith(" succeeded"));
    }
}
