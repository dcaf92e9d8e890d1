/**
 * Routes traffic to the leader, either by reporting readiness or by writing to the Kubernetes API.
 *
 * <h2>Readiness</h2>
 *
 * <p>{@code Probes} has the health checks on the management port. Each check tests one condition, and evaluates it from
 * memory at the time of the request. A check that waited for a store or a worker thread would fail on all instances at
 * once whenever that store is slow, and its result would be out of date.
 *
 * <p>During shutdown, Quarkus reports {@code /ready} as DOWN automatically, but it does not do so for health groups.
 * The {@code leader} group still goes DOWN, because a leader stops reporting its term as soon as it begins to step
 * down.
 *
 * <h2>Labels and EndpointSlices</h2>
 *
 * <p>{@code RoutingLoop} labels the leader's pod or writes the EndpointSlices of a Service. It runs on its own thread,
 * so that it never delays a lease renewal.
 *
 * <p>Only the verified leader adds itself to the routing or removes other pods from it. Nothing is written while there
 * is no leader. The former leader stays reachable, so it can still respond that it is not the leader, store signals, or
 * forward the application's requests. It removes itself only at the end of a shutdown without a successor.
 *
 * <p>{@code ServiceMonitor} warns about a Service that cannot work.
 *
 * <h2>Adoption</h2>
 *
 * <p>A rollout that adds Incumbent to a workload starts the new pods while the old ones still work.
 * {@code AdoptionGate} keeps the instance from bidding until those are gone.
 */
package io.incumbent.election.routing;
