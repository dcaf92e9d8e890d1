package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.platform.tls.TlsMaterial;
import io.incumbent.platform.tls.UnderscoreHostTls;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import jdk.net.ExtendedSocketOptions;

/**
 * A pool of connections to a target, for one set of resolved addresses and one version of the TLS files. It is confined
 * to the event loop of its {@link TargetClient}.
 */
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
    private final Set<HttpConnection> neverUsedConnections = new HashSet<>();
    private int activeRequests;
    private boolean retired;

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
                .setTcpKeepAlive(true)
                .setSslEngineOptions(new JdkSSLEngineOptions());
        tls.applyTo(options);
        UnderscoreHostTls.configure(options, route.target().host());
        // A burst of handshakes on the event loop would delay the requests of all targets.
        options.getSslEngineOptions().setUseWorkerThread(true);
        this.client = vertx.httpClientBuilder()
                .with(options)
                .with(new PoolOptions().setHttp1MaxSize(MAX_POOL_SIZE))
                .withConnectHandler(this::initializeConnection)
                .build();
    }

    /** An unsent request, on a new or a reused connection. The caller must close it when the request ends. */
    record PendingRequest(Connections pool, HttpClientRequest request, boolean reused) {

        void close() {
            pool.release();
        }
    }

    private void initializeConnection(HttpConnection connection) {
        neverUsedConnections.add(connection);
        var channel = ((ConnectionBase) connection).channel();
        if (!channel.isOpen()) {
            return; // The target has already closed it, so setting an option would throw.
        }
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
     * @return a future that fails with an {@link IOException} if all addresses fail. Its cause is the last error.
     */
    Future<PendingRequest> open(Deadline deadline) {
        var pending = openAny(failedAddresses.sortFailedLast(addresses), deadline);
        activeRequests++;
        return pending.andThen(result -> {
            if (result.failed()) {
                release();
            }
        });
    }

    private Future<PendingRequest> openAny(List<InetAddress> candidates, Deadline deadline) {
        long now = ticker.nanos();
        var address = candidates.getFirst();
        var addressDeadline = Deadline.after(deadline.remaining(now).dividedBy(candidates.size()), now);
        return createRequest(address, addressDeadline, MAX_RETRIES_AFTER_CLOSE)
                .compose(
                        request -> {
                            failedAddresses.remove(address);
                            boolean reused = !neverUsedConnections.remove(request.connection());
                            return Future.succeededFuture(new PendingRequest(this, request, reused));
                        },
                        failure -> {
                            failedAddresses.add(address);
                            return candidates.size() == 1
                                    ? Future.failedFuture(new IOException(failure))
                                    : openAny(candidates.subList(1, candidates.size()), deadline);
                        });
    }

    /**
     * Creates a request to one address. Retries if the target closes the pooled connection at the same moment, because
     * the address itself is still usable.
     */
    private Future<HttpClientRequest> createRequest(InetAddress address, Deadline deadline, int retriesLeft) {
        return client.request(requestOptions(address, deadline.remaining(ticker.nanos())))
                .recover(failure -> failure instanceof HttpClosedException && retriesLeft > 0
                        ? createRequest(address, deadline, retriesLeft - 1)
                        : Future.failedFuture(failure));
    }

    private RequestOptions requestOptions(InetAddress address, Duration timeout) {
        // The timeout of a proxy tunnel only cleans up an abandoned attempt, so it must expire after the request's.
        var tunnelTimeout = connectTimeout.plusSeconds(1);
        return route.requestOptions(address, tunnelTimeout).setConnectTimeout(Math.max(1, timeout.toMillis()));
    }

    /** Marks the pool for closing. The connections are closed when the last active request ends. */
    void retire() {
        retired = true;
        closeIfUnused();
    }

    private void release() {
        activeRequests--;
        closeIfUnused();
    }

    private void closeIfUnused() {
        if (retired && activeRequests == 0) {
            client.close();
        }
    }

    /** Discards 1xx responses, some of which Vert.x would mistake for the final response. */
    private static final class InterimResponseFilter extends ChannelInboundHandlerAdapter {

        private boolean inInterimResponse;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpResponse response) {
                inInterimResponse = response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            }
            if (inInterimResponse) {
                ReferenceCountUtil.release(message);
            } else {
                context.fireChannelRead(message);
            }
        }
    }
}
