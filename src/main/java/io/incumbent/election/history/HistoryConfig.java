package io.incumbent.election.history;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Retention periods for past terms and past instances. The leader deletes older rows. */
@ConfigMapping(prefix = "incumbent.history")
public interface HistoryConfig {

    /** How long the history keeps a term that has ended. The most recent one is always kept. */
    @WithDefault("365d")
    Duration retention();

    /**
     * How long an instance stays in the instance list after its last heartbeat. The value must not be less than
     * {@code incumbent.instance.stale-after}.
     */
    @WithDefault("1d")
    Duration instanceRetention();
}
