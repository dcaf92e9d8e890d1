package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NeedsServers
class DispatcherTest {

    /** Effectively disables polling, so that signals are found only after a wakeup. */
    private static final Map<String, String> NO_POLL = Map.of("incumbent.dispatch.poll-interval", "10m");

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final List<ClaimedSignal> startedSignals = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Outcome> pendingOutcome = new CompletableFuture<>();

    @Test
    void claimsAfterWakeupAndWhenRetryIsDue() {
        var attempts = new AtomicInteger();
        try (var dispatcher = new TestDispatcher(
                queue.worker("a", ALL),
                NO_POLL,
                (_, permission) -> completedFuture(
                        permission.maySend() && attempts.incrementAndGet() == 1
                                ? new Failed(Duration.ofMillis(300), "500")
                                : new Completed("200")))) {
            queue.insertSignals(1);
            dispatcher.wake();

            await().untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("COMPLETED=1"));
            assertThat(attempts).hasValue(2);
        }
    }

    @Test
    void deliversNextSignalOfOrderingKeyWithoutPolling() {
        try (var dispatcher = new TestDispatcher(queue.worker("a", ALL), NO_POLL, this::deliverImmediately)) {
            queue.insertSignals("k", "k", "k", "k", "k");
            dispatcher.wake();

            await().untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("COMPLETED=5"));
        }
    }

    @Test
    void stopWaitsForInFlightDeliveries() {
        var dispatcher = new TestDispatcher(
                queue.worker("a", ALL),
                Map.of("incumbent.dispatch.drain-timeout", "10m"),
                this::deliverWithPendingOutcome);
        queue.insertSignals(3);
        dispatcher.wake();
        await().until(() -> startedSignals.size() == 3);
        var stopping = Thread.ofPlatform().start(dispatcher::stop);
        await("the drain has started").until(() -> stopping.getState() == Thread.State.TIMED_WAITING);
        queue.insertSignals(1);

        pendingOutcome.complete(new Completed("200"));

        await("the drain has ended").until(() -> !stopping.isAlive());
        assertThat(queue.statusCounts()).as("nothing is claimed after the stop").isEqualTo("COMPLETED=3 QUEUED=1");
    }

    @Test
    void stopRequeuesOnlyUnsentSignals() {
        var permissions = new CopyOnWriteArrayList<DeliveryHandler.SendPermission>();
        var deliveries = new AtomicInteger();
        var dispatcher = new TestDispatcher(
                queue.worker("a", ALL), Map.of("incumbent.dispatch.drain-timeout", "100ms"), (signal, permission) -> {
                    boolean denied = deliveries.incrementAndGet() <= 2 && !permission.maySend();
                    permissions.add(permission);
                    return denied ? completedFuture(new Requeued()) : deliverWithPendingOutcome(signal, () -> true);
                });
        queue.insertSignals(5);
        dispatcher.wake();
        await().until(() -> permissions.size() == 5);

        dispatcher.stop();

        // Statements can outlast the drain timeout. A late claim takes the requeued signals and releases them again.
        await().untilAsserted(() -> {
            assertThat(queue.statusCounts()).isEqualTo("PROCESSING=2 QUEUED=3");
            assertThat(queue.queryValue("SELECT max(attempt) FROM deliveries WHERE status = 'QUEUED'"))
                    .as("requeuing does not count as an attempt")
                    .isEqualTo("0");
        });
        assertThat(permissions).noneMatch(DeliveryHandler.SendPermission::maySend);
    }

    /** A handover waits for the dispatcher to stop, so a slow stop would delay the handover. */
    @Test
    void idleDispatcherStopsWithoutWaitingForTimeouts() throws InterruptedException {
        var longTimeouts = Map.of("incumbent.dispatch.poll-interval", "10m", "incumbent.dispatch.drain-timeout", "10m");
        var dispatcher = new TestDispatcher(queue.worker("a", ALL), longTimeouts, this::deliverImmediately);
        queue.insertSignals(1);
        dispatcher.wake();
        await().until(() -> queue.statusCounts().equals("COMPLETED=1"));

        assertThat(Thread.startVirtualThread(dispatcher::stop).join(Duration.ofMinutes(1)))
                .isTrue();
    }

    @Test
    void formerLeaderOnlyFinishesInFlightDeliveries() {
        var worker = queue.worker("a", LEADER);
        worker.fenced().acquireLeadership();
        var permissions = new CopyOnWriteArrayList<DeliveryHandler.SendPermission>();
        var settings = Map.of("incumbent.dispatch.poll-interval", "50ms", "incumbent.dispatch.claim-lease", "1s");
        try (var _ = new TestDispatcher(worker, settings, (signal, permission) -> {
            permissions.add(permission);
            return deliverWithPendingOutcome(signal, permission);
        })) {
            queue.insertSignals(2);
            await().until(() -> startedSignals.size() == 2);
            worker.fenced().revokeTrust();
            queue.insertSignals(1);
            assertThat(permissions).noneMatch(DeliveryHandler.SendPermission::maySend);

            pendingOutcome.complete(new Completed("200"));

            // A claim that was already running may hold the third signal until its lease expires.
            await().untilAsserted(() -> assertThat(queue.statusCounts()).startsWith("COMPLETED=2 "));
            var successor = queue.worker("b", LEADER);
            successor.fenced().acquireLeadership();
            try (var _ = new TestDispatcher(successor, Map.of(), this::deliverImmediately)) {
                await().untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("COMPLETED=3"));
            }
        }
    }

    @Test
    void receivesNotificationsFromOtherInstancesAfterReconnect() {
        var wakeups = new AtomicInteger();
        var listener = new ChannelListener(
                () -> PostgresServer.connect(queue.url), new Loops(System::nanoTime, new SimpleMeterRegistry()));
        var notifier = new QueueNotifier(
                queue.newConnectionPool(UnaryOperator.identity()),
                Thread::startVirtualThread,
                new Loops(System::nanoTime, new SimpleMeterRegistry()));
        var subscription = listener.subscribe(
                QueueSubscriber.CHANNEL, new QueueSubscriber("orders", () -> true, wakeups::incrementAndGet));
        try {
            await().untilAtomic(wakeups, equalTo(1));
            notifier.notifyInstances("others");
            notifier.notifyInstances("orders");
            await().untilAtomic(wakeups, equalTo(2));

            queue.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                    + " WHERE datname = current_database() AND query LIKE 'LISTEN%'");

            await("a wakeup for possibly missed notifications").untilAtomic(wakeups, equalTo(3));
            notifier.notifyInstances("orders");
            await().untilAtomic(wakeups, equalTo(4));
        } finally {
            subscription.close();
        }
        await("the listener's connection is closed")
                .until(() -> queue.queryColumn("SELECT pid FROM pg_stat_activity"
                                + " WHERE datname = current_database() AND query LIKE 'LISTEN%'")
                        .isEmpty());
    }

    private CompletionStage<Outcome> deliverImmediately(
            ClaimedSignal signal, DeliveryHandler.SendPermission permission) {
        return completedFuture(permission.maySend() ? new Completed("200") : new Requeued());
    }

    private CompletionStage<Outcome> deliverWithPendingOutcome(
            ClaimedSignal signal, DeliveryHandler.SendPermission permission) {
        if (!permission.maySend()) {
            return completedFuture(new Requeued());
        }
        startedSignals.add(signal);
        return pendingOutcome;
    }

    @Test
    void backlogsDoNotDelayAnotherSource() {
        queue.insertSignals(100);
        queue.execute(
                "UPDATE deliveries SET source = CASE WHEN arrival = 100 THEN 'small'"
                        + " WHEN arrival > 50 THEN 'second' ELSE source END",
                "UPDATE signals s SET source = d.source, received_at = now() - interval '1 minute'"
                        + " FROM deliveries d WHERE d.signal = s.id");
        var slowTarget = CompletableFuture.delayedExecutor(150, TimeUnit.MILLISECONDS);
        try (var _ = new TestDispatcher(
                queue.worker("a", ALL), Map.of("incumbent.dispatch.max-in-flight", "1"), (signal, _) -> {
                    startedSignals.add(signal);
                    return CompletableFuture.supplyAsync(() -> new Completed("200"), slowTarget);
                })) {
            await().until(() -> startedSignals.size() >= 4);

            assertThat(startedSignals.stream().limit(4).map(ClaimedSignal::source))
                    .contains("shop", "second", "small");
        }
    }
}
