package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.network.UnderscoreHostTls;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.platform.tls.TlsMaterial;
import io.netty.channel.socket.nio.NioChannelOption;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.net.ExtendedSocketOptions;

/** A pool of connections to a target, for one set of resolved addresses and one version of the TLS files. */
final class Connections {

    /** Shorter than the idle timeout of most servers, which might otherwise close a connection as it is reused. */
    private static final int KEEP_ALIVE_SECONDS = 10;

    /** Shorter than the idle timeout of NAT gateways and firewalls. The kernel's default is two hours. */
    private static final int TCP_KEEPALIVE_SECONDS = 30;

    /** Limits the retries after a closed connection, in case the target closes every connection immediately. */
    private static final int MAX_RETRIES_AFTER_CLOSE = 3;

    /** Matches the highest allowed number of in-flight requests. */
    private static final int MAX_POOL_SIZE = 10_000;

    private final Route route;
    private final Duration connectTimeout;
    private final List<InetAddress> addresses;
    private final Ticker ticker;
    private final HttpClient client;
    private final FailedAddresses failedAddresses;
    private final Set<HttpConnection> newConnections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger activeRequests = new AtomicInteger();
    private volatile boolean retired;

    Connections(
            Route route,
            List<InetAddress> addresses,
            FailedAddresses failedAddresses,
            TlsMaterial tls,
            Duration connectTimeout,
            Vertx vertx,
            Ticker ticker) {
        this.route = route;
        this.failedAddresses = failedAddresses;
        this.connectTimeout = connectTimeout;
        this.addresses = addresses;
        this.ticker = ticker;
        var options = new HttpClientOptions()
                .setSsl(route.target().secure())
                .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                .setTcpKeepAlive(true);
        tls.applyTo(options);
        UnderscoreHostTls.configure(options, route.target().host());
        this.client = vertx.httpClientBuilder()
                .with(options)
                .with(new PoolOptions().setHttp1MaxSize(MAX_POOL_SIZE))
                .withConnectHandler(this::initializeConnection)
                .build();
    }

    /**
     * A request that has a connection but has not been sent yet. The caller must close it when the request ends.
     *
     * @param reused whether the connection has been used for an earlier request
     */
    record PendingRequest(Connections pool, HttpClientRequest request, boolean reused) implements AutoCloseable {

        @Override
        public void close() {
            pool.release();
        }
    }

    private void initializeConnection(HttpConnection connection) {
        newConnections.add(connection);
        var channel = ((ConnectionBase) connection).channel();
        channel.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), TCP_KEEPALIVE_SECONDS);
        channel.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), TCP_KEEPALIVE_SECONDS);
        LenientResponses.install(channel.pipeline());
        channel.pipeline()
                .addBefore("handler", null, new InterimResponseFilter())
                .addBefore("handler", null, new EarlyResponseHandler());
    }

    /**
     * Obtains a new or pooled connection for one request. Each address gets an equal share of the remaining time, so
     * that an unresponsive address leaves time for the others. Addresses that have failed before are tried last.
     *
     * @throws IOException if all addresses fail, with the error of the last one
     */
    PendingRequest open(Deadline deadline) throws IOException {
        var failure = new IOException("no address found for host " + route.firstHop());
        var candidates = failedAddresses.sortFailedLast(addresses);
        activeRequests.incrementAndGet();
        for (int i = 0; i < candidates.size(); i++) {
            long now = ticker.nanos();
            var addressDeadline = Deadline.after(deadline.remaining(now).dividedBy(candidates.size() - i), now);
            try {
                var request = createRequest(candidates.get(i), addressDeadline);
                failedAddresses.remove(candidates.get(i));
                return new PendingRequest(this, request, !newConnections.remove(request.connection()));
            } catch (IOException e) {
                failure = e;
                failedAddresses.add(candidates.get(i));
            } catch (IllegalStateException e) {
                // The pool was retired concurrently.
                failure = new IOException(e);
            }
        }
        release();
        throw failure;
    }

    /**
     * Creates a request to one address. Retries if the target closes the pooled connection at the same moment, because
     * the address itself is still usable.
     */
    private HttpClientRequest createRequest(InetAddress address, Deadline deadline) throws IOException {
        for (int retriesLeft = MAX_RETRIES_AFTER_CLOSE; ; retriesLeft--) {
            try {
                return Blocking.await(client.request(requestOptions(address, deadline.remaining(ticker.nanos()))));
            } catch (IOException e) {
                if (!(e.getCause() instanceof HttpClosedException) || retriesLeft == 0) {
                    throw e;
                }
            }
        }
    }

    private RequestOptions requestOptions(InetAddress address, Duration timeout) {
        // The tunnel's own timeout only cleans up the connection, so it must expire after the request's timeout.
        return route.requestOptions(address, connectTimeout.plusSeconds(1))
                .setConnectTimeout(Math.max(1, timeout.toMillis()));
    }

    /** Marks the pool for closing. The connections are closed when the last active request ends. */
    void retire() {
        retired = true;
        closeIfUnused();
    }

    private void release() {
        activeRequests.decrementAndGet();
        closeIfUnused();
    }

    private void closeIfUnused() {
        if (retired && activeRequests.get() == 0) {
            client.close();
        }
    }
}
