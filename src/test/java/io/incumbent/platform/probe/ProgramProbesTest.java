package io.incumbent.platform.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
class ProgramProbesTest {

    private static Vertx vertx;
    private static HttpReceiver program;

    @BeforeAll
    static void start() {
        vertx = Vertx.vertx();
        program = HttpReceiver.start();
    }

    @AfterAll
    static void close() {
        program.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest
    @CsvSource({
        "200, /broken, ''",
        "304, /broken, ''",
        "401, /ok, HTTP 401",
        "302, /ok, ''",
        "307, broken, HTTP 500",
        "302, /health, too many redirects",
        "302, http://127.0.0.2:1/, ''"
    })
    void judgesResponsesLikeTheKubelet(int status, String location, String problem) throws Exception {
        program.respondWith(request -> switch (request.path()) {
            case "/health" -> new Reply.Status(status, Map.of("Location", location), "");
            case "/ok" -> Reply.status(200);
            default -> Reply.status(500);
        });

        assertThat(check("{'httpGet': {'path': '/health', 'port': PORT}}").orElse(""))
                .isEqualTo(problem);
    }

    @Test
    void sendsThePathAndTheHeaders() throws Exception {
        program.respondWith(_ -> new Reply.Status(200, Map.of("Set-Cookie", "x".repeat(20_000)), ""));

        assertThat(check("""
                {'httpGet': {'path': 'a b%2Fc[0]?q={1}', 'port': PORT, 'scheme': 'HTTP', 'httpHeaders': [
                    {'name': 'Host', 'value': 'shop.example'}, {'name': 'Accept', 'value': ''}]}}""")).isEmpty();

        var request = program.requests().getLast();
        assertThat(request.path()).isEqualTo("/a%20b%2Fc%5B0%5D?q=%7B1%7D");
        assertThat(request.headers())
                .containsEntry("host", List.of("shop.example"))
                .doesNotContainKey("accept");
        assertThat(request.header("user-agent").orElseThrow()).startsWith("kube-probe/");
    }

    @Test
    void connectsToAPort() throws Exception {
        assertThat(check("{'tcpSocket': {'port': PORT}}")).isEmpty();
        assertThat(check("{'tcpSocket': {'host': '127.0.0.1', 'port': " + Ports.free() + "}}")
                        .orElseThrow())
                .contains("Connection refused");
    }

    @Test
    void runsACommandWithoutAShellAndWithItsOwnTimeout() throws Exception {
        assertThat(check("{'exec': {'command': ['ping', '$A b']}, 'timeoutSeconds': 7}"))
                .contains("[ping, $A b] PT7S");
    }

    @Test
    void readsTheInitialDelay() {
        assertThat(ContainerProbe.parse("{\"tcpSocket\": {\"port\": 80}, \"initialDelaySeconds\": 9}")
                        .initialDelay())
                .hasSeconds(9);
    }

    @Test
    void acceptsTheIpv6AddressOfAPod() {
        assertThat(ContainerProbe.parse("{\"httpGet\": {\"host\": \"::1\", \"port\": 80}}")
                        .handler())
                .isEqualTo(new ContainerProbe.HttpGet(URI.create("http://[::1]:80/"), List.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            secret                                                       | it must be JSON
            ""                                                           | exactly one of
            {'exec': {}, 'tcpSocket': {}}                                | exactly one of
            {'grpc': {'port': 1}}                                        | Use tcpSocket, or exec
            {'tcpSocket': {'port': 1}, 'periodSeconds': 1}               | incumbent.application.health-interval
            {'tcpSocket': {'port': 1}, 'timeoutSeconds': 0}              | timeoutSeconds must be a number
            {'tcpSocket': {'port': 'http'}}                              | port must be a number
            {'tcpSocket': {'port': 1, 'host': 'secret@localhost'}}       | host must be
            {'httpGet': {'port': 1, 'url': '/'}}                         | The fields here are
            {'httpGet': {'port': 1, 'scheme': 'FTP'}}                    | HTTP or HTTPS
            {'httpGet': {'port': 1, 'httpHeaders': {'a': 'secret'}}}     | must be a list
            {'httpGet': {'port': 1, 'httpHeaders': [{'value': 'secret'}]}} | a valid name
            {'exec': {'command': 'ping secret'}}                         | a list of strings
            """)
    void rejectsWhatItCannotCheck(String probe, String fix) {
        assertThatThrownBy(() -> check(probe)).hasMessageContaining(fix).hasMessageNotContaining("secret");
    }

    private static Optional<String> check(String probe) throws Exception {
        var json = probe.replace('\'', '"').replace("PORT", Integer.toString(program.port()));
        var probes = new ProgramProbes(
                Optional.empty(),
                Map.of(Probe.Kind.LIVENESS, json),
                (command, _, timeout) -> new Probe.Failed(command + " " + timeout),
                vertx);
        return switch (probes.create(Duration.ofMinutes(1))
                .values()
                .iterator()
                .next()
                .run()) {
            case Probe.Passed _ -> Optional.empty();
            case Probe.Failed failed -> Optional.of(failed.problem());
        };
    }
}
