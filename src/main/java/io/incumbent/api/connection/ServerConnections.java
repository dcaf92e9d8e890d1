package io.incumbent.api.connection;

import io.incumbent.election.Leadership;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import io.netty.channel.Channel;
import io.quarkus.vertx.http.ManagementInterface;
import io.quarkus.vertx.http.runtime.security.SecurityHandlerPriorities;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Closes webhook connections to an instance that is no longer the leader, so that senders reconnect to the new leader.
 * A load balancer picks an instance only when a connection is opened, so a sender with a persistent connection would
 * otherwise receive "not the leader" forever.
 *
 * <p>A connection is closed only when it is idle or after a response with {@code Connection: close}, so that no
 * in-flight request loses its response.
 */
@Singleton
public class ServerConnections {

    /** Matches {@code /signals} and {@code /signals/SOURCE}, but not the queue's own endpoints at that level. */
    private static final Pattern INTAKE_PATH = Pattern.compile("/signals(/(?!(claims|retry)/*$)[^/]+)?/*");

    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);

    /** Limits draining to 5 seconds, which is about the request timeout of a typical webhook sender. */
    private static final int MAX_DRAIN_TICKS = 50;

    private final Vertx vertx;
    private final Leadership leadership;
    private final ConnectionLimits limits;
    private final Map<Channel, OpenConnection> openConnections = new ConcurrentHashMap<>();
    private final boolean standbysStoreSignals;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile boolean draining;

    ServerConnections(Vertx vertx, Leadership leadership, ConnectionLimits limits, SignalsConfig config) {
        this.vertx = vertx;
        this.leadership = leadership;
        this.limits = limits;
        this.standbysStoreSignals = config.standbyPolicy() == StandbyPolicy.STORE;
    }

    /** Tracks connections before any other route runs, and counts a request's memory before authentication. */
    void install(@Observes Router router) {
        router.route().order(Integer.MIN_VALUE).handler(this::track);
        router.route().order(-SecurityHandlerPriorities.AUTHENTICATION - 1).handler(context -> {
            MemoryMeter.of(channel(context)).ifPresent(meter -> meter.onFrameworkRequest(context.request()));
            context.next();
        });
    }

    void installOnManagementPort(@Observes ManagementInterface management) {
        management.router().route().order(Integer.MIN_VALUE).handler(context -> {
            limits.getOrCreateTracker(channel(context)).onRequest(context);
            context.next();
        });
    }

    private void track(RoutingContext context) {
        var channel = channel(context);
        boolean isNew = !openConnections.containsKey(channel);
        var connection = openConnections.computeIfAbsent(channel, limits::getOrCreateTracker);
        if (isNew) {
            channel.closeFuture().addListener(_ -> openConnections.remove(channel));
        }
        connection.onRequest(context);
        context.addHeadersEndHandler(_ -> beforeResponse(context, connection));
        context.next();
    }

    private static Channel channel(RoutingContext context) {
        return ((ConnectionBase) context.request().connection()).channel();
    }

    private void beforeResponse(RoutingContext context, OpenConnection connection) {
        boolean isWebhook = isWebhook(context);
        boolean servedAsLeader = isWebhook && leadership.term().isPresent();
        if (servedAsLeader) {
            connection.servedAsLeader = true;
            scheduleLeadershipCheck();
        }
        boolean senderShouldFindLeader = isWebhook && !servedAsLeader && !standbysStoreSignals;
        if (draining || senderShouldFindLeader) {
            connection.closeAfterResponse = true;
            if (context.request().version() != HttpVersion.HTTP_2) { // HTTP/2 forbids this header.
                context.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            }
        }
    }

    /** Returns whether the request is a POST to a webhook path, with or without a trailing slash. */
    private static boolean isWebhook(RoutingContext context) {
        var path = context.normalizedPath(); // The most common path is compared directly, to skip the pattern.
        return context.request().method().equals(HttpMethod.POST)
                && (path.equals("/signals") || INTAKE_PATH.matcher(path).matches());
    }

    /**
     * Schedules a check for lost leadership. The timer runs only while webhook connections to the leader are open, so
     * an idle instance does no work.
     */
    private void scheduleLeadershipCheck() {
        if (!standbysStoreSignals && checkScheduled.compareAndSet(false, true)) {
            vertx.setTimer(TICK_INTERVAL.toMillis(), _ -> checkLeadership());
        }
    }

    /** Runs once per tick. While this instance is not the leader, a connection closes after a few idle ticks. */
    private void checkLeadership() {
        checkScheduled.set(false);
        var leaderConnections = openConnections.values().stream()
                .filter(connection -> connection.servedAsLeader)
                .toList();
        if (leadership.term().isEmpty()) {
            leaderConnections.forEach(OpenConnection::onIdleTick);
        }
        if (!leaderConnections.isEmpty()) {
            scheduleLeadershipCheck();
        }
    }

    /**
     * Stops accepting connections and blocks until all open ones are closed, for at most 5 seconds. A request on an
     * open connection is still served, and the connection is closed afterward.
     */
    public void drain() throws InterruptedException {
        draining = true;
        limits.closeMainPort();
        // Wait for at least one tick, because a newly accepted connection is not tracked until its first request.
        for (int tick = 0; tick < MAX_DRAIN_TICKS && (tick == 0 || !openConnections.isEmpty()); tick++) {
            openConnections.values().forEach(OpenConnection::onIdleTick);
            Thread.sleep(TICK_INTERVAL);
        }
    }
}
