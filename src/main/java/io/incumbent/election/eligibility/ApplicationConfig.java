package io.incumbent.election.eligibility;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Settings for the application that this instance runs, or is a sidecar for. */
@ConfigMapping(prefix = "incumbent.application")
public interface ApplicationConfig {

    /** The URL of your application's health check, such as {@code http://localhost:8081/health}. */
    Optional<URI> healthUrl();

    /** The time between health checks. Defaults to the renew interval if you set that, and otherwise to 3 s. */
    Optional<Duration> healthInterval();

    /**
     * How long a health check may take before it has failed. Defaults to the renew interval if you set that, and
     * otherwise to 3 s.
     */
    Optional<Duration> healthTimeout();

    /** How many health checks in a row must fail before the application is unhealthy. */
    @WithDefault("3")
    int healthFailureThreshold();

    /**
     * Whether an instance that has stepped down because its application was unhealthy waits for its backoff before it
     * accepts a handover. If false, it is available again after one successful health check.
     */
    @WithDefault("true")
    boolean healthBackoff();

    /** How long the program of {@code incumbent run} may take to pass its first health check. */
    @WithDefault("5m")
    Duration startTimeout();

    /**
     * The path of a Unix domain socket on which the instance accepts application sessions, such as
     * {@code /run/incumbent/session.sock}. If it is set, the instance is elected only while its application is
     * attached.
     */
    Optional<Path> socket();

    /**
     * How long an attached application may take to stop its work before the group is degraded. A handover keeps waiting
     * unless it is forced. With the proxy, requests in progress first get the same time to finish.
     * {@code incumbent run} uses {@code --stop-timeout} instead.
     */
    @WithDefault("10s")
    Duration stopTimeout();
}
