package io.incumbent.election.postgres;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Settings for the heartbeat that each instance writes to the {@code instance_metadata} table. */
@ConfigMapping(prefix = "incumbent.instance")
public interface InstanceHeartbeatConfig {

    /**
     * How often this instance writes a heartbeat. Keep this well below {@code incumbent.instance.stale-after}. The time
     * of the last heartbeat is also refreshed once per renew interval.
     */
    @WithDefault("10s")
    Duration heartbeatInterval();

    /** This instance is reported as stale if it writes no heartbeat for this long. */
    @WithDefault("30s")
    Duration staleAfter();
}
