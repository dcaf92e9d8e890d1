package io.incumbent.platform.database.connection;

import io.incumbent.platform.logging.DurationText;
import java.time.Duration;

/**
 * Thrown when a caller times out because all connections of the traffic pool are in use. The caller's work was not
 * started, and the database may well be healthy, so a retry can succeed.
 */
public final class PoolExhaustedException extends RuntimeException {

    /** @param waiting the number of other callers that are still waiting */
    public PoolExhaustedException(int size, Duration waited, int waiting) {
        super(("pool exhausted because all %d connections for this type of request were in"
                        + " use for %s (other callers waiting: %d)")
                .formatted(size, DurationText.of(waited), waiting));
    }
}
