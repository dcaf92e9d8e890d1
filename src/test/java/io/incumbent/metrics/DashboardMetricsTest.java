package io.incumbent.metrics;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.metrics;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.wiring.LeaderProfile;
import io.incumbent.monitoring.Dashboard;
import io.incumbent.monitoring.Dashboard.Query;
import io.incumbent.monitoring.Selectors;
import io.incumbent.monitoring.Selectors.Condition;
import io.incumbent.monitoring.Selectors.Selector;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Verifies that a running leader exposes every series, label and label value that the dashboard queries, including
 * those that the documentation does not list.
 */
@QuarkusTest
@TestProfile(LeaderProfile.class)
@Timeout(180)
@NeedsServers
@Extended
class DashboardMetricsTest {

    /** The labels that Prometheus adds. */
    private static final Set<String> PROMETHEUS_LABELS = Set.of("cluster", "namespace", "job", "instance");

    private static final String ALERTS_METRIC = "ALERTS";

    @TestHTTPResource(management = true)
    URI management;

    /** The test triggers a GC and polls, because GC metrics and some others are registered only on first use. */
    @Test
    void dashboardQueriesOnlyExistingSeries() {
        var queries = Dashboard.read().queries();
        System.gc();

        await().untilAsserted(() -> {
            var lines = metrics(at(management)).lines().toList();
            assertThat(queries)
                    .hasSizeGreaterThan(50)
                    .allSatisfy(query -> assertThat(findMissing(query, lines)).isEmpty());
        });
    }

    private static List<String> findMissing(Query query, List<String> lines) {
        var missing = new ArrayList<String>();
        var labels = new HashSet<>(PROMETHEUS_LABELS);
        for (var selector : Selectors.parse(query.expression())) {
            if (selector.metric().equals(ALERTS_METRIC)) {
                return List.of();
            }
            var series = lines.stream()
                    .filter(line ->
                            line.startsWith(selector.metric() + "{") || line.startsWith(selector.metric() + " "))
                    .toList();
            labels.addAll(labels(series));
            missing.addAll(findMissing(selector, series));
        }
        Selectors.displayedLabels(query).stream()
                .filter(label -> !labels.contains(label))
                .forEach(missing::add);
        return List.copyOf(missing);
    }

    private static List<String> findMissing(Selector selector, List<String> series) {
        if (series.isEmpty()) {
            return List.of(selector.metric());
        }
        return selector.conditions().stream()
                .filter(condition -> !PROMETHEUS_LABELS.contains(condition.label()))
                .filter(condition -> series.stream().noneMatch(line -> matches(line, condition)))
                .map(condition -> selector.metric() + " " + condition)
                .toList();
    }

    private static boolean matches(String line, Condition condition) {
        boolean isDashboardVariable = condition.value().startsWith("$");
        assertThat(condition.exact())
                .as("only labels added by Prometheus are matched by regex")
                .isTrue();
        return line.contains(condition.label() + "=\"" + (isDashboardVariable ? "" : condition.value() + "\""));
    }

    private static Set<String> labels(List<String> series) {
        return series.stream()
                .flatMap(line -> Pattern.compile("(\\w+)=\"").matcher(line).results())
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
