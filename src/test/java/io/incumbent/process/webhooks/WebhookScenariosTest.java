package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.startsWith;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.HttpReceiver.Request;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests common webhook scenarios end to end, from the incoming request to the delivery target. Provider signatures are
 * covered by {@code SendersTest}.
 */
@NeedsProcesses
@Extended
class WebhookScenariosTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String SECRET = "pa$$word-one,${second}-half";

    private static final String SETTINGS = """
            DISPATCH_AUTHENTICATION=none
            DELIVERY_AUTHORIZATION=Bearer SECRET
            DELIVERY_TIMEOUT=2s
            DELIVERY_INITIAL_BACKOFF=100ms
            SIGNALS_ORDERING_POINTER=/account
            SOURCES_BOT_SCHEME=tradingview
            SOURCES_BOT_SECRET=SECRET
            SOURCES_MONITOR_SCHEME=alertmanager
            SOURCES_MONITOR_SECRET=user:password
            SOURCES_GITLAB_SCHEME=gitlab
            SOURCES_GITLAB_SECRET=SECRET
            SOURCES_OPEN_SCHEME=none
            SOURCES_OPEN_BODY=any
            SOURCES_OPEN_ID=/id
            SCHEDULES_JOB_CRON=0 3 29 2 *
            SOURCES_JOB_SCHEME=none
            """;

    private static RedisServer redis;
    private static HttpReceiver target;
    private static InstanceCluster cluster;
    private static InstanceProcess leader;

    @BeforeAll
    static void start() throws IOException {
        redis = RedisServer.start();
        target = HttpReceiver.start();
        target.respondWith(request -> request.text().contains("slow")
                ? new Reply.Delayed(Duration.ofSeconds(4), Reply.status(200))
                : Reply.status(200));
        var postgres = PostgresServer.shared();
        var settings = new HashMap<>(InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis));
        SETTINGS.lines()
                .map(line -> line.split("=", 2))
                .forEach(entry -> settings.put("INCUMBENT_" + entry[0], entry[1].replace("SECRET", SECRET)));
        settings.put("INCUMBENT_DISPATCH_URL", target.url().toString());
        cluster = InstanceCluster.of(settings);
        leader = cluster.scaleAndAwaitLeader(2);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        target.close();
        redis.close();
    }

    @Test
    void preservesOrderOfSignalsSentToStandby() {
        int standby = cluster.others(leader).getFirst().httpPort();
        for (var side : List.of("buy", "sell", "buy")) {
            var order = new JsonObject()
                    .put("note", SECRET)
                    .put("secret", SECRET)
                    .put("account", "A-1")
                    .put("side", side);
            given(at(standby)).body(order.encode()).post("/signals/bot").then().body("status", is("accepted"));
        }

        var orders = awaitDeliveries("A-1", 3).stream()
                .map(request -> new JsonObject(request.text()))
                .toList();
        assertThat(orders).extracting(order -> order.getString("side")).containsExactly("buy", "sell", "buy");
        assertThat(orders.getFirst().getMap()).containsEntry("note", SECRET).doesNotContainEntry("secret", SECRET);
    }

    @Test
    void statusShowsOnlyAuthenticatedRejectionsOfAllInstances() throws IOException {
        var alert = "{\"price\": NaN, \"secret\": \"%s\"}";
        request(alert.formatted("wrong")).post("/signals/bot").then().statusCode(400);
        request("NaN").post("/signals/job").then().statusCode(400);
        request("{}")
                .header("Content-Encoding", "gzip")
                .post("/signals/bot")
                .then()
                .statusCode(415);
        request("{}")
                .header("Content-Encoding", "gzip")
                .header("X-Gitlab-Token", SECRET)
                .post("/signals/gitlab");
        for (var instance : List.of(leader, cluster.others(leader).getFirst())) {
            given(at(instance.httpPort()))
                    .body(alert.formatted(SECRET))
                    .post("/signals/bot")
                    .then()
                    .statusCode(400);
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(given(at(leader.httpPort()))
                                .get("/status")
                                .jsonPath()
                                .getList("deliveries.rejected"))
                        .extracting("source", "reason", "count")
                        .containsExactlyInAnyOrder(tuple("bot", "malformed", 2), tuple("gitlab", "encoded", 1)));
        assertThat(cluster.execute(Map.of(), 0, "status", "--url", "127.0.0.1:" + leader.httpPort()))
                .contains("(webhooks rejected)")
                .containsPattern("bot +malformed +2");
    }

    @Test
    void statusShowsFailedAuthenticationWithoutAnyTextOfTheRequest() throws IOException {
        request("{}")
                .header("X-Gitlab-Token", "a-guess")
                .post("/signals/gitlab")
                .then()
                .statusCode(401);
        for (int i = 0; i < 30; i++) {
            request("{}").post("/signals/a-guess-" + i);
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(given(at(leader.httpPort()))
                                .get("/status")
                                .jsonPath()
                                .getList("deliveries.unauthenticated"))
                        .extracting("source", "reason")
                        .contains(tuple("gitlab", "wrong_secret"), tuple("(unknown)", "unknown_source")));
        assertThat(cluster.rows("SELECT instance FROM instance_metadata WHERE rejected_webhooks::text ~ 'a-guess'"))
                .isEmpty();
        assertThat(cluster.execute(Map.of(), 0, "status", "--url", "127.0.0.1:" + leader.httpPort()))
                .contains("Failed authentication", "does not match");
    }

    @Test
    void deliversIdenticalAlertsWithBasicAuth() {
        request("{}").post("/signals/monitor").then().statusCode(401).header("WWW-Authenticate", startsWith("Basic "));
        for (int i = 0; i < 2; i++) {
            request("\"alive\"").auth().preemptive().basic("user", "password").post("/signals/monitor");
        }

        assertThat(awaitDeliveries("alive", 2).getFirst().header("authorization"))
                .contains("Bearer " + SECRET);
    }

    @Test
    void doesNotCountBasicAuthChallengeAsLostWebhook() {
        var refused = "incumbent_signals_refused_total";
        var unauthenticated = "reason=\"unauthenticated\"";
        double refusedBefore = cluster.metric(leader, refused, unauthenticated);
        double challengesBefore = cluster.metric(leader, "incumbent_signals_basic_auth_total", "missing");

        request("\"challenged\"").post("/signals/monitor").then().statusCode(401);
        await().atMost(TIMEOUT)
                .until(() -> cluster.metric(leader, "incumbent_signals_basic_auth_total", "missing")
                        == challengesBefore + 1);
        assertThat(cluster.metric(leader, refused, unauthenticated)).isEqualTo(refusedBefore);

        request("{}")
                .auth()
                .preemptive()
                .basic("user", "wrong")
                .post("/signals/monitor")
                .then()
                .statusCode(401);
        await().atMost(TIMEOUT).until(() -> cluster.metric(leader, refused, unauthenticated) == refusedBefore + 1);
    }

    @Test
    void deliversAndReturnsUnusualJsonUnchanged() {
        var embedded = List.of("{\"a\":\"nul \\u0000\"}", "{\"a\":\"half \\ud83d\"}", "{\"twice\":1,\"twice\":2}");
        var encoded = List.of("\uFEFF{\"bom\":1}", "[".repeat(5000) + "]".repeat(5000), "7".repeat(5000));

        for (var body : Stream.concat(embedded.stream(), encoded.stream()).toList()) {
            var bytes = body.getBytes(UTF_8);
            String id = given(at(leader.httpPort()))
                    .body(bytes)
                    .post("/signals/job")
                    .path("id");

            assertThat(awaitDeliveries(body, 1).getFirst().body().bytes()).isEqualTo(bytes);
            assertThat(given(at(leader.httpPort())).get("/signals/" + id).asString())
                    .contains(
                            embedded.contains(body)
                                    ? "\"body\":" + body
                                    : "\"bodyBase64\":\"" + Base64.getEncoder().encodeToString(bytes));
        }
    }

    @Test
    void acceptsGitLabSecretContainingComma() {
        request("{}")
                .header("X-Gitlab-Token", SECRET.split(",", 2)[0])
                .post("/signals/gitlab")
                .then()
                .statusCode(401);
        request("{}")
                .header("X-Gitlab-Token", SECRET)
                .post("/signals/gitlab")
                .then()
                .statusCode(200)
                .body(is(""));
    }

    @Test
    void deduplicatesByEventIdAndAllowsManualRetry() {
        String id = request("{\"id\":\"evt_1\",\"pending_webhooks\":2}")
                .post("/signals/open")
                .path("id");
        request("{\"pending_webhooks\":2,\"id\":\"evt_1\"}")
                .post("/signals/open")
                .then()
                .body("status", is("duplicate"));
        awaitCompleted(id);

        request("{}").post("/signals/" + id + "/retry").then().statusCode(200);
        awaitDeliveries("evt_1", 2);
    }

    @Test
    void readsOrderingKeyFromFormBody() {
        String id = request("payload=%7B%22account%22%3A%22B-2%22%7D")
                .contentType("application/x-www-form-urlencoded")
                .post("/signals/open")
                .path("id");

        awaitCompleted(id).body("orderingKey", is("B-2"));
    }

    @Test
    void unauthenticatedSourceAcceptsAnyBody() {
        request("plain " + "x".repeat(2_000_000))
                .contentType("text/plain")
                .post("/signals/open")
                .then()
                .statusCode(200);
        request("50% of it")
                .contentType("application/x-www-form-urlencoded")
                .post("/signals/open")
                .then()
                .statusCode(200);
        request("{}").post("/signals").then().statusCode(403);
    }

    @Test
    void slowScheduledJobIsNotRetried() {
        // The key identifies the signal as an occurrence of the schedule, so the test need not wait for one.
        var occurrence = request("\"slow\"").header("Idempotency-Key", "job@2024-02-29T03:00:00Z");

        awaitCompleted(occurrence.post("/signals/job").path("id")).body("attempt", is(1));
    }

    @Test
    void rejectsClaimForUnknownSource() {
        request("{\"sources\":[\"gitlap\"]}").post("/signals/claims").then().statusCode(400);
    }

    private static RequestSpecification request(String body) {
        return given(at(leader.httpPort())).body(body);
    }

    private static ValidatableResponse awaitCompleted(String id) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> given(at(leader.httpPort())).get("/signals/" + id),
                        response -> "COMPLETED".equals(response.path("status")))
                .then();
    }

    private static List<Request> awaitDeliveries(String text, int count) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> target.requests().stream()
                                .filter(request -> request.text().contains(text))
                                .toList(),
                        requests -> requests.size() >= count);
    }
}
