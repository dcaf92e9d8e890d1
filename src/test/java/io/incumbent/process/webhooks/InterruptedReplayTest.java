package io.incumbent.process.webhooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatorCli;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGTERM ends the CLI while it waits for the response to a batch that has taken effect. */
@NeedsProcesses
@Extended
class InterruptedReplayTest {

    /** Two and a half batches of completed signals. */
    private static final String SEED = """
            WITH stored AS (
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
                SELECT gen_random_uuid(), '%s', 'shop', 'order-' || n, sha256('{}'), '{}', 'web-0'
                  FROM generate_series(1, 2500) n
                RETURNING id, group_name)
            INSERT INTO deliveries (signal, group_name, source, status, finished_at)
            SELECT id, group_name, 'shop', 'COMPLETED', clock_timestamp() FROM stored
            RETURNING signal
            """;

    private final CompletableFuture<Void> responseWithheld = new CompletableFuture<>();

    @Test
    void printsSummaryAndRepeatedCommandReplaysOnlyTheRest(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator");

        try (var redis = RedisServer.start();
                var relay = HttpReceiver.start();
                var client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
                var cluster =
                        InstanceCluster.stable(redis, Map.of("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString()))) {
            var leader = cluster.scaleAndAwaitLeader(1);
            cluster.rows(SEED.formatted(cluster.group()));
            relay.respondWith(request -> forward(request, client, leader));

            var command = cluster.run(
                    Map.of(),
                    "retry",
                    "--status=completed",
                    "--received-after=1h",
                    "--url=127.0.0.1:" + relay.port(),
                    "--token-file=" + tokens);
            assertThat(responseWithheld).as(() -> cluster.log(command)).succeedsWithin(InstanceCluster.START_TIMEOUT);
            command.stop();

            assertThat(command.awaitExit()).isEqualTo(143);
            assertThat(cluster.log(command)).contains("Interrupted with at least 1000 signals queued for delivery.");

            // The application has processed the replayed signals, so they match the filter again.
            cluster.rows("UPDATE deliveries SET status = 'COMPLETED', finished_at = now() RETURNING signal");
            assertThat(new OperatorCli(cluster, leader, tokens)
                            .run(0, "retry", "--status=completed", "--received-after=1h"))
                    .contains("Continuing the unfinished replay", "500 signals queued for delivery.");
            assertThat(cluster.rows("SELECT replay, count(*) FROM deliveries GROUP BY replay"))
                    .containsExactly("1 2500");
        }
    }

    /** Passes requests to the instance until it has responded to the second batch, and withholds that response. */
    private Reply forward(HttpReceiver.Request request, HttpClient client, InstanceProcess instance) {
        if (responseWithheld.isDone()) {
            return new Reply.NoResponse();
        }
        var forwarded = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + instance.httpPort() + request.path()))
                .method(request.text().isEmpty() ? "GET" : "POST", BodyPublishers.ofString(request.text()));
        for (var name : List.of("authorization", "content-type", "idempotency-key")) {
            request.header(name).ifPresent(value -> forwarded.header(name, value));
        }
        return new Reply.Deferred(client.sendAsync(forwarded.build(), BodyHandlers.ofString())
                .thenApply(response -> {
                    if (response.body().contains("\"total\":2000")) {
                        responseWithheld.complete(null);
                        return new Reply.NoResponse();
                    }
                    return new Reply.Status(
                            response.statusCode(), Map.of("Content-Type", "application/json"), response.body());
                }));
    }
}
