package io.incumbent.run.cron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.JvmOnly;
import io.incumbent.election.Term;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.crontab.CrontabException;
import io.incumbent.run.crontab.CrontabFile;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.supervisor.ProgramProcess;
import io.incumbent.schedule.EndedRun;
import io.incumbent.schedule.EndedRun.Result;
import io.incumbent.schedule.StartedRun;
import io.incumbent.stores.NeedsProcesses;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the result of a single run under a real supervisor. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@JvmOnly("It starts the supervisor from class files")
@Isolated("The cleanup after a supervisor would kill the child processes of concurrent tests")
class RunningJobsTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Ticker TICKER = System::nanoTime;
    private static final Term TERM = new Term(1);
    private static final StartedRun RUN = new StartedRun(1, "job", Instant.EPOCH, Instant.EPOCH);
    private static final ProgramPolicy POLICY = new ProgramPolicy(
            ProgramPolicy.RestartMode.NEVER, ProgramPolicy.ExitZero.EXPECTED, LONG, Duration.ofSeconds(8), LONG, LONG);

    private final JobLaunch launches =
            JobLaunch.of(Identities.registered("cron", "a", "a", "1"), /* inheritEnvironment= */ false);

    private static CronJob job(String command) throws CrontabException {
        return new CrontabFile(Path.of("crontab"), false)
                .parse("@daily " + command)
                .jobs()
                .getFirst();
    }

    @Test
    void runNoLongerCountsAsRunningOnceItsResultIsReported() throws Exception {
        var leadership = new TestLeadership(new LeadershipNotifier());
        leadership.becomeLeader(TERM.number());
        var result = new CompletableFuture<EndedRun>();
        var running = new RunningJobs(
                leadership,
                POLICY,
                new StartGate(TICKER),
                new SpareSupervisors(LONG),
                launches,
                result::complete,
                TICKER,
                new Loops(TICKER, new SimpleMeterRegistry()).create("jobs", Work.NO_IO));
        // The stage runs on the thread that reports the result.
        var stillRunning = result.thenApply(_ -> running.jobs());

        running.follow(running.start(job("cat%input"), RUN, TERM).orElseThrow());

        assertThat(stillRunning.get()).isEmpty();
        assertThat(new String(result.get().output(), UTF_8)).isEqualTo("input\n");
    }

    @Test
    void runIsPendingAgainIfItsSupervisorIsAlreadyGone() throws Exception {
        var job = job("true");
        var process = ProgramProcess.prepareCapturing(LONG);
        var run = new ActiveRun(job, RUN, TERM, process, POLICY, TICKER);
        var _ = process.killAndWait();

        run.start(launches.describe(job, RUN, TERM), new Trust(TERM, LONG, Kernel.now() + LONG.toNanos()));
        run.attach();

        assertThat(run.collect(() -> "outage").result()).isEqualTo(Result.PENDING);
    }

    @Test
    void runIsPendingAgainIfItsDeadlinePassesBeforeItStarts(@TempDir Path directory) throws Exception {
        var job = job("touch " + directory.resolve("started"));
        var process = ProgramProcess.prepareCapturing(LONG);
        var run = new ActiveRun(job, RUN, TERM, process, POLICY, TICKER);

        run.start(launches.describe(job, RUN, TERM), new Trust(TERM, Duration.ZERO, Kernel.now()));
        run.attach();
        process.onExit().toCompletableFuture().get();

        assertThat(run.collect(() -> "outage").result()).isEqualTo(Result.PENDING);
        assertThat(directory).isEmptyDirectory();
    }
}
