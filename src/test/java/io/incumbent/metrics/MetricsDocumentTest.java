package io.incumbent.metrics;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.metrics;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.documentation.Document;
import io.incumbent.election.wiring.LeaderProfile;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Verifies that a scrape of the leader matches {@code docs/reference/metrics.md} and does not depend on either store.
 */
@QuarkusTest
@TestProfile(LeaderProfile.class)
@Timeout(180)
@NeedsServers
@Extended
class MetricsDocumentTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Pattern METRIC_ROW =
            Pattern.compile("\\| `(incumbent_[a-z_]+)` \\| ([a-z]+) \\|([^|]*)\\| .+ \\|");
    private static final Pattern PREFIX_ROW = Pattern.compile("\\| `([a-z_]+_)` \\| .+ \\|");
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\",?");
    private static final Set<String> FORMAT_LABELS = Set.of("le", "quantile");
    private static final Set<String> COMMON_LABELS = Set.of("group", "target");

    /**
     * The type and labels of a metric.
     *
     * @param labels the label names, excluding {@link #FORMAT_LABELS} and {@link #COMMON_LABELS}
     */
    private record Metric(String type, Set<String> labels) {}

    @TestHTTPResource(management = true)
    URI management;

    @SuppressWarnings("NullAway.Init") // injected by PostgresResource
    PostgresServer postgres;

    @SuppressWarnings("NullAway.Init") // injected by RedisResource
    RedisServer redis;

    @BeforeEach
    void awaitLeadership() {
        await().atMost(TIMEOUT)
                .until(() -> metrics(at(management)).contains("incumbent_instance_info{")
                        && metricValue("incumbent_leader") == 1);
    }

    @Test
    void documentedMetricsMatchScrape() {
        // ObserverTest and ProxyRoutingTest check the remaining sections.
        var document = Document.read(Path.of("docs/reference/metrics.md"))
                .text()
                .replaceAll("(?s)## (Proxy|Observer).*?## ", "");
        var documented = new TreeMap<String, Metric>();
        METRIC_ROW
                .matcher(document)
                .results()
                .forEach(row -> documented.put(
                        row.group(1), new Metric(row.group(2), new TreeSet<>(labelNames(row.group(3))))));

        // This metric exists only during an error, which StatusPromiseTest causes.
        documented.remove("incumbent_standby_store_error");

        assertThat(scrapedMetrics()).isEqualTo(documented);
    }

    @Test
    void documentsThirdPartyMetricsByPrefix() {
        var prefixes = PREFIX_ROW
                .matcher(Document.read(Path.of("docs/reference/metrics.md")).text())
                .results()
                .map(row -> row.group(1))
                .toList();
        var thirdParty = metricTypes(metrics(at(management))).keySet().stream()
                .filter(name -> !name.startsWith("incumbent_"))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(thirdParty.stream().filter(name -> prefixes.stream().noneMatch(name::startsWith)))
                .isEmpty();
        assertThat(prefixes.stream().filter(prefix -> thirdParty.stream().noneMatch(name -> name.startsWith(prefix))))
                .isEmpty();
    }

    @Test
    void everyIncumbentMetricHasHelpTextAndGroupLabel() {
        var text = metrics(at(management));
        metricTypes(text).keySet().stream()
                .filter(name -> name.startsWith("incumbent_"))
                .forEach(name -> assertThat(text).containsPattern("# HELP " + name + " \\S+ "));

        assertThat(text.lines().filter(line -> line.startsWith("incumbent_")))
                .allSatisfy(line -> assertThat(line).contains("group=\"default\""));
        assertThat(text.lines().filter(line -> line.matches("incumbent_(queue|dispatch|deliver).*")))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).contains("target=\"default\""));
    }

    @Test
    void reportsExactlyOneRoleAndOneDatabaseState() {
        assertThat(values("incumbent_role")).containsOnlyOnce(1.0);
        assertThat(values("incumbent_database_state")).containsOnlyOnce(1.0);
    }

    @Test
    void leaderReportsQueueAndInstanceMetrics() {
        await().atMost(TIMEOUT).until(() -> metricValue("incumbent_instances_known") == 1);

        assertThat(metricValue("incumbent_queue_oldest_due_age_seconds")).isZero();
        assertThat(metricValue("incumbent_instances_stale")).isZero();
    }

    /** Scrapes must not query the stores. Otherwise, the 50 scrapes would block and the test would time out. */
    @Test
    void scrapeSucceedsWhileStoresAreDown() {
        postgres.pause();
        try {
            // Pause PostgreSQL first. Once Redis is unreachable, the instance stops querying PostgreSQL and would not
            // detect its outage.
            await().atMost(TIMEOUT).until(() -> storeReachableGauge("postgres") == 0);
            redis.pause();
            await().atMost(TIMEOUT).until(() -> storeReachableGauge("redis") == 0);
            for (int i = 0; i < 50; i++) {
                assertThat(metrics(at(management))).contains("incumbent_leader{");
            }
            await().atMost(TIMEOUT).until(() -> metricValue("incumbent_leader") == 0);
        } finally {
            redis.resume();
            postgres.resume();
        }
        await().atMost(TIMEOUT).until(() -> metricValue("incumbent_leader") == 1);
    }

    private Map<String, Metric> scrapedMetrics() {
        var scraped = new TreeMap<String, Metric>();
        var text = metrics(at(management));
        var types = metricTypes(text);
        types.forEach((name, type) -> {
            boolean isGeneratedMaxGauge = name.endsWith("_max") && types.containsKey(name.replaceAll("_max$", ""));
            if (name.startsWith("incumbent_") && !isGeneratedMaxGauge) {
                scraped.put(name, new Metric(type, labels(text, name)));
            }
        });
        return scraped;
    }

    private static Map<String, String> metricTypes(String text) {
        return TYPE.matcher(text).results().collect(Collectors.toMap(match -> match.group(1), match -> match.group(2)));
    }

    private static Set<String> labels(String text, String name) {
        var labels = new TreeSet<String>();
        text.lines()
                .map(SAMPLE::matcher)
                .filter(sample -> sample.matches()
                        && sample.group(1)
                                .replaceAll("_(bucket|sum|count)$", "")
                                .equals(name))
                .forEach(sample ->
                        LABEL.matcher(sample.group(2)).results().forEach(match -> labels.add(match.group(1))));
        labels.removeAll(FORMAT_LABELS);
        labels.removeAll(COMMON_LABELS);
        return labels;
    }

    private static List<String> labelNames(String cell) {
        return Pattern.compile("`([a-z_]+)`")
                .matcher(cell)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private double metricValue(String name) {
        return values(name).getFirst();
    }

    private List<Double> values(String name) {
        return values(name, "");
    }

    private double storeReachableGauge(String store) {
        return values("incumbent_store_reachable", "store=\"" + store + "\"").getFirst();
    }

    private List<Double> values(String name, String label) {
        return metrics(at(management))
                .lines()
                .filter(line -> line.contains(label))
                .map(SAMPLE::matcher)
                .filter(sample -> sample.matches() && sample.group(1).equals(name))
                .map(sample -> Double.parseDouble(sample.group(3)))
                .toList();
    }
}
