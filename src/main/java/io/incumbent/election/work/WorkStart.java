package io.incumbent.election.work;

import java.time.Duration;
import java.util.Optional;

/**
 * The start of work that is not ready yet.
 *
 * @param timeout how long the start may take, or empty if the work has no health check to pass
 */
public record WorkStart(Duration elapsed, Optional<Duration> timeout) {
    public boolean isLate() {
        return timeout.filter(limit -> elapsed.compareTo(limit) > 0).isPresent();
    }
}
