package io.incumbent.webhook.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Several callers run the same replay in a random order of steps, and repeat their command if it is interrupted. */
@NeedsServers
@Extended
class InterruptedCallersTest {

    private static final int SEEDS = Integer.getInteger("incumbent.callers.seeds", 100);

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final QueueDatabase.Worker worker = queue.worker("a", DispatchConfig.Workers.ALL);
    private final String group = worker.fenced().identity().group();
    private final BulkOperations operations = new BulkOperations(
            queue.newConnectionPool(UnaryOperator.identity()),
            group,
            new QueueClient(queue, worker).scan,
            new AuditTrail(group),
            /* batchSize= */ 2,
            /* selectionSize= */ 3);

    private static final class Caller {

        private final String address;
        private final String token;
        private BulkRequest request;

        Caller(String address, String token) {
            this.address = address;
            this.token = token;
            startCommand();
        }

        void startCommand() {
            request = new BulkRequest(
                    SignalChange.REPLAY,
                    QueueClient.filter(),
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(UUID.randomUUID().toString()),
                    Long.MAX_VALUE,
                    new QueueCommand(address, Optional.empty()),
                    token);
        }
    }

    @Test
    void eachRoundReplaysEverySignalExactlyOnce() throws SQLException {
        queue.insertSignals(7);
        queue.completeAll();
        for (int seed = 0; seed < SEEDS; seed++) {
            queue.execute("DELETE FROM signal_operations");
            queue.execute("UPDATE deliveries SET replay = 0");
            var random = new Random(seed);
            boolean sharedToken = seed % 2 == 0;
            for (int round = 1; round <= 2; round++) {
                var steps = runRound(random, sharedToken);

                assertThat(queue.queryColumn("SELECT DISTINCT replay FROM deliveries"))
                        .as("seed %d, round %d:%n%s", seed, round, steps)
                        .containsExactly(String.valueOf(round));
            }
        }
    }

    /** Runs the commands of three callers until each has finished, and describes the steps. */
    private String runRound(Random random, boolean sharedToken) throws SQLException {
        var callers = new ArrayList<Caller>();
        for (var address : new String[] {"a", "b", "c"}) {
            callers.add(new Caller(address, sharedToken ? "shared" : address));
        }
        var notStarted = new ArrayList<>(callers);
        var steps = new StringBuilder();
        while (!callers.isEmpty()) {
            var caller = callers.get(random.nextInt(callers.size()));
            // A caller who begins after another has finished would be asking for a new replay.
            if (caller.request.cursor().filter(BatchCursor::last).isPresent() && !notStarted.isEmpty()) {
                caller = notStarted.getFirst();
            }
            notStarted.remove(caller);
            var batch = operations.step(caller.request);
            steps.append(caller.address + " " + batch + "\n");
            if (random.nextBoolean()) {
                queue.completeAll();
            }
            if (batch.next().isEmpty()) {
                callers.remove(caller);
            } else if (random.nextInt(4) == 0) {
                caller.startCommand();
            } else {
                caller.request = QueueClient.withCursor(
                        caller.request, false, batch.next().get());
            }
        }
        queue.completeAll();
        return steps.toString();
    }
}
