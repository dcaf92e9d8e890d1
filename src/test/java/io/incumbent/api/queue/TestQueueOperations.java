package io.incumbent.api.queue;

import io.incumbent.webhook.operations.Batch;
import io.incumbent.webhook.operations.BulkRequest;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.StatusCounts;
import io.incumbent.webhook.query.DeliveryPause;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A stub that records the commands in {@link TestQueue}, which also determines their results. */
@Alternative
@Singleton
public class TestQueueOperations implements QueueOperations {

    private final TestQueue queue;

    TestQueueOperations(TestQueue queue) {
        this.queue = queue;
    }

    @Override
    public PauseState pause(Optional<String> source, QueueCommand command) {
        return new PauseState(List.of(new DeliveryPause(source, Instant.EPOCH, command.reason())));
    }

    @Override
    public Optional<PauseState> resume(Optional<String> source, QueueCommand command) {
        return Optional.of(new PauseState(List.of()));
    }

    @Override
    public ChangeResult retry(UUID signal, ExpectedState expected, QueueCommand command) throws SQLException {
        return queue.change(signal, "retry %s %s".formatted(expected, command.reason()), command);
    }

    @Override
    public ChangeResult delete(UUID signal, ExpectedState expected, QueueCommand command) throws SQLException {
        return queue.change(signal, "delete %s %s".formatted(expected, command.reason()), command);
    }

    @Override
    public Batch step(BulkRequest request) throws SQLException {
        queue.change(
                TestQueue.SIGNAL_ID, request.change() + " " + request.filter().describe(), request.command());
        var left = new StatusCounts(Map.of("PROCESSING", 1L));
        return new Batch(
                17,
                17,
                new StatusCounts(Map.of()),
                left,
                Optional.empty(),
                Instant.EPOCH,
                Optional.empty(),
                Optional.empty());
    }
}
