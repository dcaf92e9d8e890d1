package io.incumbent.election.wiring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Slice;
import io.incumbent.election.FencedResult;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that a standby takes over promptly and safely after the leader steps down. */
@NeedsServers
class HandoverTest {

    private static final int ROUNDS = Slice.all() ? 50 : 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Generous timeouts, so that fenced work is not aborted on a slow machine. */
    private static final Map<String, String> LONG_TIMEOUTS = TestConfig.merged(
            TestConfig.STABLE, Map.of("incumbent.election.drain-timeout", "8s", "incumbent.fence.limit", "8s"));

    private static ElectionTestBed testBed;

    @BeforeAll
    static void setUp() {
        testBed = new ElectionTestBed(TestConfig.STABLE_AND_FREQUENT);
    }

    @AfterEach
    void resetTestBed() {
        testBed.reset();
    }

    @AfterAll
    static void tearDown() {
        testBed.close();
    }

    /** This test does not check the handover latency. Use {@code make bench NAME=failover} to measure it. */
    @Test
    void releaseNotificationTriggersTakeoverBeforeNextPoll() {
        testBed.start(3, TestConfig.WITHOUT_RENEWALS);
        await("all instances are subscribed").atMost(TIMEOUT).until(() -> testBed.subscriberCount() == 3);

        for (int round = 0; round < ROUNDS; round++) {
            testBed.start(1, TestConfig.WITHOUT_RENEWALS);
            var leader = testBed.awaitLeader();
            var term = leader.term().orElseThrow();

            leader.stop();

            assertThat(leader.state().role()).isEqualTo(PublicRole.STOPPED);
            assertThat(testBed.awaitLeader().term().orElseThrow()).isGreaterThan(term);
        }
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::reason)
                .hasSize(ROUNDS + 1)
                .startsWith(Collections.nCopies(ROUNDS, "shutdown").toArray(String[]::new));
    }

    @Test
    void stepDownDrainsFencedWorkBeforeReleasing() throws Exception {
        testBed.start(2, LONG_TIMEOUTS);
        var leader = testBed.awaitLeader();
        var workStarted = new CountDownLatch(1);
        var allowFinish = new CountDownLatch(1);
        var work = CompletableFuture.supplyAsync(() -> leader.runFenced((connection, term) -> {
            workStarted.countDown();
            try {
                return allowFinish.await(TIMEOUT.toSeconds(), SECONDS);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }));
        workStarted.await();

        leader.stepDown();
        await().atMost(TIMEOUT).until(() -> leader.term().isEmpty());
        assertThat(leader.runFenced((connection, term) -> true)).isEqualTo(new FencedResult.NotLeader<>());
        assertThat(testBed.leaseHolder()).startsWith(leader.name());
        allowFinish.countDown();

        assertThat(work.get(TIMEOUT.toSeconds(), SECONDS)).isInstanceOf(FencedResult.Committed.class);
        assertThat(testBed.awaitLeader()).isNotEqualTo(leader);
    }

    @Test
    void stuckWorkBlocksTakeoverUntilFenceTimeout() throws Exception {
        testBed.start(2, Map.of("incumbent.election.drain-timeout", "500ms"));
        var leader = testBed.awaitLeader();
        var term = leader.term().orElseThrow();
        var workStarted = new CountDownLatch(1);
        var allowFinish = new CountDownLatch(1);
        var work = CompletableFuture.runAsync(() -> leader.runFenced((connection, currentTerm) -> {
            workStarted.countDown();
            try (var statement = connection.createStatement()) {
                statement.execute("SELECT 1");
                return allowFinish.await(20, SECONDS);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }));
        workStarted.await();

        leader.stepDown();
        await().atMost(TIMEOUT).until(() -> leader.term().isEmpty());
        var next = testBed.awaitLeader();

        assertThat(next.term().orElseThrow()).isGreaterThan(term);
        assertThat(next.runFenced((connection, currentTerm) -> 7))
                .isEqualTo(new FencedResult.Committed<>(7, next.term().orElseThrow()));
        allowFinish.countDown();
        await().atMost(TIMEOUT).until(work::isCompletedExceptionally);
    }
}
