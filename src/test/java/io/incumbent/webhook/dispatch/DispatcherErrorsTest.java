package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.SendPermission;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Verifies that an {@link Error}, such as a stack overflow, does not leak a claim or a delivery slot, or stop a worker.
 */
@Timeout(60)
@NeedsServers
class DispatcherErrorsTest {

    private static final Map<String, String> FAST_POLL = Map.of("incumbent.dispatch.poll-interval", "50ms");

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    @Test
    void recoversFromErrorWhileClaiming() {
        assertRecoversFromErrorIn("claim");
    }

    @Test
    void recoversFromErrorWhileReportingOutcome() {
        assertRecoversFromErrorIn("settle");
    }

    @Test
    void recordsErrorDuringDeliveryAsFailure() {
        try (var _ = new TestDispatcher(queue.worker("a", ALL), FAST_POLL, (_, _) -> {
            throw new StackOverflowError("of this delivery");
        })) {
            queue.insertSignals(1);

            await().untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("FAILED=1"));
            assertThat(queue.queryValue("SELECT detail FROM deliveries")).contains("of this delivery");
        }
    }

    private void assertRecoversFromErrorIn(String method) {
        var worker = queue.worker("a", ALL);
        var firstCall = new AtomicBoolean(true);
        var claims = intercept(worker.claims(), calledMethod -> {
            if (calledMethod.equals(method) && firstCall.getAndSet(false)) {
                throw new StackOverflowError("of a " + method);
            }
        });
        try (var _ = new TestDispatcher(
                worker.withClaimStore(claims), FAST_POLL, DispatcherErrorsTest::deliverImmediately)) {
            queue.insertSignals(3);

            await().untilAsserted(() -> assertThat(queue.statusCounts()).isEqualTo("COMPLETED=3"));
        }
    }

    /**
     * Queue maintenance keeps succeeding while claims fail. The dispatcher must log a recovery only after a claim
     * succeeds.
     */
    @Test
    void doesNotLogRecoveryWhileClaimsStillFail() throws InterruptedException {
        var worker = queue.worker("a", ALL);
        var claimsFailing = new AtomicBoolean(true);
        var claimCalls = new AtomicInteger();
        var failures = new AtomicInteger();
        var claims = intercept(worker.claims(), calledMethod -> {
            if (calledMethod.equals("claim") && claimCalls.incrementAndGet() > 1 && claimsFailing.get()) {
                failures.incrementAndGet();
                throw new SQLException("away");
            }
        });
        queue.insertSignals("k");
        queue.execute("UPDATE deliveries SET held = true");
        try (var log = new LogCapture("io.incumbent.webhook.dispatch");
                var _ = new TestDispatcher(
                        worker.withClaimStore(claims), FAST_POLL, DispatcherErrorsTest::deliverImmediately)) {
            await("maintenance")
                    .until(() -> queue.queryValue("SELECT held FROM deliveries").equals("f"));
            int failuresBefore = failures.get();
            await("failed claims after maintenance").until(() -> failures.get() > failuresBefore + 2);
            claimsFailing.set(false);

            log.awaitLine("claiming signals succeeded");
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("claiming")) // another test's dispatcher may still log
                    .containsExactly(
                            "WARN claiming signals failed; retrying: java.sql.SQLException: away",
                            "INFO claiming signals succeeded after earlier failures failures=" + failures);
        }
    }

    private static CompletionStage<Outcome> deliverImmediately(ClaimedSignal signal, SendPermission permission) {
        return completedFuture(permission.maySend() ? new Completed("200") : new Requeued());
    }

    /** Runs before each call to the claim store. */
    private interface Interceptor {
        void call(String method) throws SQLException;
    }

    private static ClaimStore intercept(ClaimStore claims, Interceptor interceptor) {
        return (ClaimStore) Proxy.newProxyInstance(
                ClaimStore.class.getClassLoader(), new Class<?>[] {ClaimStore.class}, (_, method, arguments) -> {
                    interceptor.call(method.getName());
                    try {
                        return method.invoke(claims, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
