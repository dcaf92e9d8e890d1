package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a step-down while a delivery is in progress that outlasts the drain timeout. */
@Timeout(300)
@NeedsProcesses
@Extended
class StepDownDuringDeliveryTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOKEN = "token-of-an-operator";

    @Test
    void formerLeaderFinishesDeliveryThatNewLeaderDoesNotRepeat(@TempDir Path directory) throws Exception {
        var tokens = Files.writeString(directory.resolve("operators"), TOKEN);
        var postgres = PostgresServer.shared();
        var database = postgres.newDatabase();
        var response = new CompletableFuture<Reply>();
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, database, redis),
                        Map.of(
                                "INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString(),
                                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                                "INCUMBENT_DISPATCH_URL", target.url().toString(),
                                "INCUMBENT_DISPATCH_DRAIN_TIMEOUT", "0s",
                                "INCUMBENT_DELIVERY_TIMEOUT", "10m")))) {
            target.respondWith(_ -> new Reply.Deferred(response));
            var leader = cluster.scaleAndAwaitLeader(2);
            Webhooks.send(leader, "k", "{}");
            await("the delivery has started")
                    .atMost(TIMEOUT)
                    .until(() -> !target.requests().isEmpty());

            await("the leader has stepped down")
                    .atMost(TIMEOUT)
                    .until(() -> given(at(leader.httpPort()))
                                    .header("Authorization", "Bearer " + TOKEN)
                                    .body("{}")
                                    .post("/leadership/step-down")
                                    .statusCode()
                            == 200);

            var expiration = cluster.rows("SELECT due_at FROM deliveries");
            await("the claim is extended")
                    .atMost(TIMEOUT)
                    .until(() -> !cluster.rows("SELECT due_at FROM deliveries").equals(expiration));
            response.complete(Reply.status(200));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.rows("SELECT status || ' ' || attempt FROM deliveries"))
                            .containsExactly("COMPLETED 1"));
            assertThat(target.requests()).hasSize(1);
        }
    }
}
