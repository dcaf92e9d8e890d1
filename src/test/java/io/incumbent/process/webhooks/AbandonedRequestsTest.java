package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests requests without a key that an instance reads only after their senders have given up and retried elsewhere. */
@Timeout(180)
@Extended
@NeedsProcesses
class AbandonedRequestsTest {

    /** Enough that the instance stores the first requests before it has read the last. */
    private static final int EVENTS = 400;

    @AutoClose
    private final RedisServer redis = RedisServer.start();

    @Test
    void backlogOfPausedInstanceDoublesNoEvent() throws Exception {
        var postgres = PostgresServer.shared();
        try (var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, InstanceCluster.migratedDatabase(postgres), redis),
                Map.of("INCUMBENT_SOURCES_CUSTOM_SCHEME", "none")))) {
            var leader = cluster.scaleAndAwaitLeader(2);
            var standby = cluster.others(leader).getFirst();
            await().until(() -> post(standby, "{}") == 200);
            var bodies = IntStream.range(0, EVENTS)
                    .mapToObj("{\"event\":%d}"::formatted)
                    .toList();

            double before = cluster.metric(standby, "incumbent_signals_taken_total", "");
            standby.pause();
            try {
                for (var body : bodies) {
                    sendAndDisconnect(standby, body);
                    await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> post(leader, body) == 200);
                }
            } finally {
                standby.resume();
            }

            await().atMost(Duration.ofSeconds(60))
                    .until(() -> cluster.metric(standby, "incumbent_signals_taken_total", "") >= before + EVENTS
                            && cluster.metric(standby, "incumbent_signals_waiting", "") == 0);
            assertThat(cluster.rows("SELECT count(*) FROM signals")).containsExactly(String.valueOf(EVENTS + 1));
        }
    }

    private static int post(InstanceProcess instance, String body) {
        return given(at(instance.httpPort())).body(body).post("/signals/custom").statusCode();
    }

    private static void sendAndDisconnect(InstanceProcess instance, String body) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), instance.httpPort())) {
            var request = "POST /signals/custom HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s";
            socket.getOutputStream()
                    .write(request.formatted(body.length(), body).getBytes(US_ASCII));
        }
    }
}
