package io.incumbent.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.webhook.signal.SignalBody;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A real HTTP server that acts as a delivery target and records every request. The test supplies a script, which
 * chooses each response and can simulate failures. The script calls {@link #markProcessed} to mark a request as
 * processed.
 */
public final class HttpReceiver implements AutoCloseable {

    private final Vertx vertx;
    private final HttpServer server;
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final AtomicLong order = new AtomicLong();
    private final Map<Long, Request> pending = new ConcurrentHashMap<>();
    private final AtomicInteger maxPending = new AtomicInteger();
    private final Map<String, Request> processed = new ConcurrentHashMap<>();
    private final AtomicInteger duplicates = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger abortedResponses = new AtomicInteger();
    private volatile Function<Request, Reply> script = _ -> Reply.status(200);

    private HttpReceiver(int port) throws IOException {
        var fileSystemOptions =
                new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setFileSystemOptions(fileSystemOptions));
        server = vertx.createHttpServer()
                .connectionHandler(_ -> connections.incrementAndGet())
                .requestHandler(this::receive);
        try {
            join(server.listen(port, "127.0.0.1"));
        } catch (CompletionException e) {
            close();
            throw new IOException("cannot listen on port %d".formatted(port), e.getCause());
        }
    }

    /**
     * A received request.
     *
     * @param order its position in the order of arrival, starting at 1
     * @param receivedAt when it arrived, according to {@link System#nanoTime}
     * @param headers its headers, with lowercase names
     */
    public record Request(
            long order, long receivedAt, String path, Map<String, List<String>> headers, SignalBody body) {

        public String text() {
            return new String(body.bytes(), UTF_8);
        }

        public Optional<String> header(String name) {
            return headers.getOrDefault(name, List.of()).stream().findFirst();
        }
    }

    /** How the receiver responds to a request. */
    public sealed interface Reply {

        record Status(int code, Map<String, String> headers, String body) implements Reply {}

        /** Never responds. */
        record NoResponse() implements Reply {}

        /** Closes the connection without responding. */
        record Disconnect() implements Reply {}

        /** Sends the status and the start of a body, then closes the connection. */
        record DisconnectInBody(int code) implements Reply {}

        /** Sends the status and an endless body. */
        record EndlessBody(int code) implements Reply {}

        /** Sends the status and the start of a body, then stalls. */
        record StalledBody(int code) implements Reply {}

        record Delayed(Duration delay, Reply then) implements Reply {}

        /** Responds once the test supplies the reply. */
        record Deferred(CompletionStage<Reply> reply) implements Reply {}

        static Reply status(int code) {
            return new Status(code, Map.of(), "");
        }
    }

    /** Starts a receiver on a free port. */
    public static HttpReceiver start() {
        try {
            return new HttpReceiver(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts a receiver on the given port.
     *
     * @throws IOException if the port is in use
     */
    public static HttpReceiver start(int port) throws IOException {
        return new HttpReceiver(port);
    }

    public int port() {
        return server.actualPort();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + port() + "/signals?tenant=1");
    }

    /** Sets the script for subsequent requests. It runs on the server's only event loop, so it must not block. */
    public void respondWith(Function<Request, Reply> newScript) {
        script = newScript;
    }

    /**
     * Marks a request as processed, unless its idempotency key has already been processed. Call this from the script.
     *
     * @return whether this is the first request to be processed for its key
     */
    public boolean markProcessed(Request request) {
        var key = request.header("idempotency-key").orElseThrow();
        boolean first = processed.putIfAbsent(key, request) == null;
        if (!first) {
            duplicates.incrementAndGet();
        }
        return first;
    }

    /** Returns the processed requests by idempotency key. */
    public Map<String, Request> processed() {
        return Collections.unmodifiableMap(processed);
    }

    /** Returns the number of requests that {@link #markProcessed} recognized as duplicates. */
    public int duplicates() {
        return duplicates.get();
    }

    /** Returns all requests so far, in order of arrival. */
    public List<Request> requests() {
        return List.copyOf(requests);
    }

    /** Returns the requests that are awaiting a response, excluding the one that the script is handling. */
    public Collection<Request> pending() {
        return Collections.unmodifiableCollection(pending.values());
    }

    /** Returns the highest number of requests that were awaiting a response at the same time. */
    public int maxPending() {
        return maxPending.get();
    }

    /** Returns the total number of connections accepted. */
    public int connections() {
        return connections.get();
    }

    /** Returns the number of endless responses that the client aborted. */
    public int abortedResponses() {
        return abortedResponses.get();
    }

    private void receive(HttpServerRequest request) {
        request.body().onSuccess(body -> {
            var headers = new TreeMap<String, List<String>>();
            request.headers()
                    .names()
                    .forEach(name -> headers.put(
                            name.toLowerCase(Locale.ROOT),
                            List.copyOf(request.headers().getAll(name))));
            var received = new Request(
                    order.incrementAndGet(),
                    System.nanoTime(),
                    request.uri(),
                    headers,
                    new SignalBody(body.getBytes()));
            requests.add(received);
            var reply = script.apply(received);
            pending.put(received.order(), received);
            maxPending.accumulateAndGet(pending.size(), Math::max);
            respond(reply, received, request);
        });
    }

    private void respond(Reply reply, Request received, HttpServerRequest request) {
        var response = request.response();
        switch (reply) {
            case Reply.Status(int code, var headers, var body) -> {
                headers.forEach(response::putHeader);
                pending.remove(received.order());
                response.setStatusCode(code).end(body);
            }
            case Reply.NoResponse _ -> {}
            case Reply.Disconnect _ -> disconnect(received, request);
            case Reply.DisconnectInBody(int code) ->
                response.setStatusCode(code)
                        .setChunked(true)
                        .write("the beginning")
                        .onComplete(_ -> disconnect(received, request));
            case Reply.EndlessBody(int code) ->
                writeEndlessBody(response.setStatusCode(code).setChunked(true));
            case Reply.StalledBody(int code) ->
                response.setStatusCode(code).setChunked(true).write("the beginning");
            case Reply.Delayed(var delay, var then) ->
                vertx.setTimer(delay.toMillis(), _ -> respond(then, received, request));
            case Reply.Deferred(var deferred) -> {
                var context = vertx.getOrCreateContext();
                var _ = deferred.thenAccept(then -> context.runOnContext(_ -> respond(then, received, request)));
            }
        }
    }

    private void disconnect(Request received, HttpServerRequest request) {
        pending.remove(received.order());
        request.connection().close();
    }

    private void writeEndlessBody(HttpServerResponse response) {
        vertx.setPeriodic(1, timer -> {
            if (response.closed()) {
                abortedResponses.incrementAndGet();
                vertx.cancelTimer(timer);
            } else if (!response.writeQueueFull()) {
                response.write(Buffer.buffer("on and on ".repeat(1000)));
            }
        });
    }

    @Override
    public void close() {
        join(vertx.close());
    }

    private static void join(Future<?> future) {
        future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }
}
