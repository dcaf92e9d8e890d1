package io.incumbent.image;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the complete compose.yaml with podman-compose, using the JVM image and stores built from Debian packages. */
@Tag("images")
@NeedsServers
class ComposeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int PORT = Ports.free();
    private static final Compose COMPOSE = new Compose(
            "incumbent-test",
            "src/main/docker/compose.yaml",
            Map.of(
                    "IMAGE", Podman.JVM_IMAGE,
                    "POSTGRES_IMAGE", "localhost/postgres",
                    "REDIS_IMAGE", "localhost/redis",
                    "HAPROXY_IMAGE", "localhost/haproxy",
                    "PORT", Integer.toString(PORT)));

    @BeforeAll
    static void up() {
        Podman.buildJvmImage();
        COMPOSE.up();
    }

    @AfterAll
    static void down() {
        COMPOSE.close();
    }

    @Test
    void stackIsHealthyAndProxyFollowsLeader() throws Exception {
        var firstLeader = Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(ComposeTest::leaderHostname, Optional::isPresent)
                .orElseThrow();
        assertThat(Podman.inspect(COMPOSE.container("db-init"), "{{.State.ExitCode}}"))
                .isEqualTo("0");
        var services = Stream.concat(
                        Stream.of("postgres", "redis", "haproxy"),
                        IntStream.rangeClosed(1, 4).mapToObj(number -> "instance-" + number))
                .toList();
        // Nothing runs the health checks periodically in this environment, so the test triggers them.
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(services)
                        .allMatch(service -> Podman.run("healthcheck", "run", COMPOSE.container(service))
                                        .exitCode()
                                == 0));

        // Send the example webhook from the comment at the top of the file.
        given(at(PORT))
                .header("Idempotency-Key", "order-17")
                .body("{\"side\": \"buy\"}")
                .post("/signals")
                .then()
                .statusCode(200);

        // The hostname is a prefix of the container ID, so podman accepts it as a container reference.
        Podman.run("stop", "-t", "30", firstLeader).expectSuccess();

        var secondLeader = Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        ComposeTest::leaderHostname,
                        leader -> leader.isPresent() && !leader.get().equals(firstLeader));
        assertThat(secondLeader).isPresent();
        assertThat(Podman.log(firstLeader)).contains("reason=shutdown");
    }

    /** Returns the hostname of the instance that the proxy routes to. */
    private static Optional<String> leaderHostname() {
        var response = given(at(PORT)).get("/leader");
        return response.statusCode() == 200 ? Optional.of(response.path("leader.hostname")) : Optional.empty();
    }
}
