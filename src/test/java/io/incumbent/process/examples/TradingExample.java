package io.incumbent.process.examples;

import static org.awaitility.Awaitility.await;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import io.incumbent.targets.TargetServer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Runs the engines and the mock broker of examples/tradingview, with a relay between them that can hold an order. */
final class TradingExample implements AutoCloseable {
    /** More contracts than the mock broker accepts. */
    static final int TOO_MANY_CONTRACTS = 5000;

    private final String python = Program.PSYCOPG.path();
    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-trading").open();
    private final Path log = processes.directory().resolve("log");
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpReceiver relay = HttpReceiver.start();
    private final int brokerPort = Ports.free();
    private final Map<Integer, Process> engines = new HashMap<>();
    private final AtomicReference<CompletableFuture<String>> heldOrder =
            new AtomicReference<>(CompletableFuture.completedFuture(""));
    private final String database;

    /** Creates the engine's tables, and starts the broker. */
    TradingExample(String database) throws IOException {
        this.database = database;
        PostgresServer.execute(database, Files.readString(Path.of("examples/tradingview/schema.sql")));
        start("mock_broker.py", brokerPort, Map.of("4000", String.valueOf(brokerPort)));
        relay.respondWith(request -> {
            var body = request.text();
            return !body.isEmpty() && heldOrder.get().complete(body)
                    ? new Reply.NoResponse()
                    : new Reply.Deferred(callBroker(request.path(), body)
                            .thenApply(response -> new Reply.Status(response.statusCode(), Map.of(), response.body())));
        });
    }

    void startEngine(int port) throws IOException {
        launchEngine(port, relay.port());
    }

    void startEngineWithoutBroker(int port) throws IOException {
        launchEngine(port, Ports.free());
    }

    private void launchEngine(int port, int broker) throws IOException {
        var addresses = Map.of("3000", String.valueOf(port), "http://localhost:4000", "http://127.0.0.1:" + broker);
        engines.put(port, start("engine.py", port, addresses));
    }

    void killEngines() {
        engines.values().forEach(engine -> engine.destroyForcibly().onExit().join());
        engines.clear();
    }

    /** Keeps the next order from the broker. Its engine never receives a response. */
    void holdNextOrder() {
        heldOrder.set(new CompletableFuture<>());
    }

    String awaitHeldOrder() {
        return await("an order")
                .until(heldOrder::get, CompletableFuture::isDone)
                .join();
    }

    /** Sends an order to the broker, and returns the HTTP status. */
    int submit(String order) {
        return callBroker("/orders", order).join().statusCode();
    }

    /** Returns the broker's orders in sequence, each in the form {@code AAPL buy 1}. */
    List<String> fills() {
        return new JsonArray(callBroker("/orders", "").join().body())
                .stream()
                        .map(JsonObject.class::cast)
                        .map(order -> String.join(
                                " ", order.getString("ticker"), order.getString("side"), order.getString("quantity")))
                        .toList();
    }

    String logTail() {
        return LogTail.of(log, 40);
    }

    private CompletableFuture<HttpResponse<String>> callBroker(String path, String body) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + brokerPort + path))
                .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body));
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Runs the recipe's command for the file, with some of its arguments replaced. */
    private Process start(String file, int port, Map<String, String> replacements) throws IOException {
        var command = Stream.of(TradingViewRecipe.command(file).split(" ", -1))
                .map(word -> word.equals("python3") ? python : replacements.getOrDefault(word, word))
                .toList();
        var environment = Map.of(
                "DATABASE_URL", database.replace("jdbc:", "") + "?user=" + PostgresServer.USER,
                "PYTHONDONTWRITEBYTECODE", "1",
                "no_proxy", "*");
        var process = processes.start(command, environment, log);
        TargetServer.awaitListening(process, port, log);
        return process;
    }

    @Override
    public void close() throws IOException {
        processes.close();
        relay.close();
        client.shutdownNow();
    }
}
