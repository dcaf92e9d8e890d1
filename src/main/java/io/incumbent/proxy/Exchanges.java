package io.incumbent.proxy;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.time.Deadline;
import io.netty.channel.ChannelException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import java.net.BindException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches incoming requests, and queues them while no route is available. A standby <em>forwards</em> requests to
 * the leader's proxy, which <em>returns</em> one with HTTP 421 if it cannot pass it on to its application. A request is
 * retried only if it was returned or if none of it has been written.
 */
final class Exchanges {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(25);

    /** After this wait, the leader returns a forwarded request, so that it waits in the standby's queue instead. */
    private static final Duration MAX_FORWARDED_WAIT = Duration.ofMillis(250);

    /** A client that has closed its side has probably given up, so its request must not be executed much later. */
    private static final Duration MAX_HALF_CLOSED_WAIT = Duration.ofSeconds(1);

    /** A standby whose queue is half full reports that in each request that it forwards. A report lasts this long. */
    private static final Duration HALF_FULL_REPORT_LIFETIME = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final Routes routes;
    private final SentRequests sent;
    private final ProxyMemory memory;
    private final ProxyMetrics metrics;
    private final InstanceIdentity identity;
    private final Limits limits;
    private final WaitQueue<Exchange> queue = new WaitQueue<>();

    /** The requests whose client has closed its side of the connection, in the order in which that happened. */
    private final LinkedHashSet<Exchange> halfClosed = new LinkedHashSet<>();

    private Duration waitTimeout;
    private int openRequests;
    private boolean pollScheduled;
    private Deadline standbyHalfFullUntil = new Deadline(System.nanoTime());

    // The most recent failed attempt to send a request.
    private @Nullable Route failedRoute;
    private Deadline retryAt = new Deadline(System.nanoTime());
    private String lastError = "";

    Exchanges(
            EventLoop loop,
            Routes routes,
            SentRequests sent,
            ProxyMemory memory,
            ProxyMetrics metrics,
            InstanceIdentity identity,
            Limits limits,
            Duration waitTimeout) {
        this.loop = loop;
        this.routes = routes;
        this.sent = sent;
        this.memory = memory;
        this.metrics = metrics;
        this.identity = identity;
        this.limits = limits;
        this.waitTimeout = waitTimeout;
    }

    void onStarted(Exchange exchange) {
        metrics.setLoad(++openRequests, queue.size());
        var request = exchange.request();
        var rejection = request.rejectionBy(identity);
        if (rejection != null) {
            exchange.fail(rejection, "");
            return;
        }
        if (request.isFromHalfFullQueue()) {
            standbyHalfFullUntil = Deadline.after(HALF_FULL_REPORT_LIFETIME, System.nanoTime());
        }
        if (isOverRequestLimit() && !halfClosed.isEmpty()) {
            // Make room by dropping a request whose client has probably left. The abort calls onFinished immediately.
            halfClosed.getFirst().connection().abort();
        }
        long bytes = request.memoryBytes() + exchange.connection().channel().memoryBytes();
        if (isOverRequestLimit() || memory.isTooLowFor(bytes)) {
            rejectForOverload(exchange);
        } else {
            connectOrWait(exchange);
        }
    }

    private boolean isOverRequestLimit() {
        return openRequests > limits.requests();
    }

    /** A forwarded request that would have to wait here is returned instead, so that it waits at the standby. */
    private void rejectForOverload(Exchange exchange) {
        if (exchange.request().isForwarded() && (!queue.isEmpty() || !routes.isLocal())) {
            exchange.fail(Rejection.RETURNED, "");
        } else {
            var detail = isOverRequestLimit() ? "the limit is " + limits.requests() : "memory is low";
            exchange.fail(Rejection.OVERLOADED, detail);
        }
    }

    private void connectOrWait(Exchange exchange) {
        if (exchange.isAnswered()) {
            return;
        }
        var route = usableRoute();
        boolean wouldForwardTwice =
                route instanceof Route.Remote && exchange.request().isForwarded();
        if (route == null || wouldForwardTwice) {
            enqueue(exchange);
        } else {
            connect(exchange, route);
        }
    }

    /** Returns the current route, or null if there is none or it has failed within the retry delay. */
    private @Nullable Route usableRoute() {
        var route = routes.current().orElse(null);
        boolean backingOff = route != null && !retryAt.hasPassed(System.nanoTime()) && route.equals(failedRoute);
        return backingOff ? null : route;
    }

    private void connect(Exchange exchange, Route route) {
        try {
            var upstream = exchange.connection().connect(route, exchange.request());
            var _ = upstream.connected().addListener(result -> {
                if (exchange.isAnswered()) {
                    return;
                }
                if (result.isSuccess()) {
                    onConnected(exchange, upstream);
                } else {
                    onConnectFailed(exchange, route, result.cause());
                }
            });
        } catch (BindException e) { // Waiting would not help, and a backoff would also delay local clients.
            var rejection =
                    route instanceof Route.Local ? Rejection.APPLICATION_UNREACHABLE : Rejection.LEADER_UNREACHABLE;
            exchange.fail(rejection, Causes.message(e));
        } catch (UnknownHostException | ChannelException e) {
            onConnectFailed(exchange, route, e);
        }
    }

    private void onConnectFailed(Exchange exchange, Route route, Throwable error) {
        boolean portClosed = error instanceof ConnectException && !(error instanceof ConnectTimeoutException);
        if (route instanceof Route.Local && portClosed) {
            // A stopping application closes its port and then waits for its WebSockets and event streams to end. That
            // would prolong the term, so close them now.
            sent.closeStreams();
        }
        onAttemptFailed(exchange, route, Causes.message(error));
    }

    /** Checks the route again, because the term may have ended or a handover may have begun in the meantime. */
    private void onConnected(Exchange exchange, Upstream upstream) {
        if (routes.current().equals(Optional.of(upstream.route()))) {
            sent.add(exchange, upstream.route(), System.nanoTime());
            exchange.send(upstream, isQueueHalfFull());
        } else {
            enqueue(exchange);
        }
    }

    /** The leader's proxy has returned the request without passing it on, so it can be sent again. */
    void onReturned(Exchange exchange) {
        sent.remove(exchange)
                .ifPresent(route -> onAttemptFailed(exchange, route, route.address() + " has no active application"));
    }

    private void onAttemptFailed(Exchange exchange, Route route, String error) {
        failedRoute = route;
        retryAt = Deadline.after(RETRY_DELAY, System.nanoTime());
        lastError = error;
        enqueue(exchange);
    }

    private void enqueue(Exchange exchange) {
        if (!exchange.isAnswered()) {
            exchange.connection().closeUpstream();
            queue.add(exchange);
            schedulePoll();
        }
    }

    private void schedulePoll() {
        metrics.setLoad(openRequests, queue.size());
        if (!pollScheduled && !queue.isEmpty()) {
            pollScheduled = true;
            var _ = loop.schedule(this::poll, POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void poll() {
        pollScheduled = false;
        routes.refresh(loop);
        for (var exchange : queue.waiting()) {
            if (exchange.request().isForwarded() && (!routes.isLeader() || exchange.isOlderThan(MAX_FORWARDED_WAIT))) {
                exchange.fail(Rejection.RETURNED, "");
            } else if (halfClosed.contains(exchange) && exchange.isOlderThan(MAX_HALF_CLOSED_WAIT)) {
                exchange.fail(Rejection.HALF_CLOSED, "");
            } else if (exchange.isOlderThan(waitTimeout)) {
                exchange.fail(reasonForTimeout(), routes.current().isPresent() ? lastError : "");
            }
        }
        releaseQueued();
        schedulePoll();
    }

    private void releaseQueued() {
        if (usableRoute() != null) {
            queue.release(System.nanoTime()).forEach(this::connectOrWait);
        }
    }

    private Rejection reasonForTimeout() {
        return switch (routes.current().orElse(null)) {
            case Route.Local _ -> Rejection.APPLICATION_UNREACHABLE;
            case Route.Remote _ -> Rejection.LEADER_UNREACHABLE;
            case null -> routes.isLeader() ? Rejection.NOT_ACTIVE : Rejection.NO_LEADER;
        };
    }

    /** The client has either left or half-closed its connection. This may be reported more than once. */
    void onHalfClosed(Exchange exchange) {
        halfClosed.add(exchange);
    }

    void onRejected(Rejection rejection, String detail) {
        metrics.recordRejection(rejection, detail);
    }

    void onError(Throwable error) {
        metrics.recordError(error);
    }

    /** Returns false if the route's local application is stopping or stopped, so its close may truncate a response. */
    boolean isServing(Route route) {
        return routes.isServing(route);
    }

    void onFinished(Exchange exchange) {
        halfClosed.remove(exchange);
        if (queue.remove(exchange)) {
            // The queue releases only a few requests at a time. This was one of them, so the next can take its place.
            loop.execute(this::releaseQueued);
        }
        var _ = sent.remove(exchange);
        metrics.setLoad(--openRequests, queue.size());
    }

    /**
     * The queue has no capacity of its own, but can grow until the limit on open requests is reached. It is therefore
     * half full when it holds as many requests as can still be admitted, or when half the memory is used.
     */
    private boolean isQueueHalfFull() {
        return !queue.isEmpty() && (queue.size() >= limits.requests() - openRequests || memory.isHalfFull());
    }

    /** Returns whether the queue of this proxy, or of one that forwards to it, is at least half full. */
    boolean isAnyQueueHalfFull(long now) {
        return isQueueHalfFull() || !standbyHalfFullUntil.hasPassed(now);
    }

    /** Rejects all requests that are waiting or would have to wait. */
    void stopWaiting() {
        waitTimeout = Duration.ZERO;
    }
}
