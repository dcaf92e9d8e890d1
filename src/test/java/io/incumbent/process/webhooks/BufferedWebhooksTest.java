package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.contains;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends webhooks to real instances with the default outage buffer while PostgreSQL is unavailable. */
@Timeout(200)
@NeedsProcesses
@Extended
class BufferedWebhooksTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String SECRET = "secret-of-this-test";

    @AutoClose
    private final PostgresServer postgres = PostgresServer.start();

    @AutoClose
    private final RedisServer redis = RedisServer.start();

    @AutoClose
    private final HttpReceiver target = HttpReceiver.start();

    private InstanceCluster cluster;

    @BeforeEach
    void setUp() throws IOException {
        target.respondWith(_ -> HttpReceiver.Reply.status(200));
        var settings = new HashMap<>(InstanceCluster.STALL_TOLERANT_TIMINGS);
        settings.putAll(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
        settings.putAll(Map.of(
                "INCUMBENT_SIGNALS_ORDERING_POINTER", "/account",
                "INCUMBENT_SOURCES_BOT_SCHEME", "tradingview",
                "INCUMBENT_SOURCES_BOT_SECRET", SECRET,
                "INCUMBENT_SOURCES_SHOP_SCHEME", "token",
                "INCUMBENT_SOURCES_SHOP_SIGNATURE_HEADER", "?token",
                "INCUMBENT_SOURCES_SHOP_SECRET", SECRET,
                "INCUMBENT_DISPATCH_CLAIM_LEASE", "4s",
                "INCUMBENT_DISPATCH_URL", target.url().toString()));
        cluster = InstanceCluster.of(settings);
    }

    @AfterEach
    void tearDown() throws IOException {
        cluster.close();
    }

    @Test
    void deliversTenAlertsThatArriveDuringRestart() throws IOException {
        var instance = cluster.scaleAndAwaitLeader(2);
        cluster.awaitStandbys(1);
        postgres.stop();

        for (int number = 1; number <= 10; number++) {
            assertThat(send(instance, alert(number))).isEqualTo(503);
        }
        assertThat(send(instance, alert(11).put("secret", "wrong"))).isEqualTo(401);
        await().atMost(TIMEOUT).until(() -> !cluster.isLeader(instance));
        int standbyPort = cluster.others(instance).getFirst().managementPort();
        assertThat(cluster.client().status(standbyPort, "/q/health/group/instance"))
                .as("a standby stays in the Service for webhooks")
                .isEqualTo(200);
        postgres.startAgain();

        awaitDelivered(1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
    }

    @Test
    void deliversCustomWebhookWithKeyAndReportsOneWithout() throws IOException {
        var leader = cluster.scaleAndAwaitLeader(2);
        var standby = cluster.others(leader).getFirst();
        var path = "/signals/shop?source=newsletter&token=" + SECRET + "&order=7";
        postgres.stop();

        given(at(standby.httpPort()))
                .header("Idempotency-Key", "1")
                .body("{\"number\": 1}")
                .post(path)
                .then()
                .statusCode(503);
        given(at(standby.httpPort())).body("{\"number\": 2}").post(path).then().statusCode(503);
        await().atMost(TIMEOUT)
                .until(() -> cluster.metric(standby, "incumbent_signals_lost_total", "unavailable") == 1);
        postgres.startAgain();

        awaitDelivered(1);
        assertThat(target.requests().getFirst().header("incumbent-query")).contains("source=newsletter&order=7");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> given(at(leader.httpPort()))
                        .get("/status")
                        .then()
                        .body(
                                "deliveries.rejected.source",
                                contains("shop"),
                                "deliveries.rejected.reason",
                                contains("unavailable")));
    }

    @Test
    void buffersFromStartupUntilShutdown() throws IOException {
        postgres.stop();
        var instance = cluster.start();
        cluster.awaitView(instance);
        assertThat(send(instance, alert(1))).isEqualTo(503);
        postgres.startAgain();
        awaitDelivered(1);

        postgres.pause();
        try {
            sendAndDisconnect(instance, alert(2));
            await().atMost(TIMEOUT).until(() -> cluster.metric(instance, "incumbent_signals_buffered", "") == 1);
            assertThat(send(instance, alert(3))).isEqualTo(503);
        } finally {
            postgres.resume();
        }
        awaitDelivered(1, 2, 3);

        postgres.stop();
        assertThat(send(instance, alert(4))).isEqualTo(503);
        instance.stop();
        assertThat(instance.awaitExit()).isIn(0, 143);
        assertThat(cluster.log(instance)).contains("buffer_shutdown");
    }

    private static JsonObject alert(int number) {
        return JsonObject.of("secret", SECRET, "account", "A-1", "number", number);
    }

    private static int send(InstanceProcess instance, JsonObject alert) {
        return given(at(instance.httpPort()))
                .body(alert.encode())
                .post("/signals/bot")
                .statusCode();
    }

    private static void sendAndDisconnect(InstanceProcess instance, JsonObject alert) throws IOException {
        var body = alert.encode();
        var request = "POST /signals/bot HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), instance.httpPort())) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
        }
    }

    /** Delivery is at least once, so duplicates are checked in the database. */
    private void awaitDelivered(Integer... numbers) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(target.requests().stream()
                                .map(request -> new JsonObject(request.text()).getInteger("number"))
                                .distinct())
                        .as(cluster::logs)
                        .containsExactly(numbers));
        assertThat(cluster.rows("SELECT id FROM signals")).hasSameSizeAs(numbers);
    }
}
