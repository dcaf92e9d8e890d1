package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.StopLimit;
import io.incumbent.election.TermWork;
import io.incumbent.election.handover.Handover;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests how a leader chooses its successor during a graceful shutdown, on real stores. */
@NeedsServers
class GracefulStopTest {

    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static ElectionTestBed testBed;

    @BeforeAll
    static void setUp() {
        testBed = new ElectionTestBed(TestConfig.STABLE);
    }

    @AfterEach
    void resetTestBed() {
        testBed.reset();
    }

    @AfterAll
    static void tearDown() {
        testBed.close();
    }

    @Test
    void handsOverToStandbyThatResponds() {
        testBed.start(3);
        var leader = testBed.awaitLeader();

        try (var log = new LogCapture(Handover.class)) {
            leader.stop(Duration.ZERO, Optional.of(LONG_TIMEOUT));

            assertThat(log.lines())
                    .anyMatch(line ->
                            line.endsWith("successor=" + testBed.awaitLeader().name()));
        }
    }

    /** A rollout can stop all old pods at once, so the standby may exit while the leader is draining deliveries. */
    @Test
    void skipsStandbyThatShutsDownAfterResponding() throws Exception {
        testBed.start(2);
        var leader = testBed.awaitLeader();
        var work = new SlowWork();
        leader.handover().initialize(work, Duration.ZERO);

        var stopped = stopAsync(leader, Duration.ZERO);
        work.drainStarted.await();
        standbys(leader).forEach(TestCoordinator::stop);
        work.allowFinish.countDown();
        work.resumed.await();
        assertThat(stopped).isNotDone();
        assertThat(leader.term()).isPresent();
        var next = testBed.start(1).getLast();

        stopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(testBed.awaitLeader()).isEqualTo(next);
    }

    /**
     * A rollout stops its pods at almost the same time. The leader must choose its successor after the step-down delay,
     * or it could choose an instance that is about to shut down.
     */
    @Test
    void skipsStandbyThatShutsDownDuringStepDownDelay() throws Exception {
        testBed.start(2);
        var leader = testBed.awaitLeader();

        var stopped = stopAsync(leader, Duration.ofSeconds(5));
        standbys(leader).forEach(TestCoordinator::stop);
        var next = testBed.start(1).getLast();

        stopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(testBed.awaitLeader()).isEqualTo(next);
    }

    /**
     * The leader waits until its successor is ready. Otherwise, a load balancer that routes by readiness would have no
     * backend between the release and its next probe.
     */
    @Test
    void handsOverToReadySuccessorThatIsShuttingDown() throws Exception {
        testBed.start(3);
        var leader = testBed.awaitLeader();
        leader.handover().initialize(new SlowWork().finishImmediately(), LONG_TIMEOUT);

        var stopped = stopAsync(leader, Duration.ZERO);
        await("a successor is nominated").atMost(TIMEOUT).until(() -> nominees().size() == 1);
        var next = nominees().getFirst();
        assertThat(stopped).isNotDone();
        assertThat(leader.term()).as("the old leader's term").isPresent();
        standbys(leader).stream().filter(member -> member != next).forEach(TestCoordinator::stop);
        var nextStopped = stopAsync(next, Duration.ZERO);
        next.handover().reportReady();

        stopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await("the successor is the leader")
                .atMost(TIMEOUT)
                .until(() -> next.term().isPresent());
        assertThat(nextStopped).isNotDone();
        assertThat(nominees()).as("nominees after the takeover").isEmpty();
        testBed.start(1);
        nextStopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static List<TestCoordinator> nominees() {
        return testBed.start(0).stream()
                .filter(member -> member.handover().isNominated())
                .toList();
    }

    @Test
    void stopsWaitingForStandbyWhenLeadershipIsLost() throws Exception {
        testBed.start(1);
        var leader = testBed.awaitLeader();
        var stopped = stopAsync(leader, Duration.ZERO);

        testBed.execute("UPDATE leadership SET term = term + 1, bid = 'else/1', instance = 'else'");

        stopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(leader.term()).isEmpty();
    }

    @Test
    void stepsDownImmediatelyIfNotConfiguredToAwaitStandby() {
        testBed.start(1);
        var leader = testBed.awaitLeader();

        try (var log = new LogCapture(Handover.class)) {
            leader.stop(Duration.ZERO, Optional.empty());

            assertThat(log.lines()).singleElement().asString().endsWith("successor=none");
        }
    }

    @Test
    void standbyShutsDownWithoutWaiting() {
        testBed.start(2);
        var leader = testBed.awaitLeader();

        standbys(leader).forEach(member -> member.stop(Duration.ZERO, Optional.of(LONG_TIMEOUT)));

        assertThat(leader.term()).isPresent();
    }

    private static List<TestCoordinator> standbys(TestCoordinator leader) {
        return testBed.start(0).stream().filter(member -> member != leader).toList();
    }

    private static CompletableFuture<Void> stopAsync(TestCoordinator leader, Duration stepDownDelay) {
        return CompletableFuture.runAsync(
                () -> leader.stop(stepDownDelay, Optional.of(LONG_TIMEOUT)),
                Thread::startVirtualThread); // The common pool may have only one thread.
    }

    /** Leader work that blocks in {@code drain()} until the test lets it finish. */
    private static final class SlowWork implements TermWork {

        private final CountDownLatch drainStarted = new CountDownLatch(1);
        private final CountDownLatch allowFinish = new CountDownLatch(1);
        private final CountDownLatch resumed = new CountDownLatch(1);

        SlowWork finishImmediately() {
            allowFinish.countDown();
            return this;
        }

        @Override
        public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
            drainStarted.countDown();
            allowFinish.await();
            return Optional.empty();
        }

        @Override
        public void resume() {
            resumed.countDown();
        }
    }
}
