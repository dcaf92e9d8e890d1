package io.incumbent.election.work;

import java.time.Duration;
import java.util.Optional;

/**
 * How the health of the work is checked.
 *
 * @param failureThreshold how many checks in a row must fail before the work is unhealthy
 * @param startTimeout how long a program may take to pass its first check. It is empty for an application that also
 *     runs on standbys, and is therefore checked all the time.
 */
public record HealthPolicy(Duration interval, int failureThreshold, Optional<Duration> startTimeout) {

    public boolean checksProgram() {
        return startTimeout.isPresent();
    }
}
