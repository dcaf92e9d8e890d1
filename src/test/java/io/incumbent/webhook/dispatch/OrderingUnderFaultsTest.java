package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.database.connection.LostCommitResponses;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests ordering with many keys, several writers, and two dispatchers, while commit responses are lost, sessions are
 * killed, a dispatcher is paused and resumed, and dead letters are retried.
 */
@Timeout(120)
@NeedsServers
@Extended
class OrderingUnderFaultsTest {

    private static final int WRITERS = 4;
    private static final int KEYS_PER_WRITER = 5;
    private static final int ROUNDS = 6;
    private static final long SEED = Long.getLong("incumbent.order.seed", 4_711);

    private static final Map<String, String> SHORT_TIMEOUTS = Map.of(
            "incumbent.dispatch.claim-lease", "3s",
            "incumbent.dispatch.poll-interval", "200ms");

    /** Terminates a session that is currently claiming, settling, or extending. */
    private static final String KILL_ONE_SESSION = """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
             WHERE datname = current_database() AND application_name = '%s' AND query LIKE '%%due_at%%' LIMIT 1
            """.formatted(QueueDatabase.POOL_APPLICATION_NAME);

    private static final Executor EXECUTOR = Executors.newVirtualThreadPerTaskExecutor();

    private final Random random = new Random(SEED);
    private final Map<String, AtomicInteger> inFlightByKey = new ConcurrentHashMap<>();
    private final Map<String, Queue<UUID>> deliveryOrderByKey = new ConcurrentHashMap<>();
    private final Map<UUID, AtomicInteger> completionCounts = new ConcurrentHashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** With the smaller limit, every body is too large for a batch, and only a few fit in memory at a time. */
    @ParameterizedTest
    @ValueSource(ints = {1_000_000, 24})
    void deliversSignalsOfEachKeySequentiallyInArrivalOrder(int memoryLimit) throws Exception {
        try (var queue = new QueueDatabase().withClaimMemoryLimit(memoryLimit)) {
            var arrivalOrderByKey = new ConcurrentHashMap<String, List<UUID>>();
            var firstCommit = new AtomicBoolean(true); // ensures that at least one commit response is lost
            var commitResponses = new LostCommitResponses(() -> firstCommit.getAndSet(false) || oneIn(12));
            try (var pausing = new TestDispatcher(
                            queue.worker("one", ALL, commitResponses::wrap), SHORT_TIMEOUTS, this::deliver);
                    var _ = new TestDispatcher(
                            queue.worker("two", ALL, commitResponses::wrap), SHORT_TIMEOUTS, this::deliver);
                    var writers = Executors.newThreadPerTaskExecutor(
                            Thread.ofPlatform().factory())) {
                for (int i = 0; i < WRITERS; i++) {
                    int writer = i;
                    writers.execute(() -> insertSignals(queue, writer, arrivalOrderByKey));
                }
                await().atMost(Duration.ofSeconds(100)).untilAsserted(() -> {
                    pausing.pause();
                    pausing.resume();
                    retryAndAssertAllCompleted(queue);
                });
            }
            assertThat(violations).as("seed " + SEED).isEmpty();
            assertThat(commitResponses.lostCount()).isPositive();
            arrivalOrderByKey.forEach(
                    (key, ids) -> assertThat(deliveryOrderByKey.getOrDefault(key, new ConcurrentLinkedQueue<>()))
                            .as("key %s, seed %d", key, SEED)
                            .containsExactlyElementsOf(ids));
        }
    }

    /**
     * Inserts one writer's signals and occasionally kills a session. Each writer has its own keys, so the arrival order
     * within a key is well defined.
     */
    private void insertSignals(QueueDatabase queue, int writer, Map<String, List<UUID>> arrivalOrderByKey) {
        for (int round = 0; round < ROUNDS; round++) {
            for (int k = 0; k < KEYS_PER_WRITER; k++) {
                var key = "w" + writer + "k" + k;
                arrivalOrderByKey.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(queue.insertSignals(key));
            }
            if (oneIn(3)) {
                queue.execute(KILL_ONE_SESSION);
            }
        }
    }

    private void retryAndAssertAllCompleted(QueueDatabase queue) {
        queue.retryDeadLetters();
        assertThat(queue.statusCounts()).isEqualTo("COMPLETED=" + WRITERS * KEYS_PER_WRITER * ROUNDS);
    }

    private CompletionStage<Outcome> deliver(ClaimedSignal signal, DeliveryHandler.SendPermission permission) {
        var key = signal.orderingKey().orElseThrow();
        if (!permission.maySend()) {
            return completedFuture(new Requeued());
        }
        var id = signal.handle().signal();
        var inFlightCount = inFlightByKey.computeIfAbsent(key, _ -> new AtomicInteger());
        if (inFlightCount.incrementAndGet() != 1) {
            violations.add("two of " + key + " in flight, one of them " + id);
        }
        var deliveryOrder = deliveryOrderByKey.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>());
        if (!deliveryOrder.contains(id)) {
            deliveryOrder.add(id);
        }
        return supplyAsync(
                () -> {
                    inFlightCount.decrementAndGet();
                    return randomOutcome(id);
                },
                EXECUTOR);
    }

    private Outcome randomOutcome(UUID id) {
        if (oneIn(8)) {
            return new Failed(Duration.ofMillis(20), "500");
        }
        if (oneIn(25)) {
            return new Dead("410", "410");
        }
        if (completionCounts.computeIfAbsent(id, _ -> new AtomicInteger()).incrementAndGet() > 1) {
            violations.add(id + " completed twice");
        }
        return new Completed("200");
    }

    private boolean oneIn(int bound) {
        synchronized (random) {
            return random.nextInt(bound) == 0;
        }
    }
}
