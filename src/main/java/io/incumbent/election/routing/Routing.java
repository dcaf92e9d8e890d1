package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;

/** Starts and stops the {@link RoutingLoop}, if the configured routing mode needs one. */
@Singleton
public class Routing {

    private final Optional<RoutingLoop> routingLoop;

    /** @throws io.quarkus.runtime.configuration.ConfigurationException if a setting required by the mode is missing */
    Routing(
            RunMode runMode,
            KubernetesWriters writers,
            Leadership leadership,
            LeadershipNotifier notifier,
            Timing timing,
            Ticker ticker,
            Loops loops,
            MeterRegistry registry) {
        var configured =
                runMode.joinsElection() ? writers.create(leadership) : Optional.<KubernetesWriters.Pair>empty();
        var meters = new RoutingMeters(registry, leadership, configured.isPresent());
        routingLoop = configured.map(pair -> new RoutingLoop(
                leadership,
                notifier,
                pair.routing(),
                pair.events(),
                meters,
                loops.create("routing", Work.CALLS_STORES),
                ticker,
                timing.renewInterval()));
    }

    /** Returns whether this instance updates the routing itself. If not, routing is based on the readiness probe. */
    public boolean writesRouting() {
        return routingLoop.isPresent();
    }

    public void start() {
        routingLoop.ifPresent(RoutingLoop::start);
    }

    /**
     * Blocks until requests are routed elsewhere, for at most a few seconds. Call this during shutdown, after the
     * instance has stepped down.
     *
     * @param drainDelay how long to wait with readiness routing, where the instance cannot observe the change
     */
    public void drain(Duration drainDelay) throws InterruptedException {
        if (routingLoop.isPresent()) {
            routingLoop.get().stop();
        } else {
            Thread.sleep(drainDelay);
        }
    }
}
