package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatorCli;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator recovers from a release of the target that mishandled one source's events, using only the CLI. */
@NeedsProcesses
@Extended
class BadReleaseTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final List<String> handled = new CopyOnWriteArrayList<>();
    private volatile boolean fixed;

    @Test
    void pauseReplayDeleteAndResumeAcrossAFailover(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), "token-of-an-operator");

        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.stable(
                        redis,
                        Map.of(
                                "INCUMBENT_ACCESS_OPERATORS_FILE",
                                tokens.toString(),
                                "INCUMBENT_SIGNALS_AUTHENTICATION",
                                "none",
                                "INCUMBENT_SIGNALS_ORDERING_POINTER",
                                "/account",
                                "INCUMBENT_DISPATCH_URL",
                                target.url().toString()))) {
            target.respondWith(this::handle);
            var first = cluster.scaleAndAwaitLeader(2);
            var second = cluster.others(first).getFirst();
            var cli = new OperatorCli(cluster, second, tokens);
            for (var key : List.of("order-1", "poison", "order-2")) {
                send(first, "shop", key);
            }
            cluster.awaitRows("SELECT count(*) FROM deliveries WHERE status = 'COMPLETED'", "3");
            assertThat(cli.run(0, "signals", "--status", "completed")).contains("order-2");

            assertThat(new OperatorCli(cluster, first, tokens)
                            .run(0, "queue", "pause", "--source", "shop", "--reason", "bad release"))
                    .contains("bad release");
            send(first, "shop", "order-3");
            fixed = true;
            first.stop();
            cluster.awaitLeadership(second);

            cli.run(0, "retry", "--status", "completed", "--source", "shop", "--completed-after", "1h");
            cli.run(0, "queue", "delete", "--key", "poison");
            send(second, "shop", "poison");
            send(second, "mail", "message-1");
            await().atMost(TIMEOUT).until(() -> handled.contains("message-1"));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(cli.run(0, "status")).contains("shop", "bad release"));
            assertThat(handled).containsExactly("message-1");

            cli.run(0, "queue", "resume", "--source", "shop");
            await().atMost(TIMEOUT).until(() -> handled.contains("order-3"));
            assertThat(handled).containsExactly("message-1", "order-1", "order-2", "order-3");
        }
    }

    /** Deduplicates by the idempotency key and the replay number. Until it is fixed, it drops every event. */
    private Reply handle(HttpReceiver.Request request) {
        var identity = request.header("idempotency-key").orElseThrow() + " "
                + request.header("incumbent-replay").orElse("0");
        if (seen.add(identity) && fixed) {
            handled.add(request.header("incumbent-key").orElseThrow());
        }
        return Reply.status(200);
    }

    private static void send(InstanceProcess instance, String source, String key) {
        await("the webhook is accepted")
                .atMost(TIMEOUT)
                .untilAsserted(() -> given(at(instance.httpPort()))
                        .header("Idempotency-Key", key)
                        .body("{\"account\": 1}")
                        .post("/signals?source=" + source)
                        .then()
                        .statusCode(200));
    }
}
