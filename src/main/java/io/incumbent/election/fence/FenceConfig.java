package io.incumbent.election.fence;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Settings for fenced transactions. */
@ConfigMapping(prefix = "incumbent.fence")
public interface FenceConfig {

    /**
     * The maximum duration of Incumbent's own fenced transactions, which a new leader waits for. Above
     * {@code ttl - renew-interval} (6 s by default), a stalled transaction delays failover.
     */
    @WithDefault("2s")
    Duration limit();
}
