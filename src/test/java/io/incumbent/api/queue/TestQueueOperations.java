package io.incumbent.api.queue;

import io.incumbent.webhook.operations.Batch;
import io.incumbent.webhook.operations.BatchCursor;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.SignalFilter;
import io.incumbent.webhook.query.DeliveryPause;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A stub for which every queue command succeeds. */
@Alternative
@Singleton
public class TestQueueOperations implements QueueOperations {

    private static final Batch LAST_BATCH = new Batch(17, 17, Optional.empty(), Optional.empty());

    @Override
    public PauseState pause(Optional<String> source, QueueCommand command) {
        return new PauseState(List.of(new DeliveryPause(source, Instant.EPOCH, command.reason())));
    }

    @Override
    public Optional<PauseState> resume(Optional<String> source, QueueCommand command) {
        return Optional.of(new PauseState(List.of()));
    }

    @Override
    public Optional<Batch> replay(
            SignalFilter filter, Optional<String> name, Optional<BatchCursor> cursor, QueueCommand command) {
        return Optional.of(LAST_BATCH);
    }

    @Override
    public DeleteResult delete(UUID signal, QueueCommand command) {
        return DeleteResult.DELETED;
    }

    @Override
    public Optional<Batch> delete(
            SignalFilter filter, long maxCount, Optional<BatchCursor> cursor, QueueCommand command) {
        return Optional.of(LAST_BATCH);
    }

    @Override
    public Count count(SignalFilter filter, Optional<BatchCursor> cursor) {
        return new Count(17, Optional.empty(), Instant.EPOCH);
    }
}
