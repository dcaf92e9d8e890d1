package io.incumbent.image;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.LeadershipClient;
import io.incumbent.process.LeadershipView;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests examples/compose.yaml by starting it twice on this machine, to simulate two hosts. */
@Tag("images")
@NeedsServers
class ComposeExampleTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final LeadershipClient client = new LeadershipClient(Duration.ofSeconds(2));

    /** An application and its sidecar instance. */
    private record ExampleStack(Compose compose, int port) implements AutoCloseable {

        static ExampleStack start(String project, PostgresServer postgres, RedisServer redis) {
            int port = Ports.free();
            var variables = Map.of(
                    "IMAGE", Podman.JVM_IMAGE,
                    "APPLICATION_IMAGE", "localhost/python",
                    "APPLICATION_PORT", Integer.toString(Ports.free()),
                    "INCUMBENT_DATABASE_URL", postgres.url("incumbent"),
                    "INCUMBENT_DATABASE_PASSWORD", "secret",
                    "INCUMBENT_REDIS_HOSTS", redis.url(),
                    "QUARKUS_HTTP_PORT", Integer.toString(port),
                    "QUARKUS_MANAGEMENT_PORT", Integer.toString(Ports.free()));
            return new ExampleStack(new Compose(project, "examples/compose.yaml", variables).up(), port);
        }

        String application() {
            return compose.container("application");
        }

        @Override
        public void close() {
            compose.close();
        }
    }

    @Test
    void failsOverWhenLeaderApplicationStops() throws Exception {
        Podman.buildJvmImage();
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start()) {
            AdministratorSetup.oneRole(postgres);
            try (var first = ExampleStack.start("incumbent-example-1", postgres, redis)) {
                awaitLeadership(first);
                try (var second = ExampleStack.start("incumbent-example-2", postgres, redis)) {
                    awaitDelivery(first, "one");
                    await("the standby responds")
                            .atMost(TIMEOUT)
                            .until(() -> client.leadership(second.port()).isPresent());

                    Podman.run("stop", first.application()).expectSuccess();

                    awaitLeadership(second);
                    awaitDelivery(second, "two");
                }
            }
        }
    }

    private void awaitLeadership(ExampleStack stack) {
        await("the instance is the leader")
                .atMost(TIMEOUT)
                .until(() -> client.leadership(stack.port())
                        .filter(LeadershipView::isLeader)
                        .isPresent());
    }

    private static void awaitDelivery(ExampleStack stack, String webhook) throws Exception {
        given(at(stack.port()))
                .header("Idempotency-Key", webhook)
                .body("{\"webhook\": \"%s\"}".formatted(webhook))
                .post("/signals")
                .then()
                .statusCode(200);
        await("delivered")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Podman.log(stack.application()))
                        .contains("received {\"webhook\": \"%s\"} (term".formatted(webhook)));
    }
}
