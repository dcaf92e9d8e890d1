package io.incumbent.platform.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
class HealthUrlProbeTest {

    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

    private static Vertx vertx;
    private static HttpReceiver application;

    @BeforeAll
    static void start() {
        vertx = Vertx.vertx();
        application = HttpReceiver.start();
    }

    @AfterAll
    static void close() {
        application.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest
    @CsvSource({"200, ''", "204, ''", "404, HTTP 404", "503, HTTP 503"})
    void treatsOnlySuccessStatusAsHealthy(int status, String problem) throws Exception {
        application.respondWith(_ -> Reply.status(status));

        assertThat(probe(LONG_TIMEOUT).run()).isEqualTo(problem.isEmpty() ? Probe.PASSED : new Probe.Failed(problem));
    }

    @Test
    void doesNotFollowRedirect() throws Exception {
        int initialRequestCount = application.requests().size();
        application.respondWith(
                _ -> new Reply.Status(302, Map.of("location", application.url().toString()), ""));

        assertThat(probe(LONG_TIMEOUT).run()).isEqualTo(new Probe.Failed("HTTP 302 (redirects are not followed)"));
        assertThat(application.requests()).hasSize(initialRequestCount + 1);
    }

    @Test
    void timesOutWhenApplicationDoesNotRespond() throws Exception {
        application.respondWith(_ -> new Reply.NoResponse());

        assertThat(probe(Duration.ofMillis(100)).run()).isEqualTo(new Probe.Failed("no response within 100 ms"));
    }

    @Test
    void stopsReadingEndlessBody() throws Exception {
        application.respondWith(_ -> new Reply.EndlessBody(200));

        assertThat(probe(LONG_TIMEOUT).run()).isEqualTo(Probe.PASSED);
        await().until(() -> application.abortedResponses() > 0);
    }

    @Test
    void reportsRefusedConnectionWithoutQueryString() throws Exception {
        var unusedAddress = "http://127.0.0.1:" + Ports.free() + "/health";
        var probe = new HealthUrlProbe(vertx, URI.create(unusedAddress + "?token=secret"), LONG_TIMEOUT);

        assertThat(probe.run())
                .isInstanceOfSatisfying(
                        Probe.Failed.class,
                        failed -> assertThat(failed.problem()).startsWith("no response (Connection refused"));
        assertThat(probe).hasToString(unusedAddress);
    }

    @Test
    void acceptsHostWithUnderscore() {
        assertThat(new HealthUrlProbe(vertx, URI.create("http://my_bot:3000/health"), LONG_TIMEOUT))
                .hasToString("http://my_bot:3000/health");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost:8081/health", "/health", "ftp://localhost/health", "http://me:secret@localhost/"})
    void rejectsInvalidUrl(String url) {
        assertThatThrownBy(() -> new HealthUrlProbe(vertx, URI.create(url), LONG_TIMEOUT))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("incumbent.application.health-url is ")
                .hasMessageContaining("it must be an http or https URL with a host")
                .hasMessageNotContaining("secret");
    }

    private static HealthUrlProbe probe(Duration timeout) {
        return new HealthUrlProbe(vertx, application.url(), timeout);
    }
}
