package io.incumbent.api.connection;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Connection limits for the main HTTP port. The management port has its own fixed limits. */
@ConfigMapping(prefix = "incumbent.http")
public interface HttpConfig {

    /**
     * The maximum number of open connections on the main HTTP port. The heap size also limits this number. Lower this
     * value if the process has a low limit on open files.
     */
    @WithDefault("4096")
    int maxConnections();

    /** The time limit for a client to send its request headers, and separately to read a response. */
    @WithDefault("10s")
    Duration headerTimeout();
}
