package io.incumbent.process.monitoring;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.metrics;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import io.incumbent.monitoring.Dashboard;
import io.incumbent.monitoring.PrometheusServer;
import io.incumbent.monitoring.Promtool;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a real Prometheus against three instances while faults are injected. The expected alerts must fire and then
 * resolve, and no unrelated alert may fire. {@code AlertRulesTest} checks the exact conditions of each alert.
 */
@Tag("programs")
@NeedsProcesses
@Timeout(600)
class AlertsTest {

    /**
     * Timings that are twice as long as {@link InstanceCluster#FAST_TIMINGS}, so that a failover finishes well within
     * two TTLs.
     */
    private static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_ELECTION_TTL", "6s",
            "INCUMBENT_ELECTION_RENEW_INTERVAL", "1800ms",
            "INCUMBENT_ELECTION_MARGIN", "600ms",
            "INCUMBENT_ELECTION_CALL_TIMEOUT", "1800ms",
            "INCUMBENT_ELECTION_DRAIN_TIMEOUT", "1s",
            "INCUMBENT_INSTANCE_HEARTBEAT_INTERVAL", "1s",
            "INCUMBENT_INSTANCE_STALE_AFTER", "5s");

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The alerts that an outage can cause, including a stall of the test machine. */
    private static final String OUTAGE_ALERTS = "Incumbent(NoLeader|ScrapeGone|AllScrapesGone|InstancesStale|NoTakeover"
            + "|TrustLow|SyncsFailing .*|LeadershipUnstable|TermsUnverified)";

    /**
     * Panels that may have no data, because this test is too short or does not produce the events that they show. The
     * delivery panels are empty because no target is configured.
     */
    private static final Set<String> PANELS_ALLOWED_TO_BE_EMPTY = Set.of(
            "Last change",
            "Changes by reason",
            "Split brains and unverified terms",
            "Incoming webhooks",
            "Deliveries",
            "Delivery latency",
            "Target state",
            "Dead letters by cause",
            "Alerts",
            "Internal errors and rejections");

    private static final PostgresServer POSTGRES = PostgresServer.start();
    private static final RedisServer REDIS = RedisServer.start();
    private static final String DATABASE = POSTGRES.newDatabase();

    /** Three instances shared by all tests. Each test must restore them to a healthy state. */
    private static InstanceCluster cluster;

    private InstanceProcess leader;

    @BeforeAll
    static void startInstances() throws IOException {
        cluster = InstanceCluster.of(
                InstanceCluster.withOverrides(SETTINGS, InstanceCluster.storeEnvironment(POSTGRES, DATABASE, REDIS)));
        for (int i = 0; i < 3; i++) {
            cluster.start();
        }
    }

    @BeforeEach
    void awaitLeaderWithTwoStandbys() {
        leader = cluster.awaitLeader();
        Awaitility.await("the leader sees both standbys")
                .atMost(TIMEOUT)
                .until(() -> scrape(leader)
                        .lines()
                        .anyMatch(line -> line.matches("incumbent_instances_may_take_over\\{.*} 2\\.0")));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        POSTGRES.close();
        REDIS.close();
    }

    @Test
    void dashboardShowsDataAndAlertsFollowOutages() throws IOException {
        try (var prometheus = startPrometheus()) {
            Awaitility.await("the panels have data")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(emptyPanels(prometheus)).isSubsetOf(PANELS_ALLOWED_TO_BE_EMPTY));

            leader.pause();
            try {
                awaitFiring(prometheus, "IncumbentScrapeGone", "IncumbentInstancesStale");
            } finally {
                leader.resume();
            }
            assertOutageFires(prometheus, "redis", REDIS::stop, REDIS::startAgain);
            assertOutageFires(prometheus, "postgres", POSTGRES::stop, POSTGRES::startAgain);

            Awaitility.await("all alerts resolve, except those that count past terms")
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(prometheus.firingAlerts().keySet())
                            .isSubsetOf("IncumbentLeadershipUnstable", "IncumbentTermsUnverified"));
            assertThat(prometheus.firedAlerts()).allMatch(alert -> alert.matches(OUTAGE_ALERTS));
        }
    }

    private void assertOutageFires(PrometheusServer prometheus, String store, Runnable stop, Runnable start) {
        String[] alerts = {"IncumbentNoLeader", "IncumbentSyncsFailing " + store};
        awaitResolved(prometheus, alerts);
        stop.run();
        try {
            awaitFiring(prometheus, alerts);
            // A stall can trigger these briefly, but the outage must not keep them firing.
            var otherStore = store.equals("redis") ? "postgres" : "redis";
            awaitResolved(
                    prometheus,
                    "IncumbentSyncsFailing " + otherStore,
                    "IncumbentScrapeGone",
                    "IncumbentAllScrapesGone");
        } finally {
            start.run();
        }
    }

    private static void awaitResolved(PrometheusServer prometheus, String... alerts) {
        Awaitility.await("alerts resolve")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(prometheus.firingAlerts()).doesNotContainKeys(alerts));
    }

    /** Only Incumbent's own metrics are checked, because libraries choose their own metric names. */
    @Test
    void metricsAreWellFormedInEveryInstanceState() throws IOException {
        var unreachableStores = Map.of(
                "INCUMBENT_DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/none",
                "INCUMBENT_DATABASE_USERNAME", "nobody",
                "INCUMBENT_REDIS_HOSTS", "redis://127.0.0.1:" + Ports.free());
        try (var isolatedCluster = InstanceCluster.of(InstanceCluster.withOverrides(SETTINGS, unreachableStores))) {
            var isolatedInstance = isolatedCluster.start();
            Awaitility.await("the instance serves metrics")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> scrape(isolatedInstance).contains("incumbent_build_info"));

            for (var instance : List.of(leader, cluster.others(leader).getFirst(), isolatedInstance)) {
                var result = Promtool.run(List.of("check", "metrics"), scrape(instance));

                assertThat(result.output().lines())
                        .isNotEmpty()
                        .noneMatch(line -> line.startsWith("incumbent_"))
                        .noneMatch(line -> line.startsWith("error"));
            }
        }
    }

    /** Returns the titles of the panels without data. Runs every query, so that an invalid one causes an error. */
    private List<String> emptyPanels(PrometheusServer prometheus) {
        return Dashboard.read().panels().stream()
                .filter(panel -> !panel.queries().isEmpty())
                .filter(panel -> panel.queries().stream()
                                .mapToInt(query -> prometheus
                                        .query(query.forGroup(cluster.group()))
                                        .size())
                                .sum()
                        == 0)
                .map(Dashboard.Panel::title)
                .toList();
    }

    @Test
    void runbookQueriesAreValid() throws SQLException {
        var queries = Stream.of(
                        "docs/runbooks.md", "docs/operations/disaster-recovery.md", "docs/operations/postgresql.md")
                .flatMap(document -> Document.read(Path.of(document)).blocks().stream())
                .filter(block -> block.language().equals("sql") && block.text().startsWith("SELECT"))
                .toList();

        assertThat(queries).hasSizeGreaterThanOrEqualTo(5);
        try (var connection = PostgresServer.connect(DATABASE)) {
            for (var query : queries) {
                connection.createStatement().execute(query.text());
            }
        }
    }

    private PrometheusServer startPrometheus() throws IOException {
        return PrometheusServer.start(Stream.concat(Stream.of(leader), cluster.others(leader).stream())
                .map(InstanceProcess::managementPort)
                .toList());
    }

    private void awaitFiring(PrometheusServer prometheus, String... alerts) {

        Awaitility.await("alerts fire")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(prometheus.firingAlerts()).containsKeys(alerts));
        assertThat(prometheus.firingAlerts().values()).noneMatch(description -> description.contains("<error"));
    }

    /** Returns the metrics in the text format that promtool accepts. */
    private static String scrape(InstanceProcess instance) {
        return metrics(at(instance.managementPort()));
    }
}
