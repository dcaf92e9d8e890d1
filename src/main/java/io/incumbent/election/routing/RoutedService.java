package io.incumbent.election.routing;

import java.util.List;

/**
 * A Service that should send its traffic to the leader.
 *
 * @param forApplication whether it carries the application's traffic, as opposed to Incumbent's
 * @param ports the ports that the leader writes to its EndpointSlices, or none with label routing
 */
record RoutedService(String name, boolean forApplication, List<SlicePort> ports) {

    /** Returns the key of the setting that names this Service. */
    String key() {
        return forApplication ? "incumbent.kubernetes.application-service" : "incumbent.kubernetes.service";
    }
}
