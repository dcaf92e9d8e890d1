package io.incumbent.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.cli.TestCli;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.ProgramFailover;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.TestLeadership;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.Unused;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.job.JobReport;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.RecordedRun;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the loop without a running program. {@code RunCommandTest} covers the interaction with real processes. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
@Isolated("The cleanup after a supervisor would kill the child processes of concurrent tests")
class ProgramLoopTest {

    private final AtomicLong now = new AtomicLong();
    private final LeadershipNotifier notifier = new LeadershipNotifier();
    private final BlockingQueue<String> exits = new LinkedBlockingQueue<>();

    private ProgramLoop createLoop(TestLeadership leadership, String... arguments) {
        var options = TestCli.programOptions(arguments);
        var policy = new ProgramPolicy(
                options.restart(),
                ExitZero.EXPECTED,
                options.stopTimeout(),
                Duration.ofSeconds(8),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5));
        Ticker ticker = now::get;
        var exit = new ProgramExit() {
            @Override
            public void programExited(Term term, int exitCode) {
                exits.add("exited with " + exitCode);
            }

            @Override
            public void reportUnknownOutcome(RecordedRun run) {
                exits.add("unknown outcome");
            }

            @Override
            public void jobEnded(JobEnding ending) {
                exits.add(JobReport.of(ending, leadership.state()).message());
            }

            @Override
            public void abandon(String reason) {
                exits.add(reason);
            }
        };
        var eligibility = new Eligibility(ticker, _ -> {}, true);
        eligibility.onPoll(
                new Poll(ActiveCommands.NONE, Peers.NONE, RecentFailures.NONE, 0, Optional.empty()),
                0,
                Duration.ofSeconds(3));
        var loop = new Loops(ticker, new SimpleMeterRegistry()).create("program", Work.CALLS_STORES);
        return new ProgramLoop(
                options,
                policy,
                leadership,
                Unused.of(ProgramFailover.class),
                notifier,
                new ProgramRecords(eligibility.work(), Optional.empty(), Duration.ZERO),
                ticker,
                loop,
                exit,
                new ProgramRunner(options, new HealthCommandRunner(ticker), _ -> {}, loop::wake));
    }

    static Stream<Error> unexpectedErrors() {
        return Stream.of(new OutOfMemoryError("once"), new NoClassDefFoundError("x"));
    }

    /**
     * If an {@link Error} terminated the loop, the instance would remain the leader but never run its program again.
     */
    @ParameterizedTest
    @MethodSource("unexpectedErrors")
    void loopContinuesAfterError(Error error) throws InterruptedException {
        var iterations = new AtomicInteger();
        var leadership = new TestLeadership(notifier) {
            @Override
            public LeadershipState state() {
                if (iterations.getAndIncrement() == 0) {
                    throw error;
                }
                return super.state();
            }
        };
        var loop = createLoop(leadership, "true");
        loop.start();
        try {
            await().dontCatchUncaughtExceptions().until(() -> iterations.get() > 1);
        } finally {
            loop.stop();
        }
    }

    /** The election sends no notifications while it waits for the database, so the loop must rely on its own timer. */
    @Test
    void onceGivesUpWithoutAnyNotificationAndNamesTheCause() throws InterruptedException {
        var loop = createLoop(new TestLeadership(notifier), "--once", "true");
        loop.start();

        now.addAndGet(Duration.ofSeconds(30).toNanos());

        assertThat(exits.take())
                .contains("group \"default\" has had no leader for 30 s (--start-deadline): ")
                .contains("a store's record lasts longer than its ttl")
                .contains("waitingFor=record", "status=69");
        loop.drain();
        loop.stop();
    }

    @Test
    void programThatCannotBeStartedCountsAsExited(@TempDir Path directory) throws InterruptedException {
        var leadership = new TestLeadership(notifier);
        leadership.becomeLeader(1);
        var loop = createLoop(leadership, directory.resolve("missing").toString());
        loop.start();

        assertThat(exits.take()).isEqualTo("exited with 126");
        loop.stop();
    }
}
