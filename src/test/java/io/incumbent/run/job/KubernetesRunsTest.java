package io.incumbent.run.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.cli.TestCli;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.ProgramEvent;
import io.incumbent.run.lifecycle.ProgramEvent.RunsChecked;
import io.incumbent.run.lifecycle.RunDecision;
import io.incumbent.run.lifecycle.RunResult;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code --kubernetes-job} on a real PostgreSQL server, and the exit codes of pods that start no run. */
@Timeout(120)
@NeedsServers
class KubernetesRunsTest {

    private static final RunResult SUCCESS = new RunResult.Exited(0, false);

    private final String url = LeadershipStoreFixture.create().url;
    private final long minute = Instant.now().getEpochSecond() / 60;

    @AutoClose
    private final FencedTestLeadership store = FencedTestLeadership.at(url, "store");

    private int pods;

    private record Pod(FencedTestLeadership instance, RunLog log) {

        RunDecision lead() {
            instance.acquireLeadership();
            return decision(log.recordRun(Duration.ZERO));
        }

        Term start() {
            var decision = lead();
            assertThat(decision).isInstanceOf(RunDecision.Recorded.class);
            return ((RunDecision.Recorded) decision).term();
        }

        void run(RunResult result) {
            log.recordResult(start(), result);
        }

        JobReport skip() {
            JobEnding ending = switch (lead()) {
                case RunDecision.Shared(var run) -> new JobEnding.Shared(run);
                case RunDecision.Skip(var reason, var run) -> new JobEnding.Skipped(reason, run);
                case RunDecision.OutOfRange(var scheduledAt) -> new JobEnding.OutOfRange(scheduledAt);
                case RunDecision other -> throw new AssertionError(other);
            };
            return JobReport.of(ending, instance.state());
        }
    }

    private static RunDecision decision(ProgramEvent response) {
        assertThat(response).isInstanceOf(RunsChecked.class);
        return ((RunsChecked) response).decision();
    }

    private Pod pod(String... arguments) {
        var options = TestCli.programOptions(arguments);
        var instance = FencedTestLeadership.at(url, "pod" + ++pods, store.connections());
        var job = options.job().orElseThrow();
        return new Pod(
                instance,
                new RunLog(
                        instance,
                        store.connections(),
                        instance.identity(),
                        job,
                        options.command(),
                        () -> Duration.ZERO));
    }

    /** Returns a pod of a new Job, as each cluster has its own. */
    private Pod scheduled(int minutesAgo, String command) {
        return pod("--once", "--kubernetes-job=report-%d/0f%d".formatted(minute - minutesAgo, pods), command);
    }

    private Pod scheduled(int minutesAgo) {
        return scheduled(minutesAgo, "backup");
    }

    private Pod manual(String uid) {
        return pod("--once", "--kubernetes-job=manual/" + uid, "backup");
    }

    private void addTermsOfSkippedPods() {
        store.execute("""
                INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                                lost_at, lost_reason)
                SELECT group_name, term + n, 'c/' || n, 'c', 'c', gained_at + n * interval '1 microsecond', 'elected',
                       now(), 'shutdown'
                  FROM leadership_history, generate_series(1, 150) n
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "success, 0, succeeded",
        "failure, 75, failed",
        "timeout, 75, failed",
        "eviction, 75, was interrupted",
        "lost node, 75, is unknown"
    })
    void latePodReportsTheResultOfItsOwnScheduledTime(String outcome, int exitCode, String message) {
        var first = scheduled(90);
        switch (outcome) {
            case "success" -> first.run(SUCCESS);
            case "failure" -> first.run(new RunResult.Exited(3, false));
            case "timeout" -> first.run(new RunResult.TimedOut());
            case "eviction" -> first.run(new RunResult.Stopped());
            default -> first.start();
        }
        scheduled(89).run(SUCCESS);

        var report = scheduled(90).skip();

        assertThat(report.exitCode()).isEqualTo(exitCode);
        assertThat(report.message()).contains(message);
    }

    @Test
    void runOfADifferentCommandConfirmsNothing() {
        scheduled(5, "export").run(SUCCESS);

        assertThat(scheduled(5).skip().exitCode()).isEqualTo(JobReport.EX_TEMPFAIL);
    }

    @Test
    void runInProgressIsSharedByItsPodsAndBlocksOthers() {
        scheduled(5).start();
        store.execute("UPDATE leadership SET expires_at = now() + interval '1 hour'");

        assertThat(decision(scheduled(5).log().readRuns())).isInstanceOf(RunDecision.Shared.class);
        assertThat(decision(scheduled(4).log().readRuns())).isInstanceOf(RunDecision.Blocked.class);
        assertThat(decision(manual("0a").log().readRuns())).isInstanceOf(RunDecision.Blocked.class);
    }

    @Test
    void runOfAControllerWhoseClockIsAheadIsFoundAfterManySkippedPods() {
        scheduled(-8).run(SUCCESS);
        addTermsOfSkippedPods();

        assertThat(scheduled(-8).skip().exitCode()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {24 * 60 + 1, -30})
    void runDoesNotStartFarFromItsScheduledTime(int minutesAgo) {
        var report = scheduled(minutesAgo).skip();

        assertThat(report.exitCode()).isEqualTo(JobReport.EX_UNAVAILABLE);
        assertThat(report.message()).contains("kubectl create job");
    }

    @Test
    void manualJobRunsOncePerUidAndReplacesNoScheduledRun() {
        manual("0a").run(new RunResult.Exited(1, false));
        addTermsOfSkippedPods();
        store.execute("UPDATE leadership_history SET gained_at = gained_at - interval '23 h'");

        assertThat(manual("0a").skip().exitCode()).isEqualTo(JobReport.EX_TEMPFAIL);
        manual("0b").run(SUCCESS);
        scheduled(0).run(SUCCESS);
        manual("0c").run(SUCCESS);
    }

    @Test
    void expectedScheduleDoesNotDecideWhichPodStarts() {
        for (long scheduled : List.of(minute - 1, minute)) {
            pod("--once", "--expect-every=@yearly", "--kubernetes-job=report-" + scheduled + "/0f", "backup")
                    .run(SUCCESS);
        }
    }

    @Test
    void missesAndSkipsCountFromTheScheduledTime() {
        var monitoring = scheduled(90).log().monitoring();

        monitoring.recordMiss();
        await().atMost(Duration.ofSeconds(50))
                .until(() -> minutesAgo("missed_since + interval '30 s'"), List.of("90")::equals);
        monitoring.recordSkip(new Term(1));
        await().atMost(Duration.ofSeconds(50)).until(() -> minutesAgo("skipped_at"), List.of("90")::equals);
    }

    private List<String> minutesAgo(String time) {
        return store.rows(
                "SELECT %d - extract(epoch FROM %s)::bigint / 60 FROM leadership_jobs".formatted(minute, time));
    }
}
