package io.incumbent.process.api;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;

import io.incumbent.Extended;
import io.incumbent.api.http.RawRequest;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import io.restassured.response.Response;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that every invalid request receives a problem response that explains the error, regardless of which layer of
 * the server detects it.
 */
@NeedsProcesses
@Extended
class InvalidRequestsTest {

    private static final String LONG_PLACEHOLDER = "LONG";

    private static RedisServer redis;
    private static InstanceCluster cluster;
    private static InstanceProcess leader;
    private static URI mainUri;
    private static URI managementUri;

    @BeforeAll
    static void startLeader() throws IOException {

        redis = RedisServer.start();
        cluster = InstanceCluster.stable(
                redis,
                Map.of(
                        "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                        "INCUMBENT_SIGNALS_KEY_POINTER", "/id",
                        "INCUMBENT_SIGNALS_ORDERING_POINTER", "/account",
                        "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                        // Log leadership changes at INFO instead of ERROR, so that any ERROR line indicates a real
                        // problem.
                        "INCUMBENT_LOG_LEADERSHIP_LEVEL", "INFO"));
        cluster.start();
        leader = cluster.awaitLeader();
        mainUri = URI.create("http://127.0.0.1:" + leader.httpPort());
        managementUri = URI.create("http://127.0.0.1:" + leader.managementPort());
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        redis.close();
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(delimiter = '|', textBlock = """
            GET /nothing | | | 404 | /q/openapi
            OPTIONS /nothing | | | 404 | /q/openapi
            GET /signals;a/claims | | | 404 | /q/openapi
            DELETE /leader | | | 405 | allow:
            GET /signals/claims | | | 405 | allow:
            POST /leadership/events | Content-Length: 0 | | 405 | allow:
            DELETE /q/openapi | | | 405 | allow:
            QUERY /leader | | | 405 | allow:
            GET /leadership | Accept: application/xml | | 406 | application/json
            GET /leader?x=1 | | | 400 | x'
            GET /signals?stat=DEAD | | | 400 | status, source, key, cursor, limit
            POST /signals/claims?max=1 | Content-Length: 2 | {} | 400 | max
            POST /signals?sorce=a | Content-Length: 2 | {} | 400 | sorce
            POST /signals | Content-Encoding: gzip;Content-Length: 2 | {} | 415 | gzip
            POST /signals/claims | Content-Encoding: gzip;Content-Length: 2 | {} | 415 | gzip
            POST /signals/claims | Content-Type: text/plain;Content-Length: 2 | {} | 415 | application/json
            POST /signals/claims | Content-Length: 3000000 | | 413 | 1048576
            POST /signals/claims | Content-Length: 8 | {"max":} | 400 | JSON
            POST /signals | Transfer-Encoding: chunked;Content-Length: 2 | {} | 400 | detail
            POST /signals | Content-Length: 2;Content-Length: 3 | {} | 400 | detail
            GET /leader%zz | | | 400 | detail
            GET /LONG | | | 414 | detail
            GET /leader | X: LONG | | 431 | detail
            GET /leader | X Y: a | | 400 | detail
            GET /a b | | | 400 | detail
            """)
    void returnsProblemDetailsForInvalidRequest(String line, String headers, String body, int status, String token)
            throws IOException {
        assertThat(sendInvalidRequest(mainUri, line, headers, body))
                .contains(" " + status + " ")
                .containsIgnoringCase(token);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            GET /nothing         |         | 404 | detail
            GET /metrics         |         | 404 | /q/metrics
            GET /healthz         |         | 404 | /q/health/live
            GET /leadership      |         | 404 | port
            GET /api             |         | 404 | port
            DELETE /q/health     |         | 405 | allow:
            PUT /q/metrics       | Content-Length: 0 | 405 | allow:
            GET /q/health%zz     |         | 404 | detail
            GET /LONG            |         | 414 | detail
            GET /q/health        | X: LONG | 431 | detail
            """)
    void returnsProblemDetailsOnManagementPort(String line, String headers, int status, String token)
            throws IOException {
        assertThat(sendInvalidRequest(managementUri, line, headers, ""))
                .contains(" " + status + " ")
                .containsIgnoringCase(token);
    }

    /** The delivery client accepts responses with these flaws, which must not relax the server's parser. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /leadership HTTP/1.1\nHost: x\nConnection: close\n\n",
                "GET / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
            })
    void rejectsAmbiguousFraming(String request) throws IOException {
        assertThat(RawRequest.send(mainUri, request).lines().findFirst().orElseThrow())
                .contains(" 400 ");
    }

    private static String sendInvalidRequest(URI server, String line, String headers, String body) throws IOException {
        var headerLines = headers == null ? "" : headers.replace(";C", "\r\nC") + "\r\n";
        var response = RawRequest.send(
                server,
                (line + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + headerLines)
                                .replace(LONG_PLACEHOLDER, "a".repeat(40_000))
                        + "\r\n" + (body == null ? "" : body + "\r\n"));
        assertThat(response.toLowerCase(Locale.ROOT))
                .containsOnlyOnce("content-type: application/problem+json")
                .containsOnlyOnce("\r\ndate: ")
                .contains("cache-control: no-store")
                .doesNotContain("\r\n\r\nhttp/1");
        return response;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /leader          | GET, HEAD, OPTIONS
            /signals         | GET, HEAD, OPTIONS, POST
            /signals/claims  | OPTIONS, POST
            /q/openapi       | GET, HEAD, OPTIONS
            """)
    void optionsListsAllowedMethodsOnce(String path, String methods) throws IOException {
        assertThat(RawRequest.send(mainUri, "OPTIONS " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 204 ")
                .containsOnlyOnce("allow: " + methods + "\r\n");
    }

    @Test
    @Extended
    void randomBytesAndMalformedJsonNeverCauseServerError() {
        var random = new Random(20261121);
        var sample = "{\"id\": \"a\\u0041é\", \"account\": [-0.5e+3, 12], \"o\": {\"t\": true}}".getBytes(UTF_8);
        for (int i = 0; i < 500; i++) {
            var body = i % 2 == 0 ? new byte[random.nextInt(300)] : sample.clone();
            if (i % 2 == 0) {
                random.nextBytes(body);
            } else {
                body[random.nextInt(body.length)] = (byte) random.nextInt(256);
                body = Arrays.copyOf(body, random.nextInt(2) == 0 ? body.length : random.nextInt(body.length));
            }
            var response = post(body);

            assertThat(response.statusCode()).as(response.asString()).isIn(200, 400, 409);
            assertThat(response.asString()).doesNotContain("Exception", "\tat ", "io.incumbent");
        }
        assertStillHealthy();
    }

    @Test
    void unusualHeadersAndSourcesNeverCauseServerError() throws IOException {
        for (var header : List.of("webhook-id", "Idempotency-Key", "Content-Type")) {
            for (var value :
                    List.of("\"", "\"\"", "é", "a\u00a0b", "x".repeat(300), "k".repeat(7000), "\\", "'; --", "{}")) {
                var request =
                        "POST /signals?source=odd HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 2\r\n"
                                + header + ": " + value + "\r\n\r\n{}";
                var response = await("the write completes in time")
                        .until(() -> RawRequest.send(mainUri, request), text -> !text.contains("/not-stored"));

                assertThat(response)
                        .as(header + value)
                        .containsPattern("^HTTP/1.1 (200|400|409|431) ")
                        .doesNotContain("Exception", "\tat ");
            }
        }
        for (var source :
                List.of("?source=", "?source=%00", "?source=a&source=b", "?source=%F0%28", "?source=..%2F..")) {
            assertThat(sendInvalidRequest(mainUri, "POST /signals" + source, "Content-Length: 2", "{}"))
                    .contains(" 400 ", "\"detail\":\"")
                    .doesNotContain("Exception", "\tat ", "io.incumbent", "com.fasterxml");
        }
        assertStillHealthy();
    }

    private void assertStillHealthy() {
        var body = ("{\"id\": \"after " + System.nanoTime() + "\"}").getBytes(UTF_8);

        post(body).then().statusCode(200);
        post(body).then().body("status", is("duplicate"));
        assertThat(cluster.log(leader)).doesNotContain(" ERROR ", "Exception");
    }

    private static Response post(byte[] body) {
        return Webhooks.post(given(at(mainUri)).body(body), "/signals");
    }
}
