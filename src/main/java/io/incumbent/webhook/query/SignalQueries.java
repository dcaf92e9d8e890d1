package io.incumbent.webhook.query;

import io.incumbent.platform.database.query.DatabaseUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Queries the state of the queue of this instance's election group. Every method throws
 * {@link DatabaseUnavailableException} if the database does not respond.
 */
public interface SignalQueries {

    /** Returns what determines the next retry of a signal, or empty if the signal does not exist. */
    Optional<Queued> findQueued(UUID id);

    /** @param elapsed the time since the signal was stored or last retried manually */
    record Queued(String source, Duration elapsed) {}

    QueueCounts counts();

    /** Returns the sources of the stored signals. */
    List<String> sources(int limit);

    DeliveryHealth health();

    /** Returns the signal counts for the last hour by source and minute, as JSON. */
    String recentTrafficJson();
}
