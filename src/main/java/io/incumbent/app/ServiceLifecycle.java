package io.incumbent.app;

import io.incumbent.api.connection.ServerConnections;
import io.incumbent.election.handover.Handover;
import io.incumbent.election.postgres.LockWatch;
import io.incumbent.election.redis.RedisStartupCheck;
import io.incumbent.election.routing.AdoptionCheck;
import io.incumbent.election.routing.InstanceHealth;
import io.incumbent.election.routing.Routing;
import io.incumbent.election.wiring.Coordinator;
import io.incumbent.election.wiring.SessionService;
import io.incumbent.metrics.Sampler;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.platform.logging.ConsoleOutput;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogQueue;
import io.incumbent.platform.loop.Housekeeping;
import io.incumbent.platform.tls.ServerTls;
import io.incumbent.proxy.ProxyService;
import io.incumbent.run.ProgramLoop;
import io.incumbent.run.ProgramService;
import io.incumbent.run.SystemSignals;
import io.incumbent.run.cron.CronService;
import io.incumbent.webhook.dispatch.DispatchService;
import io.incumbent.webhook.intake.pipeline.IntakePipeline;
import io.incumbent.webhook.intake.schedule.ScheduledSignalsLoop;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Starts and stops the components of this process in the required order. No other class observes the Quarkus lifecycle
 * events.
 *
 * <p>On SIGTERM, Quarkus first fires {@link ShutdownDelayInitiatedEvent}, while HTTP requests are still served, and
 * then {@link ShutdownEvent}. The first event may be skipped in tests, or if startup fails after {@link StartupEvent},
 * for example because a port is in use. If a constructor fails, nothing has been started and the process exits.
 *
 * <p>A process that only runs migrations or queries does not join the election and starts nothing here. All components
 * are still constructed, so that their configuration is validated.
 */
@Singleton
class ServiceLifecycle {

    private static final Log LOG = Log.of(ServiceLifecycle.class);

    private final RunMode runMode;
    private final InstanceIdentity identity;
    private final Coordinator coordinator;
    private final LockWatch locks;
    private final RedisStartupCheck redisCheck;
    private final Handover handover;
    private final DispatchService dispatch;
    private final Optional<ProgramLoop> program;
    private final Optional<CronService> cron;
    private final SessionService sessions;
    private final ProxyService proxy;
    private final IntakePipeline intake;
    private final ServerConnections connections;
    private final Housekeeping housekeeping;
    private final ScheduledSignalsLoop schedules;
    private final Sampler sampler;
    private final Routing routing;
    private final AdoptionCheck adoption;
    private final InstanceHealth health;
    private final DatabaseSetup database;
    private final ShutdownConfig shutdown;
    private final ConnectionPool trafficPool;
    private final boolean httpEnabled;
    private final boolean managementEnabled;
    private final boolean developmentMode = LaunchMode.current() == LaunchMode.DEVELOPMENT;
    private boolean started;
    private boolean stopping;

    ServiceLifecycle(
            RunMode runMode,
            InstanceIdentity identity,
            Coordinator coordinator,
            LockWatch locks,
            RedisStartupCheck redisCheck,
            Handover handover,
            DispatchService dispatch,
            ProgramService program,
            Optional<CronService> cron,
            SessionService sessions,
            ProxyService proxy,
            IntakePipeline intake,
            ServerConnections connections,
            Housekeeping housekeeping,
            ScheduledSignalsLoop schedules,
            Sampler sampler,
            Routing routing,
            AdoptionCheck adoption,
            InstanceHealth health,
            DatabaseSetup database,
            ShutdownConfig shutdown,
            ConnectionPool trafficPool,
            @ConfigProperty(name = "quarkus.http.host-enabled", defaultValue = "true") boolean httpEnabled,
            @ConfigProperty(name = "quarkus.management.host-enabled", defaultValue = "true")
                    boolean managementEnabled) {
        this.runMode = runMode;
        this.identity = identity;
        this.coordinator = coordinator;
        this.locks = locks;
        this.redisCheck = redisCheck;
        this.handover = handover;
        this.dispatch = dispatch;
        this.program = program.loop();
        this.cron = cron;
        this.sessions = sessions;
        this.proxy = proxy;
        this.intake = intake;
        this.connections = connections;
        this.housekeeping = housekeeping;
        this.schedules = schedules;
        this.sampler = sampler;
        this.routing = routing;
        this.adoption = adoption;
        this.health = health;
        this.database = database;
        this.shutdown = shutdown;
        this.trafficPool = trafficPool;
        this.httpEnabled = httpEnabled;
        this.managementEnabled = managementEnabled;
    }

    /** Runs after all other CDI observers, so that an invalid configuration is rejected before anything is started. */
    void start(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) StartupEvent event,
            ServerTls tls,
            ProxiedWork work) {
        LogQueue.install();
        if (httpEnabled) {
            tls.loadForApi();
        }
        if (managementEnabled) {
            tls.loadForManagement();
        }
        if (runMode.joinsElection()) {
            proxy.start(work);
            try {
                sessions.start();
            } catch (RuntimeException e) {
                proxy.stop(); // No shutdown event follows, and development mode starts again in the same JVM.
                throw e;
            }
            LOG.progress(LogMessage.of("instance starting").with("group", identity.group()));
            database.start(ServiceLifecycle::exitOnDatabaseTimeout);
            // onListening() is not called without HTTP, or after a live reload, which keeps the server running.
            if (!httpEnabled || developmentMode) {
                startServices();
            }
        }
    }

    void onListening(@ObservesAsync HttpServerStart event) {
        startServices();
    }

    void onListening(@ObservesAsync HttpsServerStart event) {
        startServices();
    }

    /**
     * Starts the services. If HTTP is enabled, this is called only after the server is listening, so that an instance
     * that cannot bind its port never joins the election.
     */
    private synchronized void startServices() {
        if (!runMode.joinsElection() || started || stopping) {
            return;
        }
        started = true;
        if (!httpEnabled && !dispatch.hasTargets() && cron.isEmpty()) {
            trafficPool.expectNoTraffic();
        }
        routing.start();
        adoption.start();
        // A handover waits for the successor's readiness probe only if traffic is routed by that probe.
        var readinessTimeout = routing.writesRouting() ? Duration.ZERO : shutdown.drainDelay();
        handover.initialize(
                new LeaderWork(dispatch, proxy, program, cron.map(CronService::work), sessions), readinessTimeout);
        coordinator.start();
        locks.start();
        redisCheck.start();
        dispatch.start();
        program.ifPresent(ProgramLoop::start);
        cron.ifPresent(CronService::start);
        schedules.start();
        if (httpEnabled || managementEnabled) { // Otherwise, the metrics cannot be scraped.
            sampler.start();
        }
        var _ = coordinator.joined().thenRun(this::startHousekeeping);
    }

    private void startHousekeeping() {
        try {
            housekeeping.start();
        } catch (RuntimeException e) {
            LOG.error(
                    LogMessage.of("cannot start the scheduler, so old rows will not be deleted; "
                            + "check the quarkus.scheduler settings"),
                    e);
        }
    }

    /** Prevents the services from starting, and returns whether they are already running. */
    private synchronized boolean markStopping() {
        stopping = true;
        return started;
    }

    /**
     * Shuts down gracefully. This runs while HTTP requests are still served, so that probes report "not ready" before
     * and while leadership is released. A leader keeps working normally until a standby is available.
     */
    void shutDownGracefully(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownDelayInitiatedEvent event)
            throws InterruptedException {
        boolean wasStarted = markStopping();
        if (wasStarted) {
            // In development mode, these handlers would outlive a live reload, and Ctrl-C would stop working.
            if (!developmentMode) {
                List.of("TERM", "INT").forEach(name -> SystemSignals.handle(name, this::onRepeatedShutdownSignal));
            }
            proxy.beginShutdown();
            boolean wasLeader = handover.shutDown(shutdown.stepDownDelay(), shutdown.awaitSuccessor());
            awaitRouting(wasLeader);
            proxy.finishRequests();
            intake.drain(); // Finishes the webhook requests that are still in progress.
            // Serve requests on open connections until all of them are closed. A live reload keeps them open.
            if (!developmentMode) {
                connections.drain();
            }
        }
    }

    /** Keeps serving until traffic is routed to the successor. */
    private void awaitRouting(boolean wasLeader) throws InterruptedException {
        // Present if this process is exiting under --exit-on-failure, because its program has failed.
        var failure = program.flatMap(ProgramLoop::failureExit);
        if (failure.isPresent() && !failure.get().termEnded()) {
            return; // No standby has taken over, so waiting would only delay the restart.
        }
        routing.drain(wasLeader ? shutdown.drainDelay() : Duration.ZERO);
        if (failure.isPresent()) {
            // The pod is not being deleted, so only a failing readiness probe removes it from the Services that include
            // standbys. Failing the probe earlier would leave a Service for the leader without an endpoint.
            health.leaveServices();
            Thread.sleep(shutdown.drainDelay());
        }
        if (routing.writesRouting()) {
            proxy.awaitRerouting();
        }
    }

    /** Speeds up the shutdown on a second SIGTERM or SIGINT, which the JVM would otherwise ignore. */
    private void onRepeatedShutdownSignal() {
        handover.cancelWaits();
        proxy.cancelWaits();
        program.ifPresent(ProgramLoop::kill);
        cron.ifPresent(service -> service.work().interrupt());
        sessions.stopWaiting();
    }

    /**
     * Stops all components before their dependencies are closed. Stopping the program and leaving the election have no
     * effect if {@link #shutDownGracefully} has already done both. The dispatcher extends the claims of open deliveries
     * until this point.
     */
    void stop(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent event)
            throws InterruptedException {
        boolean wasStarted = markStopping();
        if (wasStarted) {
            adoption.stop();
            dispatch.stop();
            if (program.isPresent()) {
                program.get().stop();
            }
            if (cron.isPresent()) {
                cron.get().stop();
            }
            handover.leaveElection();
            intake.stop();
            coordinator.close();
            locks.stop();
            schedules.stop();
            sampler.stop();
            housekeeping.stop();
        }
        proxy.stop();
        sessions.stop();
        database.stop();
        ConsoleOutput.beginExit();
    }

    private static void exitOnDatabaseTimeout() {
        LOG.fatal("exiting because the database did not become ready within incumbent.schema.give-up-after");
        Quarkus.asyncExit(1);
    }
}
