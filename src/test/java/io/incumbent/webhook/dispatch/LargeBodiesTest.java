package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that large bodies and slow deliveries do not delay other signals. The memory limit is 8,000 bytes. */
@Timeout(120)
@NeedsServers
class LargeBodiesTest {

    private final OpenDeliveries target = new OpenDeliveries();
    private QueueDatabase queue;
    private TestDispatcher dispatcher;

    @BeforeEach
    void startDispatcher() {
        queue = new QueueDatabase().withClaimMemoryLimit(8_000);
        var settings = Map.of(
                "incumbent.dispatch.poll-interval", "10m",
                "incumbent.dispatch.claim-lease", "10m",
                "incumbent.dispatch.drain-timeout", "0s");
        dispatcher = new TestDispatcher(queue.worker("a", ALL), settings, target::deliver);
    }

    @AfterEach
    void stopDispatcher() {
        dispatcher.close();
        queue.close();
    }

    @ParameterizedTest
    @CsvSource({"10, 3000", "10, 50000", "3000, 3000", "50000, 3000", "7000, 50000"})
    void deliversLargeAndSmallBodiesWhileSlowDeliveryIsOpen(int slowBytes, int largeBytes) {
        target.awaitStarted(send("slow", slowBytes));

        var large = send("large", largeBytes);
        var small = send("small", 10);

        target.awaitStarted(large);
        target.awaitStarted(small);
    }

    @Test
    void skipsBodyThatDoesNotFitUntilMemoryIsReleased() {
        try (var log = new LogCapture("io.incumbent.dispatch.queue.PostgresClaimStore")) {
            var slow = send("slow", 50_000);
            target.awaitStarted(slow);
            var waiting = send("key", 40_001);
            var sameKey = send("key", 10);
            // More large signals are waiting than one claim examines.
            queue.insertSignalsOfSize(150, 9_000, Optional.empty());

            var small = send("small", 10);
            var medium = send("medium", 1_500);

            target.awaitStarted(small);
            target.awaitStarted(medium);
            assertThat(target.started()).containsExactly(slow, small, medium);
            assertThat(log.lines()).anyMatch(line -> line.contains("waiting for memory") && line.contains("40001"));

            target.respond(slow, new Completed("200"));
            target.awaitStarted(waiting);
            assertThat(target.started()).containsExactly(slow, small, medium, waiting);

            target.respond(waiting, new Completed("200"));
            target.awaitStarted(sameKey);
        }
    }

    @Test
    void slowDeliveriesLeaveMemoryForSmallBodies() {
        queue.insertSignalsOfSize(20, 2_000, Optional.empty());

        target.awaitStarted(send("small", 10));

        assertThat(target.started())
                .as("three large bodies in the budget, one in the overflow slot, and the small one")
                .hasSize(5);
    }

    private UUID send(String orderingKey, int bytes) {
        var signal =
                queue.insertSignalsOfSize(1, bytes, Optional.of(orderingKey)).getFirst();
        dispatcher.wake();
        return signal;
    }
}
