package io.incumbent.election.routing;

import java.time.Duration;

/**
 * A reason why a Service cannot work.
 *
 * @param description the cause and the fix
 * @param gracePeriod how long the problem must persist before it is logged
 */
record ServiceProblem(String service, String description, Duration gracePeriod) {

    /** Covers an installation or upgrade that applies the Service and the workload at slightly different times. */
    static final Duration APPLY_GRACE = Duration.ofSeconds(10);

    /** Covers a rollout that changes the routing mode, during which old pods are routed in their own way. */
    static final Duration ROLLOUT_GRACE = Duration.ofMinutes(2);
}
