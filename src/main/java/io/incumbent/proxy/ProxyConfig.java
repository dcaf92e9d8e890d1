package io.incumbent.proxy;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Settings for the proxy, which passes the application's HTTP traffic to the leader's application. */
@ConfigMapping(prefix = "incumbent.proxy")
public interface ProxyConfig {

    /** The port on which this instance accepts the application's HTTP traffic. If unset, the proxy is disabled. */
    OptionalInt port();

    /** The URL of this instance's own application, without a path, such as {@code http://localhost:3000}. */
    Optional<String> target();

    /** The address that the proxy listens on. */
    @WithDefault("0.0.0.0")
    String host();

    /**
     * The host, or the host and port, at which the other instances reach this proxy. If unset, Incumbent uses
     * {@code incumbent.proxy.host}, or the address of the hostname if the proxy listens on all interfaces. The Helm
     * chart sets the pod's IP address.
     */
    Optional<String> advertisedAddress();

    /** How long a request waits for an active application before it is rejected with HTTP 503. */
    @WithDefault("30s")
    Duration waitTimeout();
}
