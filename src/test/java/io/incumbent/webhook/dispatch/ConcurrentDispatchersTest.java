package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.ElectionTestBed;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.LostCommitResponses;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests several dispatchers on one queue, each with its own connection pool and four concurrent claims. */
@Timeout(120)
@NeedsServers
class ConcurrentDispatchersTest {

    /** No claim expires while the machine stalls, and closing a dispatcher waits until its outcomes are recorded. */
    private static final Map<String, String> SETTINGS = Map.of(
            "incumbent.dispatch.claim-lease", "10m",
            "incumbent.dispatch.poll-interval", "200ms",
            "incumbent.dispatch.drain-timeout", "10m",
            "incumbent.dispatch.max-in-flight", "400");

    private final Map<UUID, AtomicInteger> deliveryCounts = new ConcurrentHashMap<>();

    @Test
    @Extended
    void deliversTwentyThousandSignalsExactlyOnce() {
        try (var queue = new QueueDatabase();
                var dispatcherOne = new TestDispatcher(queue.worker("one", ALL), Map.of(), this::deliver);
                var dispatcherTwo = new TestDispatcher(queue.worker("two", ALL), Map.of(), this::deliver)) {
            queue.insertSignals(20_000);
            dispatcherOne.wake();
            dispatcherTwo.wake();

            awaitAllCompleted(queue, 20_000);
            assertEachDeliveredOnce(queue, 20_000);
            assertThat(queue.queryColumn("SELECT claimed_by FROM deliveries GROUP BY 1 ORDER BY 1"))
                    .as("both dispatchers claimed signals")
                    .containsExactly("one", "two");
            assertThat(queue.queryColumn("SELECT DISTINCT attempt FROM deliveries"))
                    .containsExactly("1");
        }
    }

    @Test
    @Extended
    void deliversEachSignalOnceAcrossLeaderChange() {
        var groupSetting = Map.of("incumbent.election.group", LeadershipStoreFixture.GROUP);
        try (var testBed = new ElectionTestBed(TestConfig.merged(TestConfig.QUICK, groupSetting));
                var queue = new QueueDatabase(testBed.url())) {
            var coordinators = testBed.start(2);
            testBed.awaitLeader();

            var workerOne = queue.worker("one", coordinators.get(0).leadership());
            var workerTwo = queue.worker("two", coordinators.get(1).leadership());
            // The claim lease must outlast any stall on a loaded machine. If it expired, the signal would legitimately
            // be delivered again.
            var longLease = Map.of("incumbent.dispatch.claim-lease", "30s", "incumbent.dispatch.drain-timeout", "0s");
            try (var dispatcherOne = new TestDispatcher(workerOne, longLease, this::deliver);
                    var dispatcherTwo = new TestDispatcher(workerTwo, longLease, this::deliver)) {
                queue.insertSignals(20_000);
                dispatcherOne.wake();
                dispatcherTwo.wake();
                await().until(() -> deliveryCounts.size() > 3_000);
                testBed.awaitLeader().stepDown();

                awaitAllCompleted(queue, 20_000);
                assertEachDeliveredOnce(queue, 20_000);
                assertThat(queue.queryValue("SELECT count(DISTINCT claimed_term) > 1 FROM deliveries"))
                        .as("signals were claimed in more than one term")
                        .isEqualTo("t");
            }
        }
    }

    @Test
    void takesOverExpiredClaimsOfCrashedWorker() throws SQLException {
        try (var queue = new QueueDatabase()) {
            queue.insertSignals(300);
            // A worker that crashes after a claim neither extends it nor reports an outcome.
            var _ = queue.worker("dead", ALL).claims().claim("dead", 300, SourceSelection.ALL, Duration.ofSeconds(2));

            var successor = queue.worker("heir", ALL);
            try (var _ = new TestDispatcher(successor, SETTINGS, this::deliver)) {
                awaitAllCompleted(queue, 300);
            }
            assertThat(successor
                            .meters()
                            .counter("incumbent.dispatch.taken.over")
                            .count())
                    .isEqualTo(300);
            assertThat(queue.queryColumn("SELECT DISTINCT concat_ws(' ', attempt, past->0->>'outcome', past->0->>'by')"
                            + " FROM deliveries"))
                    .containsExactly("2 lost dead");
        }
    }

    @Test
    @Extended
    void slowWorkerKeepsClaimsByExtendingThem() {
        try (var queue = new QueueDatabase()) {
            queue.insertSignals(50);
            var settings = TestConfig.merged(SETTINGS, Map.of("incumbent.dispatch.claim-lease", "5s"));
            var delayedExecutor = delayedExecutor(11, TimeUnit.SECONDS);
            try (var _ = new TestDispatcher(queue.worker("slow", ALL), settings, (signal, permission) -> {
                assertThat(permission.maySend()).isTrue();
                return deliver(signal, permission)
                        .toCompletableFuture()
                        .thenApplyAsync(outcome -> outcome, delayedExecutor);
            })) {
                await().until(() -> deliveryCounts.size() == 50);
                try (var _ = new TestDispatcher(queue.worker("quick", ALL), settings, this::deliver)) {
                    awaitAllCompleted(queue, 50);
                }
            }
            assertEachDeliveredOnce(queue, 50);
            assertThat(queue.queryColumn("SELECT DISTINCT claimed_by FROM deliveries"))
                    .containsExactly("slow");
        }
    }

    @Test
    void lostCommitResponsesCauseNoDuplicateDeliveries() {
        try (var queue = new QueueDatabase()) {
            var random = new Random(20_261_121);
            var commitResponses = new LostCommitResponses(() -> {
                synchronized (random) {
                    return random.nextInt(6) == 0;
                }
            });
            var faultyWorker = queue.worker("faulty", ALL, commitResponses::wrap);
            var soundWorker = queue.worker("sound", ALL);
            queue.insertSignals(3_000);
            while (!queue.statusCounts().equals("COMPLETED=3000")) {
                try (var _ = new TestDispatcher(faultyWorker, SETTINGS, this::deliver);
                        var _ = new TestDispatcher(soundWorker, SETTINGS, this::deliver)) {
                    awaitAllClaimed(queue);
                }
                queue.advanceTime("10 min"); // Expires the claims whose responses were lost.
            }
            assertThat(commitResponses.lostCount()).as("lost commit responses").isPositive();
            assertEachDeliveredOnce(queue, 3_000);
        }
    }

    private CompletionStage<Outcome> deliver(ClaimedSignal signal, DeliveryHandler.SendPermission permission) {
        if (!permission.maySend()) {
            return completedFuture(new Requeued());
        }
        deliveryCounts
                .computeIfAbsent(signal.handle().signal(), _ -> new AtomicInteger())
                .incrementAndGet();
        return completedFuture(new Completed("done"));
    }

    private static void awaitAllClaimed(QueueDatabase queue) {
        var countDue = "SELECT count(*) FROM deliveries WHERE status <> 'COMPLETED' AND due_at <= now()";
        await().untilAsserted(() -> assertThat(queue.queryValue(countDue)).isEqualTo("0"));
    }

    private static void awaitAllCompleted(QueueDatabase queue, int count) {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("COMPLETED=" + count));
    }

    private void assertEachDeliveredOnce(QueueDatabase queue, int count) {
        assertThat(deliveryCounts).hasSize(count);
        assertThat(deliveryCounts.entrySet().stream()
                        .filter(entry -> entry.getValue().get() != 1)
                        .map(entry -> queue.queryRow(
                                entry.getKey(), "attempt, claimed_by, claimed_term, claimed_at, finished_at, past"))
                        .limit(5))
                .as("delivered more than once")
                .isEmpty();
    }
}
