package io.incumbent.api.intake;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.post;
import static io.incumbent.api.http.Requests.problem;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.not;

import io.incumbent.api.body.BodyBudget;
import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.Problem;
import io.incumbent.api.http.RouteServer;
import io.incumbent.election.Term;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.parse.TestParser;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.signature.AuthenticationFailure;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@Timeout(60)
@NeedsServers
class IntakeApiTest {

    private static final UUID SIGNAL_ID = UUID.fromString("019ab3d4-7c0e-7000-9f1c-3b0f5ad1c2e4");
    private static final IntakeResult ACCEPTED = new IntakeResult.Accepted(SIGNAL_ID, Optional.of(new Term(7)));
    private static final int MEBIBYTE = 1024 * 1024;

    @Inject
    StubIntake intake;

    @Inject
    BodyBudget bodyBudget;

    @Inject
    RejectedSignals rejectedSignals;

    @Inject
    MeterRegistry meters;

    @TestHTTPResource("/signals")
    URI uri;

    @BeforeEach
    void resetIntake() {
        intake.respondWith(ACCEPTED);
    }

    @Test
    void returns200ForAcceptedAndDuplicateSignals() {
        assertThat(responseFor(ACCEPTED)).isEqualTo(json("{'status': 'accepted', 'id': '%s', 'term': 7}"));
        assertThat(responseFor(new IntakeResult.Accepted(SIGNAL_ID, Optional.empty())))
                .isEqualTo(json("{'status': 'accepted', 'id': '%s'}"));
        assertThat(responseFor(new IntakeResult.Duplicate(SIGNAL_ID, IntakeResult.MatchedBy.KEY)))
                .isEqualTo(json("{'status': 'duplicate', 'id': '%s', 'matchedBy': 'key'}"));
        assertThat(responseFor(new IntakeResult.Duplicate(SIGNAL_ID, IntakeResult.MatchedBy.BODY)))
                .isEqualTo(json("{'status': 'duplicate', 'id': '%s', 'matchedBy': 'body'}"));
    }

    @Test
    void returns503WithRetryAfterForTemporaryFailures() {
        for (var result : List.of(new IntakeResult.Overloaded(), new IntakeResult.Unavailable())) {
            intake.respondWith(result);
            post("/signals", "{}").spec(problem(503)).header("Retry-After", "2");
        }
    }

    @Test
    void returnsProblemForInvalidSignal() {
        intake.respondWith(new IntakeResult.Conflict(SIGNAL_ID));
        post("/signals", "{}").spec(problem(409)).body("id", is(SIGNAL_ID.toString()));

        Map.of(
                        400, new InvalidRequest.Malformed("no } at line 3"),
                        401, new InvalidRequest.Unauthenticated(AuthenticationFailure.WRONG_SECRET, "no } at line 3"),
                        403, new InvalidRequest.IntakeClosed("no } at line 3"))
                .forEach((status, invalid) -> {
                    intake.respondWith(invalid);
                    post("/signals", "{}").spec(problem(status)).body("detail", is("no } at line 3"));
                });
    }

    /** Rejections must be counted at every stage: request validation, reading the body, and intake. */
    @Test
    void countsRejectionsByReason() throws Exception {
        assertThat(rejectionsDuring(() -> post("/signals?sorce=shop", "{}").statusCode(400)))
                .isEqualTo(Map.of("malformed", 1.0));
        assertThat(rejectionsDuring(() -> given(service())
                        .header("Content-Encoding", "gzip")
                        .body("{}")
                        .post("/signals")
                        .then()
                        .statusCode(415)))
                .isEqualTo(Map.of("encoded", 1.0));
        assertThat(rejectionsDuring(() -> send(new byte[MEBIBYTE + 1], false))).isEqualTo(Map.of("too_large", 1.0));
        for (var result : Map.of(
                        "unauthenticated",
                                new InvalidRequest.Unauthenticated(AuthenticationFailure.WRONG_SECRET, "no token"),
                        "conflict", new IntakeResult.Conflict(SIGNAL_ID),
                        "equal_body", new IntakeResult.Duplicate(SIGNAL_ID, IntakeResult.MatchedBy.BODY))
                .entrySet()) {
            intake.respondWith(result.getValue());
            assertThat(rejectionsDuring(() -> post("/signals", "{}"))).isEqualTo(Map.of(result.getKey(), 1.0));
        }
        for (var result : List.of(ACCEPTED, new IntakeResult.Rejected(IntakeResult.RejectReason.NOT_LEADER))) {
            intake.respondWith(result);
            assertThat(rejectionsDuring(() -> post("/signals", "{}"))).isEmpty();
        }
    }

    private interface Action {
        void run() throws Exception;
    }

    /** Runs the action and returns the increase of each rejection counter that changed. */
    private Map<String, Double> rejectionsDuring(Action action) throws Exception {
        var before = rejectionCounts();
        action.run();
        var after = rejectionCounts();
        after.replaceAll((reason, count) -> count - before.getOrDefault(reason, 0.0));
        after.values().removeIf(increase -> increase == 0);
        return after;
    }

    private Map<String, Double> rejectionCounts() {
        return meters.find("incumbent.signals.refused").counters().stream()
                .collect(Collectors.toMap(
                        counter -> String.valueOf(counter.getId().getTag("reason")), Counter::count));
    }

    @ParameterizedTest
    @EnumSource
    void standbyReturns503WithRetryAfterByDefault(IntakeResult.RejectReason reason) {
        intake.respondWith(new IntakeResult.Rejected(reason));

        post("/signals", "{}")
                .spec(problem(503))
                .header("Retry-After", "2")
                .body("reason", is(reason.name().toLowerCase(Locale.ROOT)));
    }

    /** The {@code reject} standby policy is not the default, so this test starts a separate server that uses it. */
    @ParameterizedTest
    @EnumSource
    void standbyReturns200WithRejectPolicy(IntakeResult.RejectReason reason) {
        intake.respondWith(new IntakeResult.Rejected(reason));
        var rejectPolicy = TestConfig.of(SignalsConfig.class, Map.of("incumbent.signals.standby-policy", "reject"));

        try (var server = new RouteServer((vertx, router) -> new IntakeRoute(
                        vertx,
                        intake,
                        rejectPolicy,
                        new TestParser(rejectPolicy, Map.of(), false, InstantSource.system()).resolver,
                        rejectedSignals,
                        meters,
                        bodyBudget,
                        System::nanoTime,
                        Duration.ofSeconds(10))
                .install(router, RunMode.SERVE, vertx))) {
            given(at(server.uri()))
                    .body("{}")
                    .post("/signals")
                    .then()
                    .statusCode(200)
                    .contentType("application/json")
                    .body("status", is("rejected"), "reason", is(reason.name().toLowerCase(Locale.ROOT)));
        }
    }

    @Test
    void passesSourcesHeadersAndBodyToIntake() {
        given(service())
                .header("Webhook-Id", "abc")
                .header("X-Two", "1")
                .header("X-Two", "2")
                .body("{\"ä\": 1}")
                .post("/signals/a?source=b")
                .then()
                .statusCode(200);

        assertThat(intake.lastRequest()).hasValueSatisfying(request -> {
            assertThat(request.head().sourceNames()).containsExactly("a");
            assertThat(request.head().values().queryString()).isEqualTo("?source=b");
            assertThat(request.head().headers().apply("webhook-id")).containsExactly("abc");
            assertThat(request.head().headers().apply("x-two")).containsExactly("1", "2");
            assertThat(request.head().headers().apply("none")).isEmpty();
            assertThat(request.head().contentType())
                    .hasValueSatisfying(type -> assertThat(type).startsWith("application/json"));
            assertThat(new String(request.body().bytes(), StandardCharsets.UTF_8))
                    .isEqualTo("{\"ä\": 1}");
        });
    }

    @Test
    void passesEmptyBodyWithoutContentTypeToIntake() throws Exception {
        try (var connection = new RawConnection(uri)) {
            connection.send("POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n");
            assertThat(connection.statusLine()).contains(" 200 ");
        }
        assertThat(intake.lastRequest()).hasValueSatisfying(request -> {
            assertThat(request.head().contentType()).isEmpty();
            assertThat(request.body().bytes()).isEmpty();
            assertThat(request.head().sourceNames()).isEmpty();
        });
    }

    @Test
    void acceptsBodyAtSizeLimitAndRejectsLargerOnes() throws Exception {
        assertThat(send(new byte[MEBIBYTE], false).statusCode()).isEqualTo(200);
        assertThat(send(new byte[MEBIBYTE], true).statusCode()).isEqualTo(200);
        resetIntake();
        for (var chunked : List.of(true, false)) {
            for (int size : new int[] {MEBIBYTE + 1, 10 * MEBIBYTE}) {
                var response = send(new byte[size], chunked);
                assertThat(response.statusCode()).isEqualTo(413);
                assertThat(response.headers().firstValue("Content-Type")).contains(Problem.MEDIA_TYPE);
                assertThat(new JsonObject(response.body()).getInteger("status")).isEqualTo(413);
            }
        }
        assertThat(intake.lastRequest()).isEmpty();
    }

    @Test
    void timesOutSlowSender() throws Exception {
        try (var connection = new RawConnection(uri)) {
            connection.send("POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n{");
            connection.sendSlowlyUntilResponse();
            assertThat(connection.statusLine()).contains(" 408 ");
            assertThat(connection.readRemaining())
                    .as("closed after the response")
                    .contains(Problem.MEDIA_TYPE);
        }
        assertThat(intake.lastRequest()).isEmpty();
    }

    @Test
    void rejectsHeaderFloodWithoutServerError() throws Exception {
        try (var connection = new RawConnection(uri)) {
            connection.send("POST /signals HTTP/1.1\r\nHost: x\r\n" + "X-Flood: 0123456789\r\n".repeat(20_000)
                    + "Content-Length: 2\r\n\r\n{}");
            assertThat(connection.readRemaining()).doesNotContain(" 500 ").doesNotContain(" 200 ");
        }
        assertThat(intake.lastRequest()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n\r\n",
                "POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: banana\r\n\r\n",
                "POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999999999999\r\n\r\n",
                "POST /signals HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nnot a size\r\n",
                "POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n{}",
                "POST /signals?source=%zz HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}"
            })
    void rejectsMalformedHttpWithoutServerError(String request) throws Exception {
        try (var connection = new RawConnection(uri)) {
            connection.send(request);
            assertThat(connection.readRemaining()).doesNotContain(" 500 ").doesNotContain(" 200 ");
        }
        assertThat(intake.lastRequest()).isEmpty();
    }

    @Test
    void supportsExpectContinue() throws Exception {
        try (var connection = new RawConnection(uri)) {
            connection.send("POST /signals HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n");
            assertThat(connection.statusLine()).contains(" 100 ");
            connection.send("{}");
            assertThat(connection.readResponse(" 200 ")).contains("accepted");
        }
    }

    @Test
    void returns500AndHidesCauseOnUnexpectedError() {
        intake.respondWith(CompletableFuture.failedFuture(new IllegalStateException("hunter2")));

        post("/signals", "{}")
                .spec(problem(500))
                .body(not(containsString("hunter2")))
                .body(not(containsString("IllegalState")));
    }

    @Test
    void returns405WithAllowHeaderForUnsupportedMethod() {
        given(service()).delete("/signals").then().spec(problem(405)).header("Allow", "GET, HEAD, OPTIONS, POST");
    }

    /** Many Java clients request an upgrade to HTTP/2 by default. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void supportsHttp2(boolean chunked) throws Exception {
        assertThat(send(HttpClient.Version.HTTP_2, "{}".getBytes(StandardCharsets.UTF_8), chunked))
                .satisfies(response -> {
                    assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
                    assertThat(response.statusCode()).isEqualTo(200);
                });
        assertThat(send(HttpClient.Version.HTTP_2, new byte[2 * MEBIBYTE], chunked))
                .satisfies(response -> {
                    assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
                    assertThat(response.statusCode()).isEqualTo(413);
                });
    }

    private java.net.http.HttpResponse<String> send(byte[] body, boolean chunked) throws Exception {
        return send(HttpClient.Version.HTTP_1_1, body, chunked);
    }

    /** Uses the JDK client, because REST Assured does not support HTTP/2. */
    private java.net.http.HttpResponse<String> send(HttpClient.Version version, byte[] body, boolean chunked)
            throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var publisher = chunked
                    ? BodyPublishers.ofInputStream(() -> new java.io.ByteArrayInputStream(body))
                    : BodyPublishers.ofByteArray(body);
            return client.send(
                    HttpRequest.newBuilder(uri)
                            .version(version)
                            .timeout(Duration.ofSeconds(20))
                            .POST(publisher)
                            .build(),
                    BodyHandlers.ofString());
        }
    }

    private JsonObject responseFor(IntakeResult result) {
        intake.respondWith(result);
        return new JsonObject(post("/signals", "{}")
                .statusCode(200)
                .contentType("application/json")
                .extract()
                .asString());
    }

    private static JsonObject json(String text) {
        return new JsonObject(text.formatted(SIGNAL_ID).replace('\'', '"'));
    }

    /** A socket connection that can send arbitrary bytes. */
    private static final class RawConnection implements AutoCloseable {

        private final Socket socket;
        private final InputStream in;
        private final OutputStream out;

        RawConnection(URI server) throws IOException {
            socket = new Socket(server.getHost(), server.getPort());
            socket.setSoTimeout(20_000);
            in = socket.getInputStream();
            out = socket.getOutputStream();
        }

        /** Sends the text. A server that rejects the request may close the connection before all of it is written. */
        void send(String text) {
            try {
                out.write(text.getBytes(StandardCharsets.ISO_8859_1));
                out.flush();
            } catch (IOException e) {
                assertThat(e).as("the server closed the connection").isInstanceOf(java.net.SocketException.class);
            }
        }

        /** Sends one byte every 100 ms until the server responds. Consumes the first byte of the response. */
        void sendSlowlyUntilResponse() throws IOException {
            socket.setSoTimeout(100);
            while (true) {
                try {
                    var _ = in.read();
                    break;
                } catch (SocketTimeoutException _) {
                    send(" ");
                }
            }
            socket.setSoTimeout(20_000);
        }

        String statusLine() throws IOException {
            var line = new StringBuilder();
            for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
                line.append((char) c);
            }
            return line.toString();
        }

        /** Reads until the server closes the connection. */
        String readRemaining() throws IOException {
            try {
                return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            } catch (java.net.SocketException e) {
                return "";
            }
        }

        /** Reads until the JSON body of the response with the given status is complete. */
        String readResponse(String status) throws IOException {
            var response = new StringBuilder();
            while (!response.toString().contains(status) || !response.toString().endsWith("}")) {
                int c = in.read();
                if (c < 0) {
                    break;
                }
                response.append((char) c);
            }
            return response.toString();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
