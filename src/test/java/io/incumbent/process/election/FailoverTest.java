package io.incumbent.process.election;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.problem;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.oneOf;

import io.incumbent.Extended;
import io.incumbent.documentation.Document;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeadershipClient;
import io.incumbent.process.LeadershipView;
import io.incumbent.process.StoreProxies;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests leadership, readiness and failover when the leader is killed, frozen or partitioned.
 *
 * <p>The faults hit one instance, the victim, which has a short TTL and reaches the stores through proxies. The other
 * instance has a long TTL, so a stalled machine cannot interrupt its leadership. Both have the same configured name, as
 * they would with a shared ConfigMap.
 */
@NeedsProcesses
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FailoverTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int REQUESTS_AFTER_RESUME = 100;

    private static final String OPERATOR_TOKEN = "token-of-an-operator";

    private static final Map<String, String> SHARED_NAME_SETTINGS = Map.of(
            "INCUMBENT_INSTANCE_NAME", "web",
            "INCUMBENT_ELECTION_HOSTNAME", "web-0",
            "HOSTNAME", "web-0",
            "INCUMBENT_DISPATCH_AUTHENTICATION", "none");

    private static RedisServer redis;
    private static StoreProxies proxies;
    private static InstanceCluster cluster;
    private static InstanceProcess victim;
    private static InstanceProcess successor;

    @BeforeAll
    static void startInstances(@TempDir Path directory) throws IOException {
        var postgres = PostgresServer.shared();
        var database = postgres.newDatabase();
        var tokens = Files.writeString(directory.resolve("operators"), OPERATOR_TOKEN);
        redis = RedisServer.start("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru");
        proxies = new StoreProxies(postgres, database, redis);
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, database, redis), SHARED_NAME_SETTINGS),
                Map.of("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString())));
        successor = cluster.scaleAndAwaitLeader(1);
        var timings =
                InstanceCluster.withOverrides(InstanceCluster.FAST_TIMINGS, Map.of("INCUMBENT_FENCE_LIMIT", "2s"));
        victim = cluster.start(InstanceCluster.withOverrides(timings, proxies.environment));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        proxies.close();
        redis.close();
    }

    @Test
    void onlyLeaderIsReadyAndInstanceIdsAreUnique() {
        var leader = cluster.awaitLeader();
        var leaderId = cluster.awaitView(leader).instance();
        var ids = new ArrayList<>(List.of(leaderId));
        assertThat(probeStatuses(leader)).containsExactly(200, 200, 200, 200, 503, 200, 200, 200);
        for (var standby : cluster.others(leader)) {
            assertThat(probeStatuses(standby)).containsExactly(503, 503, 503, 503, 200, 200, 200, 200);
            Awaitility.await("the standby knows the leader")
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(cluster.awaitView(standby).leader()).contains(leaderId));
            ids.add(cluster.awaitView(standby).instance());
        }
        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id.matches("web-[0-9a-f]{8}"));
    }

    private static Stream<Integer> probeStatuses(InstanceProcess instance) {
        var http = at(instance.httpPort());
        var management = at(instance.managementPort());
        return Stream.of(
                        given(management).get("/q/health/ready"),
                        given(management).get("/q/health/group/leader"),
                        given(http).head("/leader"),
                        given(http).get("/leader"),
                        given(http).get("/follower"),
                        given(management).get("/q/health/group/instance"),
                        given(management).get("/q/health/live"),
                        given(management).get("/q/health/started"))
                .map(Response::statusCode);
    }

    @Test
    void rejectsSignalsUntilAuthenticationIsConfigured() {
        given(at(cluster.awaitLeader().httpPort()))
                .body("{}")
                .post("/signals")
                .then()
                .spec(problem(403))
                .body("detail", containsString("incumbent.signals.authentication"));
    }

    @Test
    void warnsAboutRedisEvictionPolicy() {
        successor.awaitLog("key=maxmemory-policy value=allkeys-lru");
    }

    /** Every Quarkus extension costs memory and startup time, so each one needs a documented reason. */
    @Test
    void everyInstalledExtensionIsDocumented() throws IOException {
        successor.awaitLog("Installed features");
        var installed = Pattern.compile("Installed features: \\[(.*)]").matcher(cluster.log(successor));
        assertThat(installed.find()).isTrue();
        var documented = Document.read(Path.of("docs/maintaining.md")).firstColumnWith("cdi");

        assertThat(documented).containsExactlyInAnyOrder(installed.group(1).split(", ", -1));
    }

    @Test
    @Order(Integer.MAX_VALUE) // The victim is not restarted.
    void standbyTakesOverAfterLeaderCrash() {
        var initialView = makeVictimLeader();
        assertThat(initialView.worstCaseFailover()).isEqualTo(InstanceCluster.TTL.plusMillis(500));

        cluster.kill(victim);
        cluster.awaitLeadership(successor);

        var view = cluster.awaitView(successor);
        assertThat(view.term().orElseThrow()).isGreaterThan(initialView.term().orElseThrow());
        var history = cluster.awaitHistory(successor, 2);
        assertThat(history.getFirst().instance()).isEqualTo(view.instance());
        assertThat(history.getFirst().whyGained()).isEqualTo("elected");
        assertThat(history.getLast().instance()).isEqualTo(initialView.instance());
        assertThat(history.getLast().whyLost()).contains("expired");
        successor.awaitLog("previousLeader=%s previousTerm=%s reason=expired"
                .formatted(initialView.instance(), history.getLast().term()));
    }

    /**
     * A process that resumes after a freeze handles its queued requests immediately, possibly before its background
     * threads have noticed that leadership has expired.
     */
    @Test
    void resumedLeaderDoesNotReportStaleLeadership() throws IOException {
        makeVictimLeader();
        victim.pause();
        cluster.awaitLeadership(successor);
        long successorTerm = cluster.leaderTerm(successor);
        var pending = new ArrayList<CompletableFuture<Integer>>();
        for (int i = 0; i < 20; i++) {
            pending.add(requestAsync(victim.httpPort(), "/leader"));
            pending.add(requestAsync(victim.managementPort(), "/q/health/ready"));
        }

        victim.resume();
        var statuses = new ArrayList<Integer>();

        while (statuses.size() < REQUESTS_AFTER_RESUME) {
            statuses.add(cluster.client().status(victim.httpPort(), "/leader"));
            statuses.add(cluster.client().status(victim.managementPort(), "/q/health/ready"));
        }
        pending.stream().map(CompletableFuture::join).forEach(statuses::add);

        // On a busy machine, some requests time out.
        assertThat(statuses).contains(503).allMatch(status -> status == 503 || status == LeadershipClient.NO_RESPONSE);
        assertThat(cluster.leaderTerm(successor)).isEqualTo(successorTerm);
        awaitFormerLeaderDemotion();
    }

    /** Sends the request immediately on a separate thread. */
    private static CompletableFuture<Integer> requestAsync(int port, String path) {
        return CompletableFuture.supplyAsync(() -> cluster.client().status(port, path), Thread::startVirtualThread);
    }

    @Test
    void partitionedLeaderStepsDownBeforeStandbyTakesOver() {
        makeVictimLeader();
        proxies.setPartitioned(true);

        cluster.awaitLeadership(successor);
        assertThat(cluster.isLeader(victim)).isFalse();
        long successorTerm = cluster.leaderTerm(successor);

        proxies.setPartitioned(false);
        awaitFormerLeaderDemotion();
        assertThat(cluster.leaderTerm(successor)).isEqualTo(successorTerm);
    }

    @Test
    @Extended
    void failsOverWhenLeaderHasSlowRedisConnection() {
        makeVictimLeader();
        proxies.redis.delayResponses(Duration.ofMillis(950));

        cluster.awaitLeadership(successor);

        assertThat(cluster.isLeader(victim)).isFalse();
        proxies.redis.delayResponses(Duration.ZERO);
    }

    /** Transfers leadership to the victim. Its short timeouts can make an attempt fail, so the transfer is repeated. */
    private static LeadershipView makeVictimLeader() {
        var id = cluster.awaitView(victim).instance();

        return Awaitility.await("the victim is the leader")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .until(
                        () -> {
                            given(at(successor.httpPort()))
                                    .header("Authorization", "Bearer " + OPERATOR_TOKEN)
                                    .body(Map.of("to", id))
                                    .post("/leadership/transfer")
                                    .then()
                                    .statusCode(oneOf(200, 202, 409, 503));
                            return cluster.awaitView(victim);
                        },
                        LeadershipView::isLeader);
    }

    private void awaitFormerLeaderDemotion() {
        Awaitility.await("the former leader is a standby")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.client().status(victim.httpPort(), "/follower"))
                        .isEqualTo(200));
    }
}
