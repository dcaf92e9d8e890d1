package io.incumbent.cli.smoke;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code incumbent smoke-test} against a fake Helm release and a fake Kubernetes API, in both healthy and faulty
 * states. The chart tests run the command against a real cluster.
 */
@NeedsProcesses
@JvmOnly("It calls the command inside the test JVM")
@Extended
class SmokeTestCommandTest {

    private static final String TOKEN = "a-token.of-the-account";
    private static final Map<String, String> BEARER_TOKEN_SETTINGS =
            Map.of("SMOKE_TEST_BEARER_TOKENS", "0123456789abcdef");
    private static final Map<String, String> SHORT_TIMEOUT = Map.of("SMOKE_TEST_TIMEOUT", "1s");
    private static final String FORBIDDEN_MESSAGE =
            "User \"system:serviceaccount:shop:default\" cannot list endpointslices";

    private static final Queue<String> API_REQUESTS = new ConcurrentLinkedQueue<>();

    @TempDir
    private static Path directory;

    private static HttpsServer kubernetes;
    private static volatile Function<String, Reply.Status> responder = _ -> endpointSliceResponse("[]");

    private final HttpReceiver fakeRelease = HttpReceiver.start();

    @BeforeAll
    static void startKubernetes() throws Exception {
        Files.copy(CertificateFiles.file("here.crt"), directory.resolve("ca.crt"));
        Files.writeString(directory.resolve("token"), TOKEN + "\n");
        Files.writeString(directory.resolve("namespace"), "shop");
        kubernetes = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        kubernetes.setHttpsConfigurator(new HttpsConfigurator(CertificateFiles.serverContext("here")));
        kubernetes.createContext("/", SmokeTestCommandTest::handle);
        kubernetes.start();
    }

    /** Handles a request to the fake Kubernetes API. Responds with a 401 Status object unless the token is present. */
    private static void handle(HttpExchange exchange) throws IOException {
        var request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        API_REQUESTS.add(request);
        boolean authorized =
                ("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"));
        var response = authorized ? responder.apply(request) : error(401, "Unauthorized");
        var body = response.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(response.code(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static Reply.Status error(int status, String message) {
        return json(status, new JsonObject().put("kind", "Status").put("message", message));
    }

    private static Reply.Status endpointSliceResponse(String items) {
        return new Reply.Status(200, Map.of(), "{\"kind\": \"EndpointSliceList\", \"items\": " + items + "}");
    }

    private static Reply.Status json(int status, JsonObject body) {
        return new Reply.Status(status, Map.of(), body.encode());
    }

    @AfterEach
    void tearDown() {
        fakeRelease.close();
        API_REQUESTS.clear();
    }

    @AfterAll
    static void stopKubernetes() {
        kubernetes.stop(0);
    }

    @Test
    void passesWhenReleaseAcceptsOnlyAuthenticatedWebhooks() {
        fakeRelease.respondWith(request -> request.header("authorization").isPresent()
                ? json(200, new JsonObject().put("status", "accepted").put("id", "1"))
                : error(401, "who?"));

        assertThat(run("signed-signal", BEARER_TOKEN_SETTINGS)).startsWith("0 passed: signed-signal: accepted");
        assertThat(run("unsigned-signal", BEARER_TOKEN_SETTINGS))
                .startsWith("0 passed: unsigned-signal: rejected with HTTP 401");
    }

    @Test
    void failsWhenReleaseAcceptsUnauthenticatedWebhook() {
        fakeRelease.respondWith(
                _ -> json(200, new JsonObject().put("status", "accepted").put("id", "1")));

        assertThat(run("unsigned-signal", BEARER_TOKEN_SETTINGS))
                .startsWith("1 failed: unsigned-signal: an unauthenticated webhook was accepted");
    }

    @Test
    void failsWhenReleaseRejectsToken() {
        fakeRelease.respondWith(_ -> error(401, "no token is right"));

        assertThat(run("signed-signal", BEARER_TOKEN_SETTINGS))
                .hasLineCount(1)
                .startsWith("1 failed: signed-signal: POST /signals returned HTTP 401 ")
                .contains("no token is right");
    }

    @Test
    void reportsTimeoutWhenServiceDoesNotRespond() {
        var closedPortSettings = new HashMap<>(BEARER_TOKEN_SETTINGS);
        closedPortSettings.put("SMOKE_TEST_PORT", "1");
        closedPortSettings.putAll(SHORT_TIMEOUT);

        assertThat(run("signed-signal", closedPortSettings))
                .hasLineCount(1)
                .startsWith("1 ")
                .contains("SMOKE_TEST_TIMEOUT", "no response (ConnectException");
    }

    @Test
    void endpointAndFailoverChecksPassOnHealthyRelease() {
        var slices = endpointSliceResponse(
                "[{\"endpoints\": [{\"conditions\": {\"ready\": true}, \"targetRef\": {\"name\": \"web-0\"}}]}]");
        responder = _ -> API_REQUESTS.size() == 1 ? error(500, "tried again") : slices;
        fakeRelease.respondWith(_ -> {
            int term = API_REQUESTS.contains("DELETE /api/v1/namespaces/shop/pods/web-0") ? 2 : 1;
            return json(200, leaderResponse(term).putNull("work"));
        });

        assertThat(run("one-endpoint", Map.of()))
                .startsWith("0 passed: one-endpoint: the Service 127.0.0.1 has one ready endpoint, web-0");
        assertThat(run("failover", Map.of()))
                .matches("(?s)0 passed: failover: deleted pod web-0 \\(term 1\\);"
                        + " pod web-0 \\(term 2\\) became the leader after .+\\n");
    }

    @Test
    void endpointCheckFailsIfTheWorkStateIsMissing() {
        responder = _ -> endpointSliceResponse("[{\"endpoints\": [{\"addresses\": [\"10.0.0.1\"]}]}]");
        fakeRelease.respondWith(_ -> json(200, leaderResponse(1)));

        assertThat(run("one-endpoint", Map.of())).startsWith("1 failed").contains("no valid field work");
    }

    private static JsonObject leaderResponse(int term) {
        return new JsonObject().put("term", term).put("asOf", FakeRelease.NOW.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "running, 0, false, 0 passed",
        "running, 1, false, has not run for",
        "running, 0, true, the work keeps failing",
        "stopped, 0, false, the leader's work is stopped",
        "starting, 0, false, the leader's work is starting",
        "failed, 0, false, the leader's work is failed"
    })
    void endpointCheckRequiresWorkThatKeepsRunning(
            String state, int failuresPerPoll, boolean failing, String expected) {
        responder = _ -> endpointSliceResponse("[{\"endpoints\": [{\"addresses\": [\"10.0.0.1\"]}]}]");
        var failures = new AtomicInteger();
        fakeRelease.respondWith(_ -> {
            var work = new JsonObject()
                    .put("state", state)
                    .put("failing", failing)
                    .put("failureCount", failures.addAndGet(failuresPerPoll));
            return json(200, leaderResponse(1).put("work", work));
        });

        assertThat(run("one-endpoint", expected.contains("passed") ? Map.of() : SHORT_TIMEOUT))
                .contains(expected);
    }

    @Test
    void reportsForbiddenApiResponseWithoutRetrying() {
        responder = _ -> error(403, FORBIDDEN_MESSAGE);

        assertThat(run("one-endpoint", Map.of()))
                .hasLineCount(1)
                .startsWith("1 failed: one-endpoint: the Kubernetes API returned HTTP 403"
                        + " for GET /apis/discovery.k8s.io/v1/")
                .contains(FORBIDDEN_MESSAGE);
        assertThat(API_REQUESTS).hasSize(1);
    }

    @Test
    void countsReadyEndpointsByPod() {
        responder = _ -> endpointSliceResponse("""
                [{"endpoints": [
                  {"addresses": ["10.0.0.1"], "conditions": {"ready": true}, "targetRef": {"kind": "Pod", "name": "a"}},
                  {"addresses": ["10.0.0.2"], "conditions": {"ready": false},
                   "targetRef": {"kind": "Pod", "name": "b"}},
                  {"addresses": ["10.0.0.3"], "conditions": {}, "targetRef": {"kind": "Pod", "name": "c"}},
                  {"addresses": ["10.0.0.4"], "conditions": {"ready": true}}]},
                 {"endpoints": [
                  {"addresses": ["fd00::1"], "conditions": {"ready": true},
                   "targetRef": {"kind": "Pod", "name": "a"}}]},
                 {"endpoints": null}]
                """);

        assertThat(run("one-endpoint", SHORT_TIMEOUT)).contains("has 3 ready endpoints [10.0.0.4, a, c]");
    }

    @Test
    void rejectsCertificateNotSignedByClusterCa() throws IOException {
        var untrustedAccountDirectory = Files.createDirectories(directory.resolve("another"));
        Files.copy(CertificateFiles.file("elsewhere.crt"), untrustedAccountDirectory.resolve("ca.crt"));
        Files.copy(directory.resolve("token"), untrustedAccountDirectory.resolve("token"));
        Files.copy(directory.resolve("namespace"), untrustedAccountDirectory.resolve("namespace"));

        assertThat(run("one-endpoint", SHORT_TIMEOUT, untrustedAccountDirectory))
                .startsWith("1 failed: ")
                .contains("SSLHandshakeException");
        assertThat(API_REQUESTS).isEmpty();
    }

    @Test
    void cannotRunWithoutServiceAccount() {
        assertThat(run("one-endpoint", Map.of(), directory.resolve("missing")))
                .hasLineCount(1)
                .startsWith("2 incumbent smoke-test cannot run: ")
                .contains("cannot read ", "namespace (NoSuchFileException)", "service account");
    }

    private String run(String test, Map<String, String> settings) {
        return run(test, settings, directory);
    }

    /** Runs a smoke test and returns its exit code and output, separated by a space. */
    private String run(String test, Map<String, String> settings, Path account) {
        var environment = new HashMap<>(Map.of(
                "KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                        Integer.toString(kubernetes.getAddress().getPort()),
                "SMOKE_TEST_SERVICE", "127.0.0.1",
                "SMOKE_TEST_PORT", Integer.toString(fakeRelease.port()),
                "SMOKE_TEST_TIMEOUT", "60s"));
        environment.putAll(settings);
        return execute(test, environment, account);
    }

    static String execute(String test, Map<String, String> environment, Path account) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        int code = new SmokeTestCommand(environment, new ServiceAccount(account), stream, stream).run(List.of(test));
        return code + " " + output.toString(UTF_8);
    }
}
