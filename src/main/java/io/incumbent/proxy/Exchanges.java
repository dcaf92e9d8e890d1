package io.incumbent.proxy;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.time.Deadline;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger.Level;

/**
 * Dispatches incoming requests, and queues them while no route is available. A request is retried only if the proxy
 * has not written any of it, or if the receiving proxy rejected it with HTTP 421 before passing it on.
 */
final class Exchanges implements Exchange.Listener {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(25);

    /** The leader returns a forwarded request after this time, so that the sender can enforce its wait timeout. */
    private static final Duration MAX_FORWARDED_WAIT = Duration.ofSeconds(1);

    /** Requests up to this size are admitted even while stalled uploads hold most of the memory. */
    private static final int SMALL_BODY_BYTES = 4096;

    private final Vertx vertx;
    private final HttpClient client;
    private final Routes routes;
    private final SentRequests sent;
    private final ClientConnections connections;
    private final InstanceIdentity identity;
    private final Limits limits;
    private final RateLimitedLog log = new RateLimitedLog(Log.of(ProxyService.class), System::nanoTime);

    private final WaitQueue<Exchange> queue = new WaitQueue<>();
    private Duration waitTimeout;
    private int open;
    private boolean pollScheduled;
    private long lastArrival = System.nanoTime() - Duration.ofDays(1).toNanos();
    private Optional<Route> failedRoute = Optional.empty();
    private Deadline retryAt = new Deadline(System.nanoTime());
    private String lastError = "";

    Exchanges(
            Vertx vertx,
            HttpClient client,
            Routes routes,
            SentRequests sent,
            ClientConnections connections,
            InstanceIdentity identity,
            Limits limits,
            Duration waitTimeout) {
        this.vertx = vertx;
        this.client = client;
        this.routes = routes;
        this.sent = sent;
        this.connections = connections;
        this.identity = identity;
        this.limits = limits;
        this.waitTimeout = waitTimeout;
    }

    void handle(HttpServerRequest request) {
        lastArrival = System.nanoTime();
        connections.of(request).ifPresent(connection -> {
            var exchange = new Exchange(request, connection, this);
            open++;
            // Responding from a separate task keeps pipelined requests from nesting on the stack.
            rejectionOf(request)
                    .ifPresentOrElse(
                            rejection -> vertx.runOnContext(_ -> exchange.fail(rejection)),
                            () -> connectOrWait(exchange));
        });
    }

    private Optional<Rejection> rejectionOf(HttpServerRequest request) {
        var nonce = request.getHeader(Headers.FORWARDED);
        if (!Headers.isSupported(request)) {
            return Optional.of(Rejection.UNSUPPORTED);
        } else if (nonce != null && !nonce.endsWith(identity.nonce())) {
            return Optional.of(Rejection.RETURNED);
        } else if (request.headers().contains(Headers.PROXY, identity.instance(), false)) {
            return Optional.of(Rejection.LOOP);
        }
        return open > limits.requests() || (connections.isLowOnMemory() && Headers.mayExceed(request, SMALL_BODY_BYTES))
                ? Optional.of(Rejection.OVERLOADED)
                : Optional.empty();
    }

    private void connectOrWait(Exchange exchange) {
        usableRoute()
                .filter(route -> route instanceof Route.Local || !exchange.isForwarded())
                .ifPresentOrElse(route -> connect(exchange, route), () -> await(exchange));
    }

    private Optional<Route> usableRoute() {
        return routes.current()
                .filter(it -> retryAt.hasPassed(System.nanoTime()) || !failedRoute.equals(Optional.of(it)));
    }

    private void connect(Exchange exchange, Route route) {
        var address = route.address();
        client.request(new RequestOptions()
                        .setServer(address)
                        .setHost(address.host())
                        .setPort(address.port()))
                .onComplete(
                        outbound -> onConnected(exchange, route, outbound),
                        error -> onConnectFailed(exchange, route, error));
    }

    private void onConnectFailed(Exchange exchange, Route route, Throwable error) {
        if (route instanceof Route.Local
                && error instanceof ConnectException
                && !(error instanceof ConnectTimeoutException)) {
            sent.closeStreams(); // A server that has closed its port waits for them, and keeps the term meanwhile.
        }
        onAttemptFailed(exchange, route, Causes.message(error));
    }

    /** Checks the route again, because the term may have ended or a handover may have begun in the meantime. */
    private void onConnected(Exchange exchange, Route route, HttpClientRequest outbound) {
        outbound.exceptionHandler(_ -> {}); // The response reports the same errors.
        if (exchange.isAnswered()
                || !routes.current().equals(Optional.of(route))
                || !ProxyTransport.channelOf(outbound.connection()).isActive()) {
            outbound.reset();
            await(exchange);
            return;
        }
        sent.add(exchange, route);
        try {
            exchange.send(outbound, route);
        } catch (RuntimeException _) { // Netty accepts some request lines and headers that it refuses to send.
            exchange.fail(Rejection.NO_RESPONSE);
        }
    }

    @Override
    public void onReturned(Exchange exchange) {
        sent.remove(exchange)
                .ifPresent(route -> onAttemptFailed(exchange, route, route.address() + " has no active application"));
    }

    private void onAttemptFailed(Exchange exchange, Route route, String error) {
        failedRoute = Optional.of(route);
        retryAt = Deadline.after(RETRY_DELAY, System.nanoTime());
        lastError = error;
        await(exchange);
    }

    private void await(Exchange exchange) {
        if (!exchange.isAnswered()) {
            queue.add(exchange);
            schedulePoll();
        }
    }

    private void schedulePoll() {
        if (!pollScheduled && !queue.isEmpty()) {
            pollScheduled = true;
            vertx.setTimer(POLL_INTERVAL.toMillis(), _ -> poll());
        }
    }

    private void poll() {
        pollScheduled = false;

        routes.refresh();
        for (var exchange : queue.waiting()) {
            if (exchange.isForwarded() && (!routes.isLeader() || exchange.isOlderThan(MAX_FORWARDED_WAIT))) {
                exchange.fail(Rejection.RETURNED);
            } else if (exchange.isOlderThan(waitTimeout)) {
                exchange.fail(reasonForTimeout());
            }
        }
        release();
        schedulePoll();
    }

    private void release() {
        if (usableRoute().isPresent()) {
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

    @Override
    public void onRejected(Rejection rejection) {
        var message = LogMessage.of("the proxy failed a request because " + rejection.reason());
        if (rejection == Rejection.APPLICATION_UNREACHABLE || rejection == Rejection.LEADER_UNREACHABLE) {
            log.log(Level.WARN, rejection.name(), message.with("error", lastError), null);
        } else if (rejection != Rejection.RETURNED) {
            log.log(Level.WARN, rejection.name(), message, null);
        }
    }

    @Override
    public void onFinished(Exchange exchange) {
        open--;
        if (queue.remove(exchange)) {
            vertx.runOnContext(_ -> release());
        }
        var _ = sent.remove(exchange);
    }

    /** Returns whether no request is waiting, and none has arrived for the given time. */
    boolean isQuietFor(Duration duration) {
        return queue.isEmpty() && System.nanoTime() - lastArrival >= duration.toNanos();
    }

    /** Rejects all requests that are waiting or would have to wait. */
    void stopWaiting() {
        waitTimeout = Duration.ZERO;
    }
}
