package io.incumbent.app;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;

/** Settings for graceful shutdown. */
@ConfigMapping(prefix = "incumbent.shutdown")
public interface ShutdownConfig {

    /**
     * How long a leader that is shutting down keeps its leadership while no standby is available. It uses any remaining
     * time to retry a failed release. This counts toward the termination grace period. With 0, the leader steps down
     * without looking for a standby. If unset, the limit is {@code renew-interval + 2 * call-timeout} (5 s by default),
     * and the leader waits for a standby only if another instance is alive.
     */
    Optional<Duration> awaitSuccessor();

    /**
     * How long the leader waits after a shutdown request before it looks for a standby. This gives load balancers time
     * to learn about the shutdown before the leader changes.
     */
    @WithDefault("0s")
    Duration stepDownDelay();

    /**
     * How long a leader that is shutting down keeps serving requests after it steps down. Before it steps down, the
     * leader also waits up to this long for its successor to pass a readiness probe. Both apply only when
     * {@code incumbent.routing} is {@code readiness}. With {@code incumbent run --exit-on-failure}, an instance also
     * fails its readiness probe for this long before it stops serving.
     */
    @WithDefault("0s")
    Duration drainDelay();
}
