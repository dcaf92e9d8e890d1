package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.database.connection.LostCommitResponses;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult.Claimed;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests claim extensions that commit, but whose responses are lost. The tests advance the worker's clock and the due
 * times in the database together, and the lease is so long that real time does not matter.
 */
@Timeout(120)
@NeedsServers
class LostExtensionResponsesTest {

    private static final Duration LEASE = Duration.ofHours(10);

    /** A claim is due for extension after one step. Without an extension, it expires during the third step. */
    private static final Duration STEP = Duration.ofHours(4);

    private final TestTicker ticker = new TestTicker();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final UUID signal = queue.insertSignals(1).getFirst();
    private final OpenDelivery delivery = new OpenDelivery();
    private final Queue<Thread> committingThreads = new ConcurrentLinkedQueue<>();
    private volatile boolean losesResponses;
    private ClaimsInProgress inProgress;

    @BeforeEach
    void startDelivery() throws SQLException {
        var responses = new LostCommitResponses(() -> {
            if (!Thread.currentThread().getName().startsWith("dispatch-")) {
                return false; // The store also refreshes its low-water marks in the background.
            }
            committingThreads.add(Thread.currentThread());
            return losesResponses;
        });
        var worker = queue.worker("faulty", ALL, responses::wrap);
        inProgress = new ClaimsInProgress(
                worker.claims(),
                delivery,
                new DispatchEligibility(worker.leadership(), ALL, () -> true),
                ClaimLeases.uniform(LEASE),
                new ClaimSchedule(STEP, 1, 0, 1, DatabaseCalls.BACKOFF, ticker.nanos()),
                new OutageLogs(error -> LogMessage.of(error.toString())),
                ticker,
                Thread.ofVirtual().name("dispatch-", 0)::start,
                new Loops(System::nanoTime, worker.meters()),
                () -> {});
        inProgress.startDelivery(claim(worker).getFirst(), Deadline.after(LEASE, ticker.nanos()));
    }

    @Test
    void openDeliveryKeepsItsClaimWhileEveryResponseIsLost() throws Exception {
        assertThat(delivery.maySend()).isTrue();

        losesResponses = true;
        extendAfterEachStep(4);

        assertThat(claim(queue.worker("rival", ALL))).isEmpty();
        losesResponses = false;
        delivery.outcome.complete(new Completed("200"));
        await().untilAsserted(() -> assertThat(queue.queryRow(signal, "status, attempt, claimed_by"))
                .isEqualTo("COMPLETED 1 faulty"));
    }

    /** The worker cannot distinguish a lost response from an extension that never reached the database. */
    @Test
    void onlyConfirmedExtensionAllowsSendingAfterOriginalLease() throws Exception {
        losesResponses = true;
        extendAfterEachStep(2);
        assertThat(delivery.maySend()).as("within the original lease").isTrue();

        extendAfterEachStep(1);
        assertThat(delivery.maySend()).as("after the original lease").isFalse();

        losesResponses = false;
        extendAfterEachStep(1);
        assertThat(delivery.maySend()).as("after a confirmed extension").isTrue();
    }

    @Test
    void retriedExtensionDoesNotRegainClaimThatWasTakenOver() throws Exception {
        losesResponses = true;
        extendAfterEachStep(1);
        advance(LEASE);
        assertThat(claim(queue.worker("rival", ALL))).hasSize(1);

        losesResponses = false;
        extendAfterEachStep(1);

        assertThat(delivery.maySend()).isFalse();
        assertThat(queue.queryRow(signal, "status, attempt, claimed_by")).isEqualTo("PROCESSING 2 rival");
    }

    /** Each extension has its own thread, which ends when the worker has handled the result. */
    private void extendAfterEachStep(int steps) throws InterruptedException {
        for (int step = 0; step < steps; step++) {
            advance(STEP);
            committingThreads.clear();
            var _ = inProgress.extendExpiring(ticker.nanos());
            await("the extension commits").until(() -> !committingThreads.isEmpty());
            committingThreads.remove().join();
        }
    }

    private void advance(Duration duration) {
        ticker.advance(duration);
        queue.advanceTime(duration.toString());
    }

    private static List<ClaimedSignal> claim(Worker worker) throws SQLException {
        return ((Claimed) worker.claims().claim(worker.name(), 1, SourceSelection.ALL, LEASE)).signals();
    }

    /** Handles one signal, whose delivery stays open until the test completes it. */
    private static final class OpenDelivery implements DeliveryHandler {

        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private SendPermission permission = () -> false;

        boolean maySend() {
            return permission.maySend();
        }

        @Override
        public CompletionStage<Outcome> deliver(ClaimedSignal signal, SendPermission permission) {
            this.permission = permission;
            return outcome;
        }

        @Override
        public Capacity capacity() {
            return new Capacity(1, 1, 1, false);
        }

        @Override
        public Capacity sourceProbeCapacity() {
            return capacity();
        }

        @Override
        public Duration timeUntilCapacity() {
            return Duration.ZERO;
        }

        @Override
        public void addCapacityListener(Runnable listener) {}
    }
}
