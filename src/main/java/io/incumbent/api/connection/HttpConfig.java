package io.incumbent.api.connection;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** Connection limits for the main HTTP port. The management port has its own fixed limits. */
@ConfigMapping(prefix = "incumbent.http")
public interface HttpConfig {

    /**
     * The maximum number of open connections on the main HTTP port. Additional clients wait until a connection closes.
     * The heap size also limits this number, to 25 connections per MiB.
     * Lower this value if the process has a low limit on open files.
     */
    @WithDefault("4096")
    int maxConnections();

    /**
     * The time limit for a client to send its request headers. A separate time limit of the same length applies when
     * the client reads a response.
     */
    @WithDefault("10s")
    Duration headerTimeout();
}
