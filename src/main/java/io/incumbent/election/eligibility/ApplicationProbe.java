package io.incumbent.election.eligibility;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ServerAddress;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Checks an application's health the way a Kubernetes HTTP probe does: it sends a GET request on a new connection and
 * does not verify the certificate. Redirects are not followed, because they could point to another host.
 */
public final class ApplicationProbe implements Callable<Optional<String>> {

    private final Vertx vertx;
    private final HttpClient client;
    private final URI url;
    private final String host;
    private final Duration timeout;

    /**
     * Creates a probe for the given URL.
     *
     * @param timeout the time limit for the entire check
     * @throws ConfigurationException if the URL is not a valid HTTP or HTTPS URL
     */
    public ApplicationProbe(Vertx vertx, URI url, Duration timeout) {
        ConfigRules.requireSingleUrl("incumbent.application.health-url", url.toString());
        if (!ConfigRules.isHttpUrl(url)) {
            throw new ConfigurationException("incumbent.application.health-url is "
                    + LogText.withoutCredentials(url.toString())
                    + ": it must be an http or https URL with a host and no username, password or fragment,"
                    + " for example http://localhost:8081/health");
        }
        this.vertx = vertx;
        this.url = url;
        this.host = ServerAddress.of(url).orElseThrow().host();
        this.timeout = timeout;
        this.client = vertx.createHttpClient(new HttpClientOptions()
                .setKeepAlive(false)
                .setTrustAll(true)
                .setVerifyHost(false)
                .setConnectTimeout(Math.toIntExact(timeout.toMillis())));
    }

    /** Runs the check and blocks until it completes. Returns the problem, or empty if the application is healthy. */
    @Override
    public Optional<String> call() throws InterruptedException {
        var status = vertx.executeBlocking(() -> InetAddress.getAllByName(host), false)
                .compose(this::requestStatus);
        try {
            var response = status.toCompletionStage().toCompletableFuture();
            return problemFor(response.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return describeFailure(e);
        } catch (ExecutionException e) {
            return describeFailure(Optional.ofNullable(e.getCause()).orElse(e));
        }
    }

    /**
     * Tries each address in turn until one responds. For example, {@code localhost} has an IPv4 and an IPv6 address,
     * and the application may listen on only one of them.
     */
    Future<Integer> requestStatus(InetAddress... addresses) {
        var request = new RequestOptions()
                .setMethod(HttpMethod.GET)
                .setAbsoluteURI(url.toASCIIString())
                .setTimeout(timeout.toMillis())
                .putHeader("User-Agent", "incumbent");
        Future<Integer> status = Future.failedFuture("the host has no IP address");
        for (var address : addresses) {
            var server = SocketAddress.inetSocketAddress(request.getPort(), address.getHostAddress());
            status = status.recover(_ -> client.request(new RequestOptions(request).setServer(server))
                    .compose(ApplicationProbe::send));
        }
        return status;
    }

    private Optional<String> describeFailure(Throwable cause) {
        return Optional.of(
                cause instanceof TimeoutException
                        ? "no response within " + DurationText.of(timeout)
                        : "no response (" + LogText.excerpt(String.valueOf(cause.getMessage())) + ")");
    }

    /**
     * Sends the request, then closes the connection without reading the body. Ignores the error caused by closing it
     * early.
     */
    private static Future<Integer> send(HttpClientRequest request) {
        return request.send()
                .onSuccess(response -> response.exceptionHandler(_ -> {}))
                .map(HttpClientResponse::statusCode)
                .onComplete(_ -> request.connection().close());
    }

    private static Optional<String> problemFor(int status) {
        return switch (status / 100) {
            case 2 -> Optional.empty();
            case 3 -> Optional.of("HTTP " + status + " (redirects are not followed)");
            default -> Optional.of("HTTP " + status);
        };
    }

    /** Returns the URL without its query string, which may contain a secret. */
    @Override
    public String toString() {
        return LogText.withoutParameters(url.toString());
    }
}
