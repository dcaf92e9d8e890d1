package io.incumbent.api.operator;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.api.operator.OperatorService.Command;
import io.incumbent.api.operator.OperatorService.Outcome;
import io.incumbent.election.OperatorAction;
import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.TermWork;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.ElectionTestBed;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests operator commands against real leaders, including concurrent commands, slow handovers, commands for another
 * term, and handovers without an eligible standby.
 */
@NeedsServers
@Timeout(120)
class OperatorServiceTest {

    /** No test waits for a lease to expire, so the timeouts are long enough to outlast a stalled machine. */
    private final ElectionTestBed testBed = new ElectionTestBed(TestConfig.merged(
            TestConfig.STABLE,
            Map.of("incumbent.election.renew-interval", "2s", "incumbent.election.call-timeout", "2s")));

    private final AtomicLong clockOffsetNanos = new AtomicLong();
    private final AtomicLong clockReads = new AtomicLong();

    @AfterEach
    void close() {
        testBed.close();
    }

    @Test
    void keepsLeaderWhenStepDownIsRejected() {
        var onlyInstance = startCluster(1);
        var term = onlyInstance.term().orElseThrow();

        assertThat(stepDown(onlyInstance, Optional.empty())).isInstanceOf(Outcome.Rejected.class);
        assertThat(stepDown(onlyInstance, Optional.of(999L)))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.toString()).contains("no-such-term", "999"));
        assertThat(onlyInstance.term()).contains(term);
    }

    @Test
    void concurrentStepDownsKeepLongerCooldown() {
        var leader = startCluster(3);
        var drainAllowed = new CountDownLatch(1);
        blockDrain(leader, new CountDownLatch(1), drainAllowed);
        var term = leader.leadership().term().map(Term::number);

        var results = List.of(
                supplyAsync(() -> stepDown(leader, term, Duration.ofMinutes(10)), Thread::startVirtualThread),
                supplyAsync(() -> stepDown(leader, term, Duration.ZERO), Thread::startVirtualThread));
        await("both commands are stored")
                .until(() -> LeadershipStoreFixture.rows(testBed.url(), "SELECT count(*) FROM leadership_orders")
                        .equals(List.of("2")));
        drainAllowed.countDown();

        assertThat(results).extracting(CompletableFuture::join).allMatch(Outcome.Done.class::isInstance);
        assertThat(testBed.awaitLeader()).isNotEqualTo(leader);
        await("the former leader is in its cooldown")
                .until(() -> !leader.leadership().state().allowedByOperator());
    }

    @Test
    void formerLeaderBecomesEligibleAfterCooldown() {
        var leader = startCluster(2);
        stepDown(leader, Optional.empty(), Duration.ofSeconds(3));

        for (var candidacy : List.of("ineligible", "standing")) {
            await(candidacy)
                    .until(() -> LeadershipStoreFixture.rows(testBed.url(), "SELECT instance, candidacy FROM instances")
                            .contains(leader.identity().instance() + " " + candidacy));
        }
    }

    @Test
    void reportsStepDownInProgressWhileLeaderDrains() throws Exception {
        var leader = startCluster(2);
        var drainStarted = new CountDownLatch(1);
        var drainAllowed = new CountDownLatch(1);
        blockDrain(leader, drainStarted, drainAllowed);

        var result = supplyAsync(() -> stepDown(leader, Optional.empty()));
        drainStarted.await();
        clockOffsetNanos.set(Duration.ofMinutes(1).toNanos());

        assertThat(result.join()).isInstanceOf(Outcome.InProgress.class);
        drainAllowed.countDown();
        await("the leader steps down after draining").until(() -> testBed.awaitLeader() != leader);
    }

    @Test
    void reportsOverrunToOriginalAndRepeatedRequest() {
        var leader = startCluster(2);
        var term = leader.term().map(Term::number);
        testBed.execute("""
                CREATE FUNCTION overrun() RETURNS trigger LANGUAGE plpgsql
                    AS 'BEGIN NEW.work_overran = true; RETURN NEW; END';
                CREATE TRIGGER overrun BEFORE UPDATE ON leadership_history FOR EACH ROW EXECUTE FUNCTION overrun()
                """);

        assertThat(stepDown(leader, term))
                .isInstanceOfSatisfying(
                        Outcome.Done.class, done -> assertThat(done.slowStop()).contains(SlowStop.OVERRAN))
                .isEqualTo(stepDown(leader, term));
    }

    @Test
    void reportsStepDownInProgressWhileElectionIsDelayed() throws Exception {
        var leader = startCluster(2);
        var term = leader.term().map(Term::number);
        try (var fenced = PostgresServer.connect(testBed.url())) {
            Sql.execute(
                    fenced,
                    "SELECT pg_advisory_lock_shared(hashtextextended('default', 'leadership'::regclass::oid::bigint))");
            var original = supplyAsync(() -> stepDown(leader, term), Thread::startVirtualThread);
            await("the term is released")
                    .until(() -> LeadershipStoreFixture.rows(
                                    testBed.url(), "SELECT term FROM leadership WHERE released_at IS NULL")
                            .isEmpty());
            // The request reports its latest poll, and reads the clock between two polls.
            long reads = clockReads.get();
            await("the request has seen the release").until(() -> clockReads.get() >= reads + 2);
            var repeated = supplyAsync(() -> stepDown(leader, term), Thread::startVirtualThread);

            await("both requests time out").until(() -> {
                clockOffsetNanos.addAndGet(Duration.ofSeconds(10).toNanos());
                return original.isDone() && repeated.isDone();
            });

            assertThat(List.of(original.join(), repeated.join()))
                    .containsOnly(new Outcome.InProgress(Optional.empty(), Optional.empty()));
        }
    }

    @Test
    void keepsWaitingForStoredCommandAfterLosingItsConnection() throws Exception {
        var leader = startCluster(2);
        var drainStarted = new CountDownLatch(1);
        var drainAllowed = new CountDownLatch(1);
        blockDrain(leader, drainStarted, drainAllowed);
        var result = supplyAsync(() -> stepDown(leader, Optional.empty()), Thread::startVirtualThread);
        drainStarted.await();

        await("the connection is terminated")
                .until(() -> LeadershipStoreFixture.rows(
                                testBed.url(),
                                "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity"
                                        + " WHERE datname = current_database() AND query LIKE 'SELECT refused%'")
                        .contains("t"));
        drainAllowed.countDown();

        assertThat(result.join()).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void transfersRightAfterUncordonWithoutNotifications() throws Exception {
        var former = startCluster(2);
        var id = Optional.of(former.identity().instance());
        stepDown(former, Optional.empty(), Duration.ofHours(1));
        await("the cooldown applies").until(() -> !former.state().allowedByOperator());
        var service =
                PostgresOperatorService.outsideElection(former.connections(), former.identity(), System::nanoTime);

        service.cordonOrUncordon(new Command(OperatorAction.UNCORDON, id, Optional.empty(), "somebody"));
        var outcome = service.handOver(
                new Command(OperatorAction.TRANSFER, id, Optional.empty(), "somebody"),
                Optional.empty(),
                Duration.ZERO,
                false);

        assertThat(outcome).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void pauseAndResumeTakeEffectLocallyWithoutDelay() throws Exception {
        var instance = startCluster(2);
        // A slow clock extends the service's one-second wait, which a stalled machine could otherwise exceed.
        var service = new PostgresOperatorService(
                instance.connections(),
                instance.poller(),
                instance.operators(),
                instance.identity(),
                () -> System.nanoTime() / 10);

        for (var action : List.of(OperatorAction.PAUSE, OperatorAction.RESUME, OperatorAction.PAUSE)) {
            service.pauseOrResume(new Command(action, Optional.empty(), Optional.empty(), "somebody"));
            assertThat(instance.operators().pause().isPresent()).isEqualTo(action == OperatorAction.PAUSE);
        }
    }

    private static void blockDrain(TestCoordinator leader, CountDownLatch drainStarted, CountDownLatch drainAllowed) {
        leader.handover()
                .initialize(
                        new TermWork() {
                            @Override
                            public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
                                drainStarted.countDown();
                                drainAllowed.await();
                                return Optional.empty();
                            }

                            @Override
                            public void resume() {}
                        },
                        Duration.ZERO);
    }

    /** Starts {@code count} instances and returns the leader once all the others are eligible to take over. */
    private TestCoordinator startCluster(int count) {
        testBed.start(count);
        var leader = testBed.awaitLeader();
        await("the other instances are standbys")
                .until(() -> LeadershipStoreFixture.rows(
                                testBed.url(), "SELECT count(*) FROM instances WHERE may_take_over")
                        .equals(List.of(Integer.toString(count - 1))));
        return leader;
    }

    private Outcome stepDown(TestCoordinator instance, Optional<Long> term) {
        return stepDown(instance, term, Duration.ZERO);
    }

    private Outcome stepDown(TestCoordinator instance, Optional<Long> term, Duration cooldown) {
        try {
            return operatorService(instance)
                    .handOver(
                            new Command(OperatorAction.STEP_DOWN, Optional.empty(), Optional.empty(), "somebody"),
                            term,
                            cooldown,
                            false);
        } catch (SQLException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private OperatorService operatorService(TestCoordinator instance) {
        return new PostgresOperatorService(
                instance.connections(), instance.poller(), instance.operators(), instance.identity(), () -> {
                    clockReads.incrementAndGet();
                    return System.nanoTime() + clockOffsetNanos.get();
                });
    }
}
