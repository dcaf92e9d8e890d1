package io.incumbent.proxy;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipEvents;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.util.Optional;

/** Starts, drains and stops the proxy. It does nothing unless {@code incumbent.proxy.port} is set. */
@Singleton
public final class ProxyService {

    private static final Log LOG = Log.of(ProxyService.class);

    private final Optional<ProxySettings> settings;
    private final RunMode runMode;
    private final Leadership leadership;
    private final LeadershipEvents events;
    private final InstanceIdentity identity;
    private final ConnectionPool pool;
    private final MeterRegistry registry;
    private volatile Optional<ProxyServer> server = Optional.empty();

    ProxyService(
            ProxyBeans beans,
            RunMode runMode,
            Leadership leadership,
            LeadershipEvents events,
            InstanceIdentity identity,
            ConnectionPool pool,
            MeterRegistry registry) {
        this.settings = beans.settings();
        this.runMode = runMode;
        this.leadership = leadership;
        this.events = events;
        this.identity = identity;
        this.pool = pool;
        this.registry = registry;
    }

    public boolean isEnabled() {
        return settings.isPresent();
    }

    /** Starts listening. Call this before joining the election, so that a port conflict stops the instance first. */
    public void start(ProxyTarget target) {
        if (settings.isEmpty()) {
            return;
        }
        var proxy = settings.get();
        var available = Limits.ofThisProcess();
        var limits = runMode == RunMode.RUN
                ? available.besideProgram(Runtime.getRuntime().maxMemory())
                : available;
        var routes = new Routes(leadership, identity, target, proxy.target(), new LeaderQuery(pool, identity));
        var started = new ProxyServer(proxy, limits, identity, target, routes, registry);
        started.listen();
        server = Optional.of(started);
        events.subscribe(() -> server.ifPresent(ProxyServer::onLeadershipChanged));
        LOG.info(LogMessage.of("proxy listening")
                .with("address", proxy.advertised())
                .with("target", proxy.target())
                .with("maxRequests", limits.requests()));
    }

    /** Keeps serving until the requests that are now open have ended. Call this before {@link #drain}. */
    public void awaitOpenRequests() throws InterruptedException {
        ifRunning(ProxyServer::awaitOpenRequests);
    }

    public void drain() throws InterruptedException {
        ifRunning(ProxyServer::drain);
    }

    public void resume() {
        server.ifPresent(ProxyServer::resume);
    }

    /** Tells each client to close its connection after the next response. */
    public void beginShutdown() {
        server.ifPresent(ProxyServer::beginShutdown);
    }

    /** Blocks while new connections keep arriving. Call this after the pod has been removed from its Services. */
    public void awaitRerouting() throws InterruptedException {
        ifRunning(ProxyServer::awaitRerouting);
    }

    /** Blocks until the remaining requests have been forwarded. Call this after the instance has stepped down. */
    public void finishRequests() throws InterruptedException {
        ifRunning(ProxyServer::finishRequests);
    }

    /** Ends every wait for requests immediately. */
    public void cancelWaits() {
        server.ifPresent(ProxyServer::cancelWaits);
    }

    public void stop() {
        var running = server;
        server = Optional.empty();
        running.ifPresent(ProxyServer::close);
    }

    private void ifRunning(BlockingCall call) throws InterruptedException {
        var running = server;
        if (running.isPresent()) {
            call.runOn(running.get());
        }
    }

    private interface BlockingCall {
        void runOn(ProxyServer server) throws InterruptedException;
    }
}
