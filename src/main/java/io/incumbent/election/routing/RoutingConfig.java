package io.incumbent.election.routing;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithParentName;

/** Selects how Kubernetes routes traffic to the leader. */
@ConfigMapping(prefix = "incumbent.routing")
public interface RoutingConfig {

    /** How Kubernetes routes traffic to the leader: {@code readiness}, {@code label}, or {@code endpointslice}. */
    @WithParentName
    @WithDefault("readiness")
    Mode mode();

    /** The ways to route requests to the leader alone. */
    enum Mode {
        /** Only the leader's pod is Ready. Nothing is written to the Kubernetes API. */
        READINESS,
        /** The leader labels its pod. */
        LABEL,
        /** The leader writes the EndpointSlices of a Service. */
        ENDPOINTSLICE
    }
}
