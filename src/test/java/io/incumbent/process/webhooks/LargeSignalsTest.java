package io.incumbent.process.webhooks;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a leader with the Helm chart's heap size can process 100 queued signals of nearly the maximum size. The
 * leader exits if it runs out of memory.
 */
@NeedsProcesses
@Extended
class LargeSignalsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern CLAIM = Pattern.compile("\"id\":\"([^\"]+)\",\"token\":\"([^\"]+)\"");

    private static PostgresServer postgres;
    private static RedisServer redis;

    @BeforeAll
    static void startStores() throws IOException {
        postgres = PostgresServer.shared();
        redis = RedisServer.start();
    }

    @AfterAll
    static void stop() throws IOException {
        redis.close();
    }

    @Test
    void concurrentWorkersDrainQueueInSmallBatches() throws Exception {
        try (var cluster = cluster(Map.of())) {
            var leader = cluster.scaleAndAwaitLeader(1);
            insertLargeSignals(cluster);
            try (var workers = Executors.newVirtualThreadPerTaskExecutor()) {
                for (var worker : IntStream.range(0, 6)
                        .mapToObj(_ -> workers.submit(() -> drainQueue(leader)))
                        .toList()) {
                    worker.get();
                }
            }
            assertThat(deliveryStateSummary(cluster)).isEqualTo("COMPLETED 1 100");
            assertThat(leader.isAlive()).isTrue();
        }
    }

    @Test
    void deliversAllSignalsToSlowTarget() throws Exception {
        try (var target = HttpReceiver.start();
                var cluster = cluster(Map.of(
                        "INCUMBENT_DISPATCH_URL",
                        target.url().toString(),
                        "INCUMBENT_DISPATCH_MAX_IN_FLIGHT",
                        "100"))) {
            target.respondWith(
                    _ -> new HttpReceiver.Reply.Delayed(Duration.ofMillis(200), HttpReceiver.Reply.status(200)));
            var leader = cluster.scaleAndAwaitLeader(1);
            insertLargeSignals(cluster);

            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(deliveryStateSummary(cluster)).isEqualTo("COMPLETED 1 100"));
            assertThat(leader.isAlive()).isTrue();
        }
    }

    /** Claims and completes signals until none are left. */
    private static void drainQueue(InstanceProcess leader) {
        for (int claimedCount = 1; claimedCount > 0; ) {
            claimedCount = 0;
            var claims = CLAIM.matcher(post(leader, "/signals/claims", "{\"max\": 100}"));
            while (claims.find()) {
                claimedCount++;
                post(leader, "/signals/" + claims.group(1) + "/complete", "{\"token\": \"" + claims.group(2) + "\"}");
            }
        }
    }

    private static String post(InstanceProcess leader, String path, String body) {
        return given(at(leader.httpPort()))
                .body(body)
                .post(path)
                .then()
                .statusCode(200)
                .extract()
                .asString();
    }

    private static InstanceCluster cluster(Map<String, String> extraSettings) throws IOException {
        return InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                InstanceCluster.withOverrides(
                        extraSettings,
                        Map.of(
                                "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                                "JAVA_TOOL_OPTIONS", "-XX:+ExitOnOutOfMemoryError"))));
    }

    /** Each body contains a non-Latin-1 character, which forces a Java string to use two bytes per character. */
    private static void insertLargeSignals(InstanceCluster cluster) {
        PostgresServer.execute(cluster.setting("INCUMBENT_DATABASE_URL"), """
                WITH stored AS (
                    INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
                    SELECT gen_random_uuid(), '%1$s', 'shop', n::text, '',
                      convert_to('"€' || repeat('1', 900000) || '"', 'UTF8'), 'x'
                      FROM generate_series(1, 100) n RETURNING id)
                INSERT INTO deliveries (signal, group_name, source) SELECT id, '%1$s', 'shop' FROM stored
                """.formatted(cluster.group()));
    }

    private static String deliveryStateSummary(InstanceCluster cluster) {
        return String.join(
                ",",
                LeadershipStoreFixture.rows(
                        cluster.setting("INCUMBENT_DATABASE_URL"),
                        "SELECT status || ' ' || attempt || ' ' || count(*) FROM deliveries GROUP BY status, attempt"));
    }
}
