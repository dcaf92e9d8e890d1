package io.incumbent.webhook.retention;

import io.incumbent.election.FenceException;
import io.incumbent.election.Leadership;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.StopCheck;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.function.FailableBiFunction;

/** Runs a retention job in batches while this instance is the leader. After a failure, the next run does the rest. */
record FencedBatches(Leadership leadership, String job) {

    private static final Log LOG = Log.of(FencedBatches.class);

    private static final Duration PAUSE = Duration.ofMillis(20);

    /** @param batch deletes the rows after a position, and returns the next position, or empty if it has finished */
    <P> void run(StopCheck stopCheck, P start, FailableBiFunction<Connection, P, Optional<P>, SQLException> batch)
            throws InterruptedException {
        var next = Optional.of(start);
        try {
            do {
                var position = next.get();
                next = leadership.term().isEmpty()
                        ? Optional.empty()
                        : leadership
                                .runFenced((connection, _) -> batch.apply(connection, position))
                                .committed()
                                .orElse(Optional.empty());
            } while (next.isPresent() && !stopCheck.awaitStop(PAUSE));
        } catch (FenceException | PoolExhaustedException e) {
            LOG.debug(LogMessage.of("failed to delete expired rows").with("job", job), e);
        }
    }
}
