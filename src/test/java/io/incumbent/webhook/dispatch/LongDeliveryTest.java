package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.TargetQueue.TIMEOUT;
import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a delivery that outlasts a handover, a term, or a database outage is not started a second time. */
@Timeout(120)
@NeedsServers
class LongDeliveryTest {

    private final OpenDeliveries target = new OpenDeliveries();
    private final AtomicInteger failedClaims = new AtomicInteger();
    private volatile Set<String> failingMethods = Set.of();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private Worker leader;

    @BeforeEach
    void electLeader() {
        var worker = queue.worker("a", LEADER);
        leader = worker.withClaimStore(withInjectedFailures(worker.claims()));
        leader.fenced().acquireLeadership();
    }

    @Test
    void formerLeaderExtendsClaimAndRecordsCompletion() {
        try (var dispatcher = startDispatcher("1s")) {
            var signal = startDelivery();

            dispatcher.pause();
            leader.fenced().revokeTrust();
            queue.worker("b", LEADER).fenced().acquireLeadership();

            // Only an extension that starts after the handover can move the expiration this far.
            var threshold = queue.queryValue("SELECT clock_timestamp() + interval '1.5 s'");
            awaitRow(signal, "due_at > '" + threshold + "'", "t");
            target.respond(signal, new Completed("200"));
            awaitRow(signal, "status", "COMPLETED");
            assertThat(target.started()).containsExactly(signal);
        }
    }

    @Test
    void resumesWithoutRepeatingOpenDelivery() {
        try (var dispatcher = startDispatcher("10m")) {
            var signal = startDelivery();
            dispatcher.pause();
            var next = queue.insertSignals(1).getFirst();

            dispatcher.resume();

            target.awaitStarted(next);
            target.respond(signal, new Completed("200"));
            awaitRow(signal, "status, attempt", "COMPLETED 1");
            assertThat(target.started()).containsExactly(signal, next);
        }
    }

    @Test
    void reelectedLeaderRecordsFailureOfOpenDelivery() {
        try (var _ = startDispatcher("10m")) {
            var signal = startDelivery();
            leader.fenced().revokeTrust();
            leader.fenced().acquireLeadership();

            target.respond(signal, new Dead("410", "410"));

            awaitRow(signal, "status, attempt", "DEAD 1");
        }
    }

    /** After an outage, a claim can reach the database before the extension or the outcome does. */
    @Test
    void doesNotReclaimOwnSignalAfterDatabaseOutage() {
        try (var _ = startDispatcher("1s")) {
            var signal = startDelivery();
            failingMethods = Set.of("claim", "extend", "settle");
            awaitFailedClaims();
            target.respond(signal, new Completed("200"));
            awaitRow(signal, "due_at < clock_timestamp()", "t");
            awaitFailedClaims();

            failingMethods = Set.of("extend", "settle");
            var next = queue.insertSignals(1).getFirst();
            awaitRow(next, "attempt > 0", "t");

            failingMethods = Set.of();
            awaitRow(signal, "status", "COMPLETED");
            target.awaitStarted(next);
            assertThat(target.started()).containsOnlyOnce(signal);
        }
    }

    @Test
    void openDeliveryContinuesUnderNewClaimIfOwnClaimIsTakenOver() {
        try (var _ = startDispatcher("10m")) {
            var signal = startDelivery();

            queue.advanceTime("1 h");
            awaitRow(signal, "attempt", "2");
            // Claims run one at a time, so the dispatcher has handled the takeover once the next delivery starts.
            var next = startDelivery();
            target.respond(signal, new Completed("200"));

            awaitRow(signal, "status, attempt", "COMPLETED 2");
            assertThat(target.started()).containsExactly(signal, next);
        }
    }

    private TestDispatcher startDispatcher(String lease) {
        var settings = Map.of(
                "incumbent.dispatch.claim-lease", lease,
                "incumbent.dispatch.poll-interval", "50ms",
                "incumbent.dispatch.drain-timeout", "0s");
        return new TestDispatcher(leader, settings, target::deliver);
    }

    private UUID startDelivery() {
        var signal = queue.insertSignals(1).getFirst();
        target.awaitStarted(signal);
        return signal;
    }

    private void awaitRow(UUID signal, String columns, String expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(queue.queryRow(signal, columns)).isEqualTo(expected));
    }

    /** Waits for a claim to fail, after which no claim that was planned earlier is still running. */
    private void awaitFailedClaims() {
        int before = failedClaims.get();
        await().atMost(TIMEOUT).until(() -> failedClaims.get() > before);
    }

    private ClaimStore withInjectedFailures(ClaimStore store) {
        return (ClaimStore) Proxy.newProxyInstance(
                ClaimStore.class.getClassLoader(), new Class<?>[] {ClaimStore.class}, (_, method, arguments) -> {
                    if (failingMethods.contains(method.getName())) {
                        failedClaims.addAndGet(method.getName().equals("claim") ? 1 : 0);
                        throw new SQLException("the database is unreachable", "08006");
                    }
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
