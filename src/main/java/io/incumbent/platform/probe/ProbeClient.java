package io.incumbent.platform.probe;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ServerAddress;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Sends health checks the way Kubernetes does: each on a new connection, and without verifying certificates. */
final class ProbeClient {

    private static final int MAX_HEADER_BYTES = 256 * 1024;

    private final Vertx vertx;
    private final HttpClient http;
    private final NetClient tcp;
    private final Duration timeout;

    /** @param timeout the time limit for an entire check */
    ProbeClient(Vertx vertx, Duration timeout) {
        int millis = Math.toIntExact(timeout.toMillis());
        this.vertx = vertx;
        this.timeout = timeout;
        this.http = vertx.createHttpClient(new HttpClientOptions()
                .setKeepAlive(false)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setTrustAll(true)
                .setVerifyHost(false)
                .setConnectTimeout(millis));
        this.tcp = vertx.createNetClient(new NetClientOptions().setConnectTimeout(millis));
    }

    /** Sends a GET request, and returns the response without its body. */
    Future<HttpClientResponse> get(URI url, MultiMap headers) {
        return onAnyAddress(ServerAddress.of(url).orElseThrow(), server -> http.request(new RequestOptions()
                        .setMethod(HttpMethod.GET)
                        .setAbsoluteURI(url.toASCIIString())
                        .setTimeout(timeout.toMillis())
                        .setHeaders(headers)
                        .setServer(server))
                .compose(ProbeClient::send));
    }

    /** Opens a connection and closes it again. */
    Future<Void> connect(ServerAddress address) {
        return onAnyAddress(address, tcp::connect)
                .onSuccess(socket -> socket.exceptionHandler(_ -> {}).close())
                .mapEmpty();
    }

    /** Waits for a check, which fails if it has no result in time. */
    Probe.Result await(Future<Probe.Result> check) throws InterruptedException {
        try {
            return check.toCompletionStage().toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return describeFailure(e);
        } catch (ExecutionException e) {
            return describeFailure(Optional.ofNullable(e.getCause()).orElse(e));
        }
    }

    private <T> Future<T> onAnyAddress(ServerAddress server, Function<SocketAddress, Future<T>> attempt) {
        return vertx.executeBlocking(() -> List.of(InetAddress.getAllByName(server.host())), false)
                .compose(addresses -> tryInTurn(addresses, server.port(), attempt));
    }

    /** For example, {@code localhost} has an IPv4 and an IPv6 address, and a server may listen on only one of them. */
    static <T> Future<T> tryInTurn(List<InetAddress> addresses, int port, Function<SocketAddress, Future<T>> attempt) {
        Future<T> result = Future.failedFuture("the host has no IP address");
        for (var address : addresses) {
            result =
                    result.recover(_ -> attempt.apply(SocketAddress.inetSocketAddress(port, address.getHostAddress())));
        }
        return result;
    }

    /** Closes the connection without reading the body, and ignores the error that this causes. */
    private static Future<HttpClientResponse> send(HttpClientRequest request) {
        return request.send()
                .onSuccess(response -> response.exceptionHandler(_ -> {}))
                .onComplete(_ -> request.connection().close());
    }

    private Probe.Result describeFailure(Throwable cause) {
        return new Probe.Failed(
                cause instanceof TimeoutException
                        ? "no response within " + DurationText.of(timeout)
                        : "no response (" + LogText.excerpt(String.valueOf(cause.getMessage())) + ")");
    }
}
