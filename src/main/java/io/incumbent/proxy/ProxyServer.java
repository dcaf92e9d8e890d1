package io.incumbent.proxy;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.time.Deadline;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.impl.VertxBuilder;
import io.vertx.core.impl.VertxInternal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger.Level;

/**
 * Runs the proxy on a Vert.x instance of its own, with one event loop. It shares no thread with the Redis client or the
 * probes, and no router with the API. Other threads call its methods, which may block.
 */
final class ProxyServer {

    private static final int MAX_LINE_BYTES = 16 * 1024;
    private static final int MAX_HEADER_BYTES = 32 * 1024;

    /** Vert.x reads eight chunks of a body ahead, even while the request is waiting. */
    private static final int MAX_CHUNK_BYTES = 4096;

    /**
     * Shorter than the idle timeout of common servers. If the server closed a connection while a request was on its
     * way, that request would fail, because it is never sent again.
     */
    private static final int UPSTREAM_IDLE_SECONDS = 1;

    private static final int CONNECT_TIMEOUT_MILLIS = 2000;
    private static final int SWEEP_MILLIS = 200;
    private static final int POLL_MILLIS = 10;

    /** A stopping proxy listens until no request has arrived for this long, up to {@link #MAX_LINGER}. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(1);

    private static final Duration MAX_LINGER = Duration.ofSeconds(3);

    private final Vertx vertx;
    private final Context loop;
    private final ProxySettings settings;
    private final ProxyTarget target;
    private final Routes routes;
    private final SentRequests sent;
    private final ClientConnections connections;
    private final Exchanges exchanges;
    private volatile Optional<Deadline> drainDeadline = Optional.empty();
    private volatile boolean waitsCanceled;
    private long leaderSeenAt = System.nanoTime();

    ProxyServer(ProxySettings settings, Limits limits, InstanceIdentity identity, ProxyTarget target, Routes routes) {
        var options = new VertxOptions()
                .setEventLoopPoolSize(1)
                .setUseDaemonThread(true)
                .setMaxEventLoopExecuteTime(Long.MAX_VALUE) // A paused process is no reason to log stack traces.
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false));
        this.connections = new ClientConnections(limits);
        this.vertx = new VertxBuilder(options)
                .findTransport(new ProxyTransport(connections))
                .init()
                .vertx();
        var log = new RateLimitedLog(Log.of(ProxyService.class), System::nanoTime);
        vertx.exceptionHandler(e -> log.log(Level.WARN, "error", LogMessage.of("unexpected error in the proxy"), e));
        this.loop = ((VertxInternal) vertx).createEventLoopContext();
        this.settings = settings;
        this.target = target;
        this.routes = routes;
        this.sent = new SentRequests(routes);

        this.exchanges = new Exchanges(
                vertx,
                createClient(vertx, limits),
                routes,
                sent,
                connections,
                identity,
                limits,
                settings.waitTimeout());
    }

    private static HttpClient createClient(Vertx vertx, Limits limits) {
        return vertx.httpClientBuilder()
                .with(new HttpClientOptions()
                        .setConnectTimeout(CONNECT_TIMEOUT_MILLIS)
                        .setTcpKeepAlive(true)
                        .setKeepAliveTimeout(UPSTREAM_IDLE_SECONDS)
                        .setMaxChunkSize(4 * MAX_CHUNK_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES))
                .with(new PoolOptions()
                        .setHttp1MaxSize(limits.connections())
                        .setHttp2MaxSize(1)
                        .setCleanerPeriod(SWEEP_MILLIS))
                .withConnectHandler(UpstreamHandler::install)
                .build();
    }

    /** @throws ConfigurationException if the port cannot be opened */
    void listen() {
        var options = new HttpServerOptions()
                .setHttp2ClearTextEnabled(false)
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setTcpKeepAlive(true)
                .setMaxInitialLineLength(MAX_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setMaxChunkSize(MAX_CHUNK_BYTES);
        var listening = new CompletableFuture<>();
        loop.runOnContext(_ -> {
            vertx.setPeriodic(SWEEP_MILLIS, _ -> sweep());
            vertx.createHttpServer(options)
                    .connectionHandler(connections::add)
                    .requestHandler(exchanges::handle)
                    .listen(settings.listener().port(), settings.listener().host())
                    .onComplete(listening::complete, listening::completeExceptionally);
        });
        try {
            listening.join();
        } catch (CompletionException e) {
            close();
            throw new ConfigurationException(
                    "the proxy cannot listen on " + settings.listener() + " (" + Causes.message(e)
                            + "). Set incumbent.proxy.port to a free port, and check incumbent.proxy.host.");
        }
    }

    /** Does not block. */
    void onLeadershipChanged() {
        loop.runOnContext(_ -> sweep());
    }

    private void sweep() {
        long now = System.nanoTime();
        routes.followElection();
        if (routes.current().isPresent()) {
            leaderSeenAt = now;
        }
        sent.closeExpired(now);
        connections.closeIdle(now);
    }

    /**
     * Holds back new requests, and waits for the application to finish the others. Streams are then closed, because an
     * application that stops gracefully would wait for them.
     */
    void drain() throws InterruptedException {
        routes.setPaused(true);
        var deadline = drainDeadline.orElseGet(() -> Deadline.after(target.stopTimeout(), System.nanoTime()));
        drainDeadline = Optional.of(deadline);
        await(deadline.remaining(System.nanoTime()), () -> sent.isDrained() || target.hasEnded());
        loop.runOnContext(_ -> sent.closeStreams());
    }

    void resume() {
        drainDeadline = Optional.empty();
        routes.setPaused(false);
    }

    void beginShutdown() {
        loop.runOnContext(_ -> connections.beginShutdown());
    }

    /** Forwards the remaining requests, and returns when all connections are closed or the time is up. */
    void finishRequests() throws InterruptedException {
        await(MAX_LINGER, () -> exchanges.isQuietFor(QUIET_TIME));
        loop.runOnContext(_ -> connections.stopAccepting());
        await(Collections.max(List.of(settings.waitTimeout().plus(QUIET_TIME), target.stopTimeout())), () -> {
            sent.closeStreams();
            if (System.nanoTime() - leaderSeenAt > MAX_LINGER.toNanos()) {
                exchanges.stopWaiting(); // There may be no leader until this instance has restarted.
            }
            return connections.isEmpty();
        });
    }

    void cancelWaits() {
        waitsCanceled = true;
    }

    void close() {
        vertx.close();
    }

    /** Waits until the condition, which is evaluated on the event loop, holds. */
    private void await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        var reached = new CountDownLatch(1);
        long timer = vertx.setPeriodic(1, POLL_MILLIS, _ -> {
            if (waitsCanceled || condition.getAsBoolean()) {
                reached.countDown();
            }
        });
        try {
            var _ = reached.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            vertx.cancelTimer(timer);
        }
    }
}
