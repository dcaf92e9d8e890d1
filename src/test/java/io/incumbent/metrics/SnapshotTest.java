package io.incumbent.metrics;

import static io.incumbent.api.http.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.wiring.LeaderProfile;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the JSON metrics snapshot of a leader that runs against real stores. */
@QuarkusTest
@TestProfile(LeaderProfile.class)
@Timeout(180)
@NeedsServers
@Extended
class SnapshotTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @SuppressWarnings("NullAway.Init") // injected by PostgresResource
    PostgresServer postgres;

    @SuppressWarnings("NullAway.Init") // injected by RedisResource
    RedisServer redis;

    @BeforeEach
    void awaitLeadership() {
        await().atMost(TIMEOUT).until(() -> snapshot().getBoolean("isLeader"));
    }

    @Test
    void reportsLeaderFromBothStoresAndQueueCounts() {
        // The latest comparison may date from the election, when only one store named this instance.
        var json = await().atMost(TIMEOUT)
                .until(
                        SnapshotTest::snapshot,
                        it -> Stream.of("currentLeaderRedis", "currentLeaderDb", "queue")
                                .allMatch(field -> it.getValue(field) != null));

        assertThat(json.getString("currentLeaderRedis"))
                .isEqualTo(json.getString("currentLeaderDb"))
                .isEqualTo(json.getString("thisInstance"));
        assertThat(Instant.parse(json.getString("leadersComparedAt"))).isBeforeOrEqualTo(Instant.now());
        assertThat(json.getString("role")).isEqualTo("leader");
        assertThat(json.getLong("term")).isPositive();
        assertThat(json.getLong("trustedForMillis")).isPositive();
        assertThat(json.getLong("leadershipChanges")).isPositive();
        assertThat(json.getLong("splitBrains")).isZero();
        assertThat(json.getBoolean("heartbeatRunning")).isTrue();
        assertThat(Instant.parse(json.getString("lastHeartbeat"))).isBeforeOrEqualTo(Instant.now());
        assertThat(json.getString("databaseState")).isEqualTo("READY");
        assertThat(json.getLong("dbSyncSuccess")).isPositive();
        assertThat(json.getLong("redisSyncSuccess")).isPositive();
        assertThat(json.getDouble("dbSyncAvgLatencyMs")).isPositive();
        assertThat(json.getLong("signalsGivenUp")).isZero();
        assertThat(json.getJsonObject("queue").getInteger("queued")).isZero();
    }

    @Test
    void staysConsistentWhileLeadershipIsLost() throws Exception {
        await().atMost(TIMEOUT).until(() -> snapshot().getValue("queue") != null);
        // Use platform threads. Virtual polling threads could starve the lease renewals, and the test needs the
        // renewals to run and fail.
        try (var threads = Executors.newCachedThreadPool()) {
            redis.pause();
            postgres.pause();
            try {
                var pollers = new ArrayList<Callable<Void>>();
                for (int i = 0; i < 20; i++) {
                    pollers.add(() -> {
                        JsonObject json;
                        do {
                            json = snapshot();
                            assertConsistent(json);
                        } while (json.getBoolean("isLeader"));
                        return null;
                    });
                }
                for (var poller : threads.invokeAll(pollers)) {
                    poller.get();
                }
                await().atMost(TIMEOUT)
                        .until(() -> snapshot().getLong("dbSyncFailure") > 0
                                && snapshot().getLong("redisSyncFailure") > 0);
                assertConsistent(snapshot());
            } finally {
                postgres.resume();
                redis.resume();
            }
        }
    }

    private static void assertConsistent(JsonObject json) {
        boolean leader = json.getBoolean("isLeader");
        assertThat(json.getString("role").equals("leader")).isEqualTo(leader);
        assertThat(json.getValue("term") != null).isEqualTo(leader);
        assertThat(json.getLong("trustedForMillis") > 0 || leader).isEqualTo(leader);
        assertThat(json.getValue("queue") != null || leader)
                .as("only the leader reports the queue")
                .isEqualTo(leader);
        for (var store : new String[] {"db", "redis"}) {
            double failures = json.getLong(store + "SyncFailure");
            double total = failures + json.getLong(store + "SyncSuccess");
            assertThat(json.getDouble(store + "SyncFailureRate")).isEqualTo(failures / total);
            assertThat(Objects.requireNonNull(json.getDouble(store + "SyncRecentFailureRate")))
                    .isBetween(0.0, 1.0);
        }
    }

    private static JsonObject snapshot() {
        return new JsonObject(
                get("/coordinator/metrics").statusCode(200).extract().asString());
    }
}
