package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.time.TestTicker;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that an expired signal does not block its ordering key, even if no claim would take it. */
@Timeout(120)
@NeedsServers
class ExpiredSignalsTest {

    private static final ClaimLeases LEASES = ClaimLeases.uniform(Duration.ofHours(1));
    private static final Expiry EXPIRY = TestDelivery.policies(
            Map.of("incumbent.sources.shop.expire", "always", "incumbent.sources.shop.max-age", "1h"));

    /** The claim of a dispatcher whose retries are paused. */
    private static final ClaimRequest ONLY_FRESH = new ClaimRequest(1, 0, 0, /* newestFirst= */ false);

    private final TestTicker ticker = new TestTicker();

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase().withExpiry(EXPIRY).withClock(ticker);

    @ParameterizedTest
    @EnumSource
    void deadLettersRetryThatIsNotDue(Workers workers) throws SQLException {
        var worker = leader(workers);
        var entry = queue.insertSignals("AAPL").getFirst();
        var failure = new Outcome.Failed(Duration.ofHours(10), "500");
        worker.claims().settle(Map.of(new ClaimHandle(claim(worker).getFirst(), "a", 1), failure));
        expireAll();
        var exit = queue.insertSignals("AAPL");

        assertThat(claim(worker)).isEqualTo(exit);

        assertThat(queue.queryRow(entry, "status, past -> 0 ->> 'detail', detail"))
                .matches("DEAD 500 expired: the signal is 2 h.* old, which exceeds"
                        + " incumbent.sources.shop.max-age \\(1 h\\)");
        assertThat(deadLetters(worker)).isEqualTo(1);
    }

    @Test
    void deadLettersLostClaimOnlyIfItBelongsToAnotherInstance() throws SQLException {
        var owner = queue.worker("a", ALL);
        var entry = queue.insertSignals("AAPL").getFirst();
        claim(owner);
        expireAll();
        var exit = queue.insertSignals("AAPL");
        var other = queue.worker("b", ALL);
        assertThat(claim(other)).as("while the claim is valid").isEmpty();

        queue.advanceTime("2 h");
        ticker.advance(Duration.ofSeconds(1));

        assertThat(claim(owner)).isEmpty();
        assertThat(claim(other)).isEqualTo(exit);
        assertThat(queue.queryRow(entry, "status, past -> 0 ->> 'outcome'")).isEqualTo("DEAD lost");
    }

    /** A claim takes one signal per key, so it would take 2,500 claims to get past this backlog. */
    @Test
    void instancesDeadLetterBacklogInBulkAndCountEachSignalOnce() throws Exception {
        queue.insertSignalsOfSize(2_500, 1, Optional.of("AAPL"));
        queue.execute("UPDATE deliveries SET held = arrival > 1");
        expireAll();
        var exit = queue.insertSignals("AAPL");
        var workers = List.of(queue.worker("a", ALL), queue.worker("b", ALL));

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            while (!queue.statusCounts().endsWith("QUEUED=1")) {
                ticker.advance(Duration.ofSeconds(1));
                var claims = workers.stream().<Callable<ClaimResult>>map(worker -> () -> claimNothing(worker));
                for (var result : threads.invokeAll(claims.toList())) {
                    result.get();
                }
            }
        }

        assertThat(queue.statusCounts()).isEqualTo("DEAD=2500 QUEUED=1");
        assertThat(workers.stream().mapToDouble(ExpiredSignalsTest::deadLetters).sum())
                .isEqualTo(2_500);
        assertThat(claim(workers.getFirst())).isEqualTo(exit);
    }

    @Test
    void visitsEveryKeyAndSkipsOneWhoseFirstSignalIsLocked() throws SQLException {
        var locked = queue.insertSignals("MSFT", "MSFT", "AAPL", "TSLA").getFirst();
        expireAll();
        try (var holder = PostgresServer.connect(queue.url)) {
            holder.createStatement()
                    .execute("BEGIN; SELECT FROM deliveries WHERE signal = '" + locked + "' FOR UPDATE");

            claimNothing(leader(LEADER));
        }

        assertThat(queue.statusCounts()).isEqualTo("DEAD=2 QUEUED=2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE deliveries SET source = 'github'",
                "UPDATE deliveries SET retried_at = now()",
                "INSERT INTO delivery_pauses SELECT group_name, source FROM deliveries",
                "INSERT INTO delivery_pauses SELECT group_name, '' FROM deliveries",
                "UPDATE leadership SET term = term + 1"
            })
    void keepsSignalAfter(String change) throws SQLException {
        var worker = leader(LEADER);
        queue.insertSignals("AAPL");
        expireAll();
        queue.execute(change);

        claimNothing(worker);

        assertThat(queue.statusCounts()).isEqualTo("QUEUED=1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retried_at = now()",
                "status = 'PROCESSING', claimed_by = 'b', due_at = now() + interval '1 h'",
                "status = 'COMPLETED', finished_at = now()"
            })
    void keepsSignalThatChangesAfterItWasFound(String change) throws SQLException {
        var identity = queue.worker("a", ALL).fenced().identity();
        queue.insertSignals("AAPL");
        expireAll();
        try (var connection = PostgresServer.connect(queue.url)) {
            var found = ExpiryStatement.find(
                    connection, identity, Map.of("shop", EXPIRY.maxAge("shop").orElseThrow()));
            assertThat(found).hasSize(1);
            queue.execute("UPDATE deliveries SET " + change);

            assertThat(ExpiryStatement.deadLetter(connection, identity, Optional.empty(), found, _ -> {}))
                    .isEmpty();
        }
    }

    private Worker leader(Workers workers) {
        var worker = queue.worker("a", workers);
        worker.fenced().acquireLeadership();
        return worker;
    }

    /** Makes the stored signals two hours old, and the next sweep due. */
    private void expireAll() {
        queue.execute("UPDATE signals SET received_at = received_at - interval '2 h'");
        ticker.advance(Duration.ofSeconds(1));
    }

    private static List<UUID> claim(Worker worker) throws SQLException {
        return ((ClaimResult.Claimed) worker.claims().claim(worker.name(), ONLY_FRESH, LEASES))
                .signals().stream().map(signal -> signal.handle().signal()).toList();
    }

    private static ClaimResult claimNothing(Worker worker) throws SQLException {
        return worker.claims().claim(worker.name(), ONLY_FRESH.withSources(SourceSelection.of(List.of())), LEASES);
    }

    private static double deadLetters(Worker worker) {
        return DeadSignals.counter(worker.meters(), "max-age").count();
    }
}
