package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Ticker;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsSettingNames;
import io.incumbent.webhook.dispatch.delivery.http.Connections.PendingRequest;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NoResponse;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NotConnected;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.NotPermitted;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.impl.ContextInternal;
import io.vertx.core.impl.VertxInternal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Sends requests to one target. The caller is responsible for limiting concurrency.
 *
 * <p>All requests and connections use one event loop, so a request changes threads only once and needs no locks.
 */
public final class TargetClient {

    public static final TlsSettingNames TLS_SETTINGS = TlsSettingNames.withPrefix("incumbent.delivery");

    private static final Log LOG = Log.of(TargetClient.class);

    /** Resolves a host name, like {@link InetAddress#getAllByName}. */
    @FunctionalInterface
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Route route;
    private final Duration connectTimeout;
    private final ContextInternal eventLoop;
    private final CurrentConnections connections;

    private record Request(Map<String, String> headers, Buffer body, Duration timeout, BooleanSupplier maySend) {}

    /** @param connectTimeout the total time allowed for the DNS lookup, the TCP connection, and the TLS handshake */
    public TargetClient(Route route, TlsFiles tls, Duration connectTimeout, Vertx vertx, Ticker ticker) {
        this(route, tls, connectTimeout, vertx, ticker, InetAddress::getAllByName);
    }

    TargetClient(Route route, TlsFiles tls, Duration connectTimeout, Vertx vertx, Ticker ticker, Resolver resolver) {
        this.route = route;
        this.connectTimeout = connectTimeout;
        this.eventLoop = ((VertxInternal) vertx).createEventLoopContext();
        this.connections =
                new CurrentConnections(route, new ReloadingTls(tls), connectTimeout, eventLoop, ticker, resolver);
        if (!route.target().secure()) {
            tls.unusedWarning("the delivery target " + route.target().name()).ifPresent(LOG::warn);
        }
    }

    /**
     * Sends a request without blocking. The result completes on the event loop, once the complete response has arrived
     * or the request has failed. It completes exceptionally only after an internal error.
     *
     * @param headers all headers except Host and Content-Length, in printable ASCII
     * @param timeout the time allowed from sending the request to the end of the response
     * @param maySend checked once a connection is available, immediately before the request is sent. It must not block.
     */
    public CompletableFuture<SendResult> send(
            Map<String, String> headers, byte[] body, Duration timeout, BooleanSupplier maySend) {
        var request = new Request(headers, Buffer.buffer(body), timeout, maySend);
        var result = new CompletableFuture<SendResult>();
        afterPendingReads(() -> {
            try {
                sendWhenConnected(request, connections.open())
                        .map(route::attribute)
                        .onComplete(result::complete, result::completeExceptionally);
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /**
     * Runs the task after the event loop has polled its sockets again. Bytes that a target has sent after its response
     * then close their connection, instead of being taken for the response to the next request.
     */
    private void afterPendingReads(Runnable task) {
        Runnable onContext = () -> eventLoop.runOnContext(_ -> task.run());
        // Netty runs a task that is scheduled from within another task only in its next iteration.
        eventLoop.runOnContext(_ -> {
            var _ = eventLoop.nettyEventLoop().schedule(onContext, 0, TimeUnit.NANOSECONDS);
        });
    }

    private Future<SendResult> sendWhenConnected(Request request, Future<PendingRequest> connection) {
        return connection.compose(pending -> sendOn(pending, request), onIoException(this::notConnected));
    }

    /** Opens a connection for a resend. It discards pooled ones, because the target has probably closed them all. */
    private Future<PendingRequest> openNewConnection() {
        return connections.open().compose(pending -> {
            if (!pending.reused()) {
                return Future.succeededFuture(pending);
            }
            pending.request().connection().close();
            pending.close();
            // A pooled connection is returned synchronously, so a direct call could overflow the stack.
            var later = Promise.<Void>promise();
            eventLoop.runOnContext(later::complete);
            return later.future().compose(_ -> openNewConnection());
        });
    }

    private Future<SendResult> notConnected(IOException failure) {
        return Future.succeededFuture(new NotConnected(
                failure.getCause() instanceof TimeoutException
                        ? "connection timed out after " + DurationText.of(connectTimeout)
                        : "connection failed: " + FailureText.of(failure)));
    }

    /**
     * Sends a request. If a reused connection is closed before the response starts, this resends the request once on a
     * new connection. A resend does not count as a separate attempt.
     */
    private Future<SendResult> sendOn(PendingRequest pending, Request request) {
        // Within compose, an exception from exchange fails the future, so the pending request is always closed.
        return Future.succeededFuture(pending.request())
                .compose(httpRequest -> exchange(httpRequest, request))
                .andThen(_ -> pending.close())
                .recover(onIoException(closed -> pending.reused()
                        ? sendWhenConnected(request, openNewConnection()).map(TargetClient::afterResend)
                        : Future.succeededFuture(NoResponse.of("no response", closed))));
    }

    /** If the resend was not sent, reports a missing response, because the target may have processed the original. */
    private static SendResult afterResend(SendResult result) {
        return switch (result) {
            case NotConnected(var reason) ->
                new NoResponse(
                        "no response: the connection was closed, and the request could not be resent (" + reason + ")");
            case NotPermitted _ ->
                new NoResponse("no response: the connection was closed, and this instance"
                        + " was no longer allowed to resend the request");
            case SendResult.Response _, NoResponse _ -> result;
        };
    }

    /** Returns a failure handler for I/O errors. Any other failure is an internal error and is passed on. */
    private static Function<Throwable, Future<SendResult>> onIoException(
            Function<IOException, Future<SendResult>> handler) {
        return failure -> failure instanceof IOException e ? handler.apply(e) : Future.failedFuture(failure);
    }

    /**
     * Sends the request on its connection and reads the response.
     *
     * @return a future that fails with an {@link IOException} if the connection was closed before the response started
     */
    private Future<SendResult> exchange(HttpClientRequest httpRequest, Request request) {
        httpRequest.exceptionHandler(_ -> {}); // Errors are handled through the response, which fails too.
        request.headers().forEach(httpRequest::putHeader);
        httpRequest.putHeader(HttpHeaders.HOST, route.target().authority());
        if (!request.maySend().getAsBoolean()) {
            httpRequest.reset();
            return Future.succeededFuture(new NotPermitted());
        }

        var head = httpRequest.response();
        var response = head.compose(ResponseReader::readFully)
                .timeout(request.timeout().toMillis(), TimeUnit.MILLISECONDS);
        var written = httpRequest.end(request.body());
        return response.transform(result -> {
            // A target may respond without reading the whole request. The connection cannot be reused then either.
            if (result.failed() || !written.succeeded()) {
                httpRequest.connection().close();
            }
            return result.succeeded()
                    ? Future.succeededFuture(result.result())
                    : noResponse(result.cause(), head.succeeded(), request.timeout());
        });
    }

    private static Future<SendResult> noResponse(Throwable cause, boolean responseStarted, Duration timeout) {
        var problem = responseStarted ? "no complete response" : "no response";
        if (cause instanceof TimeoutException) {
            return Future.succeededFuture(new NoResponse(problem + " within " + DurationText.of(timeout)));
        }
        return responseStarted
                ? Future.succeededFuture(NoResponse.of(problem, cause))
                : Future.failedFuture(new IOException(cause)); // This failure lets sendOn decide whether to resend.
    }
}
