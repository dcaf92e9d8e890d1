package io.incumbent.webhook.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult.Claimed;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
@Timeout(60)
class OutcomeReporterTest {

    private static final Duration LEASE = Duration.ofSeconds(15);

    /**
     * PostgreSQL rejects one outcome in the batch, because its detail is too large for an index or violates a
     * constraint.
     */
    @ParameterizedTest
    @CsvSource({
        "54000, CREATE INDEX test_bad ON deliveries (detail)",
        "23514, ALTER TABLE deliveries ADD CONSTRAINT test_bad CHECK (length(detail) < 1000)",
    })
    void rejectedOutcomeDoesNotFailRestOfBatch(String sqlState, String restrictionSql) throws SQLException {
        try (var queue = new QueueDatabase()) {
            queue.execute(restrictionSql);
            queue.insertSignals(3);
            var finishedClaims = reportBatch(queue, List.of("200", incompressibleText(), "204"));

            await(sqlState).until(() -> finishedClaims.size() == 3);
            assertThat(queue.statusCounts()).isEqualTo("COMPLETED=2 PROCESSING=1");
        }
    }

    /**
     * Reports a batch of completed outcomes, one for each entry in {@code details}.
     *
     * @return a set to which each claim handle is added once the reporter has processed its outcome
     */
    private static Set<ClaimHandle> reportBatch(QueueDatabase queue, List<String> details) throws SQLException {
        var claims = queue.worker("a", DispatchConfig.Workers.ALL).claims();
        var claimed = (Claimed) claims.claim("a", details.size(), SourceSelection.ALL, LEASE);
        var finishedClaims = ConcurrentHashMap.<ClaimHandle>newKeySet();
        var allAdded = new CountDownLatch(1);
        var reporter = new OutcomeReporter(
                claims,
                new Backoff(Duration.ofMillis(10), Duration.ofMillis(10), new Random(1)),
                new OutageLog(
                        Log.of(OutcomeReporterTest.class),
                        PostgresFailure::of,
                        error -> LogMessage.of(error.toString()),
                        "outcomes are reported again"),
                work -> Thread.startVirtualThread(() -> {
                    awaitLatch(allAdded);
                    work.run();
                }),
                new Loops(System::nanoTime, new SimpleMeterRegistry()),
                (task, _) -> finishedClaims.add(task.handle()),
                () -> {});
        for (int i = 0; i < details.size(); i++) {
            var task = new DeliveryTask(
                    claimed.signals().get(i), Deadline.after(LEASE, System.nanoTime()), System::nanoTime, () -> true);
            reporter.add(task, new Completed(details.get(i)));
        }
        allAdded.countDown();
        return finishedClaims;
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String incompressibleText() {
        return new Random(1)
                .ints(9000, 'a', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
