package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.routing.KubernetesWriters.Clients;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Starts and stops the loops that the configured routing mode needs. With EndpointSlices, each Service has its own
 * {@link RoutingLoop}, so that a slow or failing write to one Service never delays the other.
 */
@Singleton
public class Routing {

    private final List<RoutingLoop> routingLoops = new ArrayList<>();
    private final Optional<ServiceMonitor> serviceMonitor;
    private final Ticker ticker;

    /** Throws a {@code ConfigurationException} if a setting that the mode requires is missing. */
    Routing(
            RunMode runMode,
            KubernetesWriters writers,
            Leadership leadership,
            LeadershipNotifier notifier,
            Timing timing,
            Ticker ticker,
            Loops loops,
            MeterRegistry registry) {
        var configured = runMode.joinsElection() ? writers.create(leadership) : Optional.<Clients>empty();
        var routingWriters = configured.map(Clients::writers).orElse(List.of());
        var meters = new RoutingMeters(registry, leadership, routingWriters);
        for (var writer : routingWriters) {
            // Only the first loop records Kubernetes Events, so that each change is recorded once.
            boolean isFirst = routingLoops.isEmpty();
            routingLoops.add(new RoutingLoop(
                    leadership,
                    notifier,
                    writer,
                    isFirst ? configured.map(Clients::events) : Optional.empty(),
                    meters,
                    loops.create(isFirst ? "routing" : "application-routing", Work.CALLS_STORES),
                    ticker,
                    timing.renewInterval()));
        }
        this.serviceMonitor = configured.map(clients -> new ServiceMonitor(
                clients.inspectors(), leadership, loops.create("service-monitor", Work.CALLS_STORES), ticker));
        this.ticker = ticker;
    }

    /** Returns whether this instance updates the routing itself. If not, routing is based on the readiness probe. */
    public boolean writesRouting() {
        return !routingLoops.isEmpty();
    }

    public void start() {
        routingLoops.forEach(RoutingLoop::start);
        serviceMonitor.ifPresent(ServiceMonitor::start);
    }

    /**
     * Blocks until requests are routed elsewhere, for at most a few seconds. Call this during shutdown, after the
     * instance has stepped down.
     *
     * @param drainDelay how long to wait with readiness routing, where the instance cannot observe the change
     */
    public void drain(Duration drainDelay) throws InterruptedException {
        serviceMonitor.ifPresent(ServiceMonitor::stop);
        if (writesRouting()) {
            RoutingLoop.stopAll(routingLoops, ticker);
        } else {
            Thread.sleep(drainDelay);
        }
    }
}
