package io.incumbent.process.monitoring;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that the API, the CLI and the web UI report the same state and the same figures during and after each kind
 * of incident. To keep the group without a leader for as long as the comparison takes, the standbys are cordoned.
 */
@Tag("browser")
@NeedsProcesses
@Timeout(900)
class StatusConsistencyBrowserTest {

    private static final String TOKEN = "token-of-an-operator";

    /** Long enough that the CLI processes of a comparison do not make a renewal late. */
    private static final Duration TTL = Duration.ofSeconds(6);

    @Test
    void allViewsAgreeDuringAndAfterEachIncident(@TempDir Path directory) throws Exception {
        var tokenFile = Files.writeString(directory.resolve("operators"), TOKEN);
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.FAST_TIMINGS,
                Map.of(
                        "INCUMBENT_ELECTION_GROUP", "orders",
                        "INCUMBENT_ELECTION_TTL", TTL.toString(),
                        "INCUMBENT_ELECTION_RENEW_INTERVAL", "1800ms",
                        "INCUMBENT_ELECTION_CALL_TIMEOUT", "1800ms",
                        "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s",
                        "INCUMBENT_ACCESS_OPERATORS_FILE", tokenFile.toString()));
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var processes = ProcessGroup.named("browser").open();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.storeEnvironment(postgres, postgres.url(), redis), settings))) {
            var views = new StatusViews(cluster, processes, tokenFile);
            for (var name : List.of("web-1", "web-2", "web-3")) {
                cluster.start(Map.of("INCUMBENT_ELECTION_HOSTNAME", name));
            }

            checkPause(cluster, views);
            checkRedisOutage(cluster, views, redis);
            checkPostgresOutage(cluster, views, postgres);
            checkPlannedChange(cluster, views);
            checkCrash(cluster, views);
        }
    }

    private static void checkPause(InstanceCluster cluster, StatusViews views) {
        var standby = cluster.others(cluster.awaitLeader()).getFirst();

        command(standby, "/leadership/pause");
        var page = views.awaitAgreement("during pause", standby, status -> assertState(status, "paused", 2));
        assertThat(buttons(page)).contains("Resume failover").doesNotContain("Pause failover");

        command(standby, "/leadership/resume");
        views.awaitAgreement("after pause", standby, status -> assertState(status, "healthy", 2));
    }

    /** The leader usually resumes under the same term, so the newest history entry is then a gap. */
    private static void checkRedisOutage(InstanceCluster cluster, StatusViews views, RedisServer redis) {
        var leader = cluster.awaitLeader();

        redis.pause();
        var page = views.awaitAgreement("during Redis outage", leader, status -> {
            assertThat(status.path("state").asText()).isEqualTo("no_leader");
            assertThat(outage(status)).contains("Redis").doesNotContain("crashed");
        });
        assertThat(buttons(page)).doesNotContain("Step down", "Make leader");

        redis.resume();
        views.awaitAgreement("after Redis outage", cluster.others(leader).getFirst(), status -> {
            assertState(status, "healthy", 2);
            assertThat(status.at("/outage/millis").asLong()).isPositive();
        });
    }

    private static void checkPostgresOutage(InstanceCluster cluster, StatusViews views, PostgresServer postgres) {
        var standby = cluster.others(cluster.awaitLeader()).getFirst();
        views.open(standby);

        postgres.stop();
        var page = views.awaitAgreement("during PostgreSQL outage", standby, status -> {
            assertThat(status.path("state").asText()).isEqualTo("unknown");
            assertThat(status.path("action").asText()).contains("PostgreSQL");
            assertThat(cluster.leaders()).isEmpty();
        });
        assertThat(buttons(page)).isEmpty();
        assertThat(page.path("text").asText()).doesNotContain("GET /");

        postgres.startAgain();
        views.awaitAgreement("after PostgreSQL outage", standby, status -> assertState(status, "healthy", 2));
    }

    private static void checkPlannedChange(InstanceCluster cluster, StatusViews views) {
        var leader = cordonStandbys(cluster, views);
        var standbys = cluster.others(leader);

        leader.stop();
        leader.exit().join();
        cluster.kill(leader); // The process has exited, so this only removes it from the cluster.
        views.awaitAgreement("during planned change", standbys.getFirst(), status -> {
            assertState(status, "no_leader", 0);
            assertThat(status.at("/outage/planned").asText()).isEqualTo("true");
        });

        standbys.forEach(standby -> setCordoned(views, standby, false));
        views.awaitAgreement("after planned change", standbys.getFirst(), status -> assertState(status, "healthy", 1));
    }

    private static void checkCrash(InstanceCluster cluster, StatusViews views) {
        var leader = cordonStandbys(cluster, views);
        var survivor = cluster.others(leader).getFirst();

        cluster.kill(leader);
        views.awaitAgreement("during crash", survivor, status -> {
            assertState(status, "no_leader", 0);
            assertThat(status.at("/outage/planned").asText()).isEqualTo("false");
            assertThat(status.findValuesAsText("role"))
                    .containsExactlyInAnyOrder("stopped", "no_heartbeat", "cordoned");
        });

        setCordoned(views, survivor, false);
        views.awaitAgreement("after crash", survivor, status -> {
            assertState(status, "no_standby", 0);
            assertThat(status.at("/outage/millis").asLong()).isGreaterThanOrEqualTo(TTL.toMillis());
        });
    }

    /** Cordons all instances except the leader, and returns the leader. */
    private static InstanceProcess cordonStandbys(InstanceCluster cluster, StatusViews views) {
        var leader = cluster.awaitLeader();
        cluster.others(leader).forEach(standby -> setCordoned(views, standby, true));
        // On a busy machine, leadership may have moved to one of the others before it was cordoned.
        if (!cluster.awaitLeader().equals(leader)) {
            cluster.others(leader).forEach(standby -> setCordoned(views, standby, false));
            return cordonStandbys(cluster, views);
        }
        return leader;
    }

    private static void setCordoned(StatusViews views, InstanceProcess instance, boolean cordoned) {
        var id = views.get(instance, "/status").path("reportedBy").asText();
        command(instance, "/instances/" + id + (cordoned ? "/cordon" : "/uncordon"));
    }

    /** Runs an operator command. It is retried, because a single request can time out on a busy machine. */
    private static void command(InstanceProcess instance, String path) {
        Awaitility.await(path)
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(() -> given(at(instance.httpPort()))
                        .header("Authorization", "Bearer " + TOKEN)
                        .contentType("application/json")
                        .body("{}")
                        .post(path)
                        .then()
                        .statusCode(200));
    }

    private static void assertState(JsonNode status, String state, int standbys) {
        assertThat(status.path("state").asText()).as(status::toString).isEqualTo(state);
        assertThat(status.path("standbys").asInt()).as(status::toString).isEqualTo(standbys);
    }

    private static String outage(JsonNode status) {
        return status.at("/outage/description").asText();
    }

    private static List<String> buttons(JsonNode page) {
        return page.path("buttons").valueStream().map(JsonNode::asText).toList();
    }
}
