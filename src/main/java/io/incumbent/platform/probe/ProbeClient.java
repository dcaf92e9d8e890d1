package io.incumbent.platform.probe;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ServerAddress;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends health checks the way Kubernetes does: each on a new connection, and without verifying certificates. */
final class ProbeClient {

    /** The kubelet's limit for the requests of one check, which includes the redirects. */
    static final int MAX_REQUESTS = 10;

    /** The kubelet reads this much of a response. */
    private static final int MAX_BODY_BYTES = 10 * 1024;

    private static final int MAX_HEADER_BYTES = 256 * 1024;

    private final Vertx vertx;
    private final HttpClient http;
    private final NetClient tcp;
    private final Duration timeout;
    private final Resolver resolver;

    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /** @param timeout the time limit for an entire check */
    ProbeClient(Vertx vertx, Duration timeout) {
        this(vertx, timeout, InetAddress::getAllByName);
    }

    ProbeClient(Vertx vertx, Duration timeout, Resolver resolver) {
        int millis = Math.toIntExact(timeout.toMillis());
        this.vertx = vertx;
        this.timeout = timeout;
        this.resolver = resolver;
        this.http = vertx.createHttpClient(new HttpClientOptions()
                .setKeepAlive(false)
                .setMaxPoolSize(MAX_REQUESTS)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setTrustAll(true)
                .setVerifyHost(false)
                .setConnectTimeout(millis));
        this.tcp = vertx.createNetClient(new NetClientOptions().setConnectTimeout(millis));
    }

    /**
     * Runs an HTTP check. Many servers log an error if they cannot finish a response, so short bodies are read to their
     * end before the connections are closed. This reading stops at the check's timeout, and never changes the result.
     */
    Probe.Result checkHttp(Function<Requests, Future<Probe.Result>> check) throws InterruptedException {
        var requests = new Requests();
        try {
            return await(check.apply(requests), requests::allBodiesRead);
        } finally {
            requests.checkEnded.complete();
        }
    }

    /** Opens a connection and closes it again. */
    Probe.Result checkTcp(ServerAddress address) throws InterruptedException {
        var connected = onAnyAddress(address, tcp::connect)
                .onSuccess(socket -> socket.exceptionHandler(_ -> {}).close());
        return await(connected.map(Probe.PASSED), Future::succeededFuture);
    }

    /** The requests of one check. */
    final class Requests {

        private final List<Future<Void>> bodies = new CopyOnWriteArrayList<>();
        private final Promise<Void> checkEnded = Promise.promise();

        /** Sends a GET request, and returns the response as soon as its headers have arrived. */
        Future<HttpClientResponse> get(URI url, MultiMap headers) {
            return onAnyAddress(
                    ServerAddress.of(url).orElseThrow(),
                    server -> http.request(new RequestOptions()
                                    .setMethod(HttpMethod.GET)
                                    .setAbsoluteURI(url.toASCIIString())
                                    .setTimeout(timeout.toMillis())
                                    .setHeaders(headers)
                                    .setServer(server))
                            .compose(this::send));
        }

        private Future<HttpClientResponse> send(HttpClientRequest request) {
            return request.send().andThen(result -> {
                var body = result.succeeded() ? discardBody(result.result()) : Future.<Void>succeededFuture();
                bodies.add(body);
                Future.any(body, checkEnded.future())
                        .onComplete(_ -> request.connection().close());
            });
        }

        private Future<?> allBodiesRead() {
            return Future.join(bodies);
        }
    }

    /** Succeeds when the body has ended, has failed, or has turned out to be long. */
    private static Future<Void> discardBody(HttpClientResponse response) {
        var done = Promise.<Void>promise();
        var length = new AtomicLong();
        response.exceptionHandler(_ -> done.tryComplete())
                .endHandler(_ -> done.tryComplete())
                .handler(chunk -> {
                    if (length.addAndGet(chunk.length()) > MAX_BODY_BYTES) {
                        done.tryComplete();
                    }
                });
        return done.future();
    }

    /** Waits for the check and its cleanup until the timeout. An unfinished cleanup does not affect the result. */
    private Probe.Result await(Future<Probe.Result> check, Supplier<Future<?>> cleanup) throws InterruptedException {
        var result = check.otherwise(this::describeFailure);
        var done = new CountDownLatch(1);
        result.onComplete(_ -> cleanup.get().onComplete(_ -> done.countDown()));
        var _ = done.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        return result.succeeded() ? result.result() : describeFailure(new TimeoutException());
    }

    private <T> Future<T> onAnyAddress(ServerAddress server, Function<SocketAddress, Future<T>> attempt) {
        return vertx.executeBlocking(() -> List.of(resolver.resolve(server.host())), /* ordered= */ false)
                .compose(addresses -> tryInTurn(Objects.requireNonNull(addresses), server.port(), attempt));
    }

    /** For example, {@code localhost} has an IPv4 and an IPv6 address, and a server may listen on only one of them. */
    private static <T> Future<T> tryInTurn(
            List<InetAddress> addresses, int port, Function<SocketAddress, Future<T>> attempt) {
        Future<T> result = Future.failedFuture("the host has no IP address");
        for (var address : addresses) {
            result =
                    result.recover(_ -> attempt.apply(SocketAddress.inetSocketAddress(port, address.getHostAddress())));
        }
        return result;
    }

    private Probe.Result describeFailure(Throwable cause) {
        return new Probe.Failed(
                cause instanceof TimeoutException
                        ? "no response within " + DurationText.of(timeout)
                        : "no response (" + LogText.excerpt(String.valueOf(cause.getMessage())) + ")");
    }
}
