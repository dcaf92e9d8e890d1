package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsSettingNames;
import io.incumbent.webhook.dispatch.delivery.http.Connections.PendingRequest;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NoResponse;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NotConnected;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NotPermitted;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Sends requests to one target. Each request blocks a virtual thread, and the caller is responsible for limiting
 * concurrency.
 *
 * <p>The Vert.x client alone does not fail over between the addresses of a host within one connect timeout, so this
 * class resolves the host itself and {@link Connections} tries each address.
 */
public final class TargetClient {

    public static final TlsSettingNames TLS_SETTINGS = TlsSettingNames.withPrefix("incumbent.delivery");

    private static final Log LOG = Log.of(TargetClient.class);

    /** Connections are replaced this often, so that DNS changes and connection-level load balancing take effect. */
    private static final Duration POOL_LIFETIME = Duration.ofSeconds(30);

    /** Resolves a host name, like {@link InetAddress#getAllByName}. */
    @FunctionalInterface
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Route route;
    private final FailedAddresses failedAddresses;
    private final ReloadingTls tls;
    private final Duration connectTimeout;
    private final Vertx vertx;
    private final Ticker ticker;
    private final Resolver resolver;

    /** Runs DNS lookups on platform threads, because the native call would pin a virtual thread's carrier. */
    private final ExecutorService dnsExecutor = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("delivery-lookup-", 0).daemon().factory());

    private volatile Optional<CurrentPool> currentPool = Optional.empty();

    private record CurrentPool(Connections connections, Deadline deadline) {}

    /**
     * Creates a client for one target.
     *
     * @param connectTimeout the total time allowed for the DNS lookup, the TCP connection, and the TLS handshake
     */
    public TargetClient(Route route, TlsFiles tls, Duration connectTimeout, Vertx vertx, Ticker ticker) {
        this(route, tls, connectTimeout, vertx, ticker, InetAddress::getAllByName);
    }

    TargetClient(Route route, TlsFiles tls, Duration connectTimeout, Vertx vertx, Ticker ticker, Resolver resolver) {
        this.route = route;
        this.failedAddresses = new FailedAddresses(ticker);
        this.tls = new ReloadingTls(tls);
        this.connectTimeout = connectTimeout;
        this.vertx = vertx;
        this.ticker = ticker;
        this.resolver = resolver;
        if (!route.target().secure()) {
            tls.unusedWarning("the delivery target " + route.target().name()).ifPresent(LOG::warn);
        }
    }

    /**
     * Sends a request, and blocks until the complete response arrives or the request fails. Call this on a virtual
     * thread.
     *
     * @param headers all headers except Host and Content-Length, in printable ASCII
     * @param timeout the time allowed from sending the request to the end of the response
     * @param maySend checked once a connection is available, immediately before the request is sent
     */
    public SendResult send(Map<String, String> headers, byte[] body, Duration timeout, BooleanSupplier maySend) {
        return route.attribute(send(headers, body, timeout, maySend, false));
    }

    /**
     * Sends a request, and resends it once on a new connection if a pooled connection turns out to be closed.
     *
     * @param resending whether the request is being resent. A resend does not count as a separate attempt.
     */
    private SendResult send(
            Map<String, String> headers, byte[] body, Duration timeout, BooleanSupplier maySend, boolean resending) {
        PendingRequest pending;
        try {
            pending = open();
            // When one pooled connection was closed, the target has probably closed the others too.
            while (resending && pending.reused()) {
                pending.request().connection().close();
                pending.close();
                pending = open();
            }
        } catch (IOException e) {
            return new NotConnected(
                    e.getCause() instanceof TimeoutException
                            ? "connection timed out after " + DurationText.of(connectTimeout)
                            : "connection failed: " + FailureText.of(e));
        }

        try (var connection = pending) {
            return exchange(connection.request(), headers, body, timeout, maySend);
        } catch (IOException e) {
            if (!pending.reused()) {
                return new NoResponse("no response: " + FailureText.of(e));
            }
        }

        // If the resend is not possible, still count an attempt, because the target may have processed the first
        // request.
        return switch (send(headers, body, timeout, maySend, true)) {
            case NotConnected(var reason) ->
                new NoResponse(
                        "no response: the connection was closed, and the request could not be resent (" + reason + ")");
            case NotPermitted _ ->
                new NoResponse("no response: the connection was closed, and this instance"
                        + " was no longer allowed to resend the request");
            case SendResult result -> result;
        };
    }

    private PendingRequest open() throws IOException {
        var deadline = Deadline.after(connectTimeout, ticker.nanos());
        var previous = currentPool;
        var connections = getOrCreatePool(deadline);
        try {
            return connections.open(deadline);
        } catch (IOException e) {
            retire(connections);
            boolean wasCached =
                    previous.filter(pool -> pool.connections() == connections).isPresent();
            if (!wasCached || deadline.hasPassed(ticker.nanos())) {
                throw e;
            }
            // The host may have new addresses, so resolve it again.
            return getOrCreatePool(deadline).open(deadline);
        }
    }

    private Connections getOrCreatePool(Deadline deadline) throws IOException {
        var previous = currentPool;
        if (previous.filter(pool -> !pool.deadline().hasPassed(ticker.nanos())).isPresent()) {
            return previous.get().connections();
        }
        var addresses = resolve(deadline.remaining(ticker.nanos()));
        synchronized (this) {
            // Another thread may have replaced the pool during the lookup.
            if (currentPool.isEmpty() || currentPool.equals(previous)) {
                previous.ifPresent(pool -> retire(pool.connections()));
                currentPool = Optional.of(new CurrentPool(
                        new Connections(
                                route, addresses, failedAddresses, tls.current(), connectTimeout, vertx, ticker),
                        Deadline.after(POOL_LIFETIME, ticker.nanos())));
            }
            return currentPool.orElseThrow().connections();
        }
    }

    /** Stops using the given pool for new requests, if it is still the current one. */
    private synchronized void retire(Connections connections) {
        if (currentPool.filter(pool -> pool.connections() == connections).isPresent()) {
            currentPool = Optional.empty();
            connections.retire();
        }
    }

    private List<InetAddress> resolve(Duration timeout) throws IOException {
        var lookup = dnsExecutor.submit(() -> List.of(resolver.resolve(route.firstHop())));
        try {
            return lookup.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            throw new IOException(
                    "DNS lookup of " + route.firstHop() + " timed out after " + DurationText.of(connectTimeout));
        } catch (ExecutionException _) {
            throw new IOException("unknown host " + route.firstHop());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Sends the request on its connection and waits for the response.
     *
     * @throws IOException if the connection was closed before the response started
     */
    private SendResult exchange(
            HttpClientRequest request,
            Map<String, String> headers,
            byte[] body,
            Duration timeout,
            BooleanSupplier maySend)
            throws IOException {
        if (!maySend.getAsBoolean()) {
            request.reset();
            return new NotPermitted();
        }

        headers.forEach(request::putHeader);
        request.putHeader(HttpHeaders.HOST, route.target().authority());
        request.exceptionHandler(_ -> {}); // Errors are handled through the response, which fails too.
        var responseHead = request.response();
        var response =
                responseHead.compose(ResponseReader::readFully).timeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        var writeResult = request.end(Buffer.buffer(body));

        boolean reusable = false;
        try {
            var result = Blocking.await(response);
            reusable = writeResult.succeeded(); // A target may respond without reading the whole request.
            return result;
        } catch (IOException e) {
            var problem = responseHead.succeeded() ? "no complete response" : "no response";
            if (e.getCause() instanceof TimeoutException) {
                return new NoResponse(problem + " within " + DurationText.of(timeout));
            }
            if (responseHead.succeeded()) {
                return new NoResponse(problem + ": " + FailureText.of(e));
            }
            throw e;
        } finally {
            if (!reusable) {
                request.connection().close();
            }
        }
    }
}
