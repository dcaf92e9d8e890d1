package io.incumbent.process.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.Extended;
import io.incumbent.api.http.OpenApiDocument;
import io.incumbent.process.CrontabRows;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls every operation in the OpenAPI document as a remote caller, on an instance and on the observer. */
@NeedsProcesses
@Extended
@Timeout(300)
class RemoteExposureTest {

    private static final String GROUP = "orders";
    private static final String VIEWER = "token-of-a-viewer";
    private static final String OPERATOR = "token-of-an-operator";
    private static final String SENDER = "token-of-a-webhook-sender";

    private static final String HOST = "private-host";
    private static final String ADDRESS = "198.51.100.77";
    private static final String REASON = "private-reason";
    private static final String PAYLOAD = "private-payload";

    /** Every JSON field that a remote caller without a token may receive. Any other field fails the test. */
    private static final Set<String> PUBLIC_FIELDS = Set.of(String.join(
                    " ",
                    "group role term trustedForMillis trustedUntil asOf leader leader.term",
                    "work work.state work.failureCount work.failing",
                    "maySee mayRead mayRetry maySteer",
                    "type title status detail")
            .split(" ", -1));

    private record Call(String method, String path) {}

    /** The body of an event stream is the data of its first event. */
    private record Response(Call call, int status, String headers, String body) {}

    @AutoClose
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void remoteCallerWithoutTokenLearnsNothingPrivate(@TempDir Path directory) throws Exception {
        var viewers = Files.writeString(directory.resolve("viewers"), VIEWER);
        var settings = Map.of(
                "INCUMBENT_ELECTION_GROUP",
                GROUP,
                "INCUMBENT_ELECTION_HOSTNAME",
                HOST,
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "bearer",
                "INCUMBENT_SIGNALS_BEARER_TOKENS",
                SENDER,
                "INCUMBENT_ACCESS_VIEWERS_FILE",
                viewers.toString(),
                "INCUMBENT_ACCESS_OPERATORS_FILE",
                Files.writeString(directory.resolve("operators"), OPERATOR).toString());
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, settings)) {
            var instance = cluster.start();
            var observer = cluster.run(Map.of(), "observe");
            cluster.awaitLeadership(instance);
            var calls = allCalls(plantPrivateData(cluster, instance));

            assertViewerSees(instance, calls, HOST, ADDRESS, REASON, PAYLOAD, CrontabRows.OUTPUT);
            assertViewerSees(observer, calls, HOST, ADDRESS, REASON, CrontabRows.OUTPUT);
            for (var process : List.of(instance, observer)) {
                for (var token : List.of("", "token-that-has-expired")) {
                    assertThat(sendAll(process, calls, token)).allSatisfy(response -> assertPublic(process, response));
                }
            }
        }
    }

    /** Returns the values of the path parameters that select the private data. */
    private Map<String, String> plantPrivateData(InstanceCluster cluster, InstanceProcess instance) throws Exception {
        var accepted = send(instance, new Call("POST", "/signals"), SENDER, "{\"note\": \"%s\"}".formatted(PAYLOAD));
        assertThat(new JsonObject(accepted.body()).fieldNames()).containsExactly("status", "id", "term");
        var paused = send(
                instance, new Call("POST", "/leadership/pause"), OPERATOR, "{\"reason\": \"%s\"}".formatted(REASON));
        assertThat(paused.status()).isEqualTo(200);
        PostgresServer.execute(cluster.setting("INCUMBENT_DATABASE_URL"), """
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, address)
                VALUES (false, 'other-0a1b2c3d', '%s', 'other', '0.2.0', '%s:8081')""".formatted(GROUP, ADDRESS));
        CrontabRows.insert(cluster);
        return Map.of(
                "/{group}", "/" + GROUP,
                "/{term}", "/" + cluster.leaderTerm(instance),
                "/jobs/{name}", "/jobs/backup",
                "/runs/{id}", "/runs/" + CrontabRows.FAILED_RUN,
                "/signals/{id}", "/signals/" + new JsonObject(accepted.body()).getString("id"),
                "/instances/{id}", "/instances/other-0a1b2c3d");
    }

    private static List<Call> allCalls(Map<String, String> parameters) {
        var calls = new ArrayList<Call>();
        for (var entry : OpenApiDocument.read().getJsonObject("paths")) {
            var path = entry.getKey();
            for (var parameter : parameters.entrySet()) {
                path = path.replace(parameter.getKey(), parameter.getValue());
            }
            assertThat(path)
                    .as("plantPrivateData must provide every path parameter")
                    .doesNotContain("{");
            for (var method : ((JsonObject) entry.getValue()).fieldNames()) {
                calls.add(new Call(method.toUpperCase(Locale.ROOT), path));
            }
        }
        // These paths belong to the management port, or to Quarkus's development mode.
        Stream.of("/q/metrics", "/q/health", "/q/health/ready", "/q/dev-ui", "/q/info", "/metrics")
                .forEach(path -> calls.add(new Call("GET", path)));
        return calls;
    }

    private void assertViewerSees(InstanceProcess process, List<Call> calls, String... values) {
        await("a viewer sees the private data")
                .atMost(InstanceCluster.START_TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(sendAll(process, calls, VIEWER).stream()
                                .map(Response::body)
                                .collect(Collectors.joining()))
                        .contains(values));
    }

    private static void assertPublic(InstanceProcess process, Response response) throws IOException {
        var managementPort = "(" + process.managementPort() + ")";
        assertThat(response.headers() + response.body())
                .doesNotContain(HOST, ADDRESS, REASON, PAYLOAD, CrontabRows.OUTPUT, managementPort);
        if (!response.body().isEmpty() && !response.headers().contains("text/html")) {
            assertThat(fields("", new ObjectMapper().readTree(response.body()))).isSubsetOf(PUBLIC_FIELDS);
        }
    }

    private static List<String> fields(String prefix, JsonNode json) {
        assertThat(json.isArray()).as("no public response contains a list").isFalse();
        return json.propertyStream()
                .flatMap(field -> Stream.concat(
                        Stream.of(prefix + field.getKey()),
                        fields(prefix + field.getKey() + ".", field.getValue()).stream()))
                .toList();
    }

    private List<Response> sendAll(InstanceProcess process, List<Call> calls, String token) throws Exception {
        var responses = new ArrayList<Response>();
        for (var call : calls) {
            responses.add(send(process, call, token, call.method().equals("POST") ? "{}" : ""));
        }
        return responses;
    }

    /** Uses the JDK's client, because REST Assured would wait for the event stream to end. */
    private Response send(InstanceProcess process, Call call, String token, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + process.httpPort() + call.path()))
                .method(call.method(), BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .header("X-Forwarded-For", "192.0.2.7");
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        var response = client.send(request.build(), BodyHandlers.ofLines());
        var headers = response.headers().map().toString();
        try (var lines = response.body()) {
            var content = headers.contains("text/event-stream")
                    ? lines.filter(line -> line.startsWith("data: "))
                            .map(line -> line.substring(6))
                            .limit(1)
                    : lines;
            return new Response(call, response.statusCode(), headers, content.collect(Collectors.joining("\n")));
        }
    }
}
