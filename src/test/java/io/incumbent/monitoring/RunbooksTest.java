package io.incumbent.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import io.incumbent.monitoring.AlertRules.Alert;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Verifies that every alert has complete annotations and a runbook, and that both refer only to existing metrics. */
class RunbooksTest {

    private static final String RUNBOOKS = "docs/runbooks.md";
    private static final Path TESTS = Path.of("deploy/prometheus/tests");

    private static final Pattern SECTION = Pattern.compile("^## (Incumbent\\w+)$", Pattern.MULTILINE);

    /** Captures the name of an alert and the first severity that its section mentions. */
    private static final Pattern SEVERITY = Pattern.compile("(?s)## (Incumbent\\w+)\n.*?\\b(critical|warning)\\b");

    private static final Pattern METRIC = Pattern.compile("\\bincumbent_[a-z_]+");

    private final List<Alert> alerts = AlertRules.all();

    private static String read(Path path) {
        return Document.read(path).text();
    }

    @Test
    void runbookSectionsMatchAlertsInOrder() {
        assertThat(SECTION.matcher(read(Path.of(RUNBOOKS))).results().map(match -> match.group(1)))
                .containsExactlyElementsOf(alerts.stream().map(Alert::name).toList());
    }

    @Test
    void everyRunbookStatesSeverityOfItsAlert() {
        assertThat(SEVERITY.matcher(read(Path.of(RUNBOOKS)))
                        .results()
                        .map(match -> match.group(1) + " " + match.group(2)))
                .containsExactlyElementsOf(alerts.stream()
                        .map(alert -> alert.name() + " " + alert.severity())
                        .toList());
    }

    @Test
    void everyAlertHasSeveritySummaryDescriptionAndRunbook() {
        assertThat(alerts).hasSizeGreaterThanOrEqualTo(15).allSatisfy(alert -> {
            assertThat(alert.severity()).isIn("critical", "warning");
            assertThat(alert.summary()).isNotBlank();
            assertThat(alert.description()).contains("{{ $value");
            assertThat(alert.runbook()).isEqualTo(RUNBOOKS + "#" + alert.name().toLowerCase(Locale.ROOT));
        });
    }

    @Test
    void eachMetricExists() {
        var rules = alerts.stream().map(Alert::expression).collect(Collectors.joining("\n"));

        assertThat(unknownMetrics(rules)).isEmpty();
        assertThat(unknownMetrics(read(Path.of(RUNBOOKS)))).isEmpty();
        assertThat(ruleTestContents())
                .hasSizeGreaterThan(3)
                .allSatisfy(file -> assertThat(unknownMetrics(file)).isEmpty());
    }

    private static Set<String> unknownMetrics(String text) {
        var known = new DocumentedMetrics().labels().keySet();
        return METRIC.matcher(text)
                .results()
                .map(match -> match.group())
                .filter(name -> !known.contains(name))
                .collect(Collectors.toSet());
    }

    /**
     * Every alert must fire in at least one promtool test. Those tests also catch false positives, because each one
     * asserts that no other alert fires.
     */
    @Test
    void everyAlertFiresInRuleTest() {
        var testedAlerts = ruleTestContents().stream()
                .flatMap(file -> Pattern.compile("alertname: (\\w+)|labels: '\\{alertname=\"(\\w+)\"")
                        .matcher(file)
                        .results())
                .map(match -> match.group(1) == null ? match.group(2) : match.group(1))
                .collect(Collectors.toSet());

        assertThat(testedAlerts)
                .containsExactlyInAnyOrderElementsOf(
                        alerts.stream().map(Alert::name).toList());
    }

    private static List<String> ruleTestContents() {
        try (var files = Files.list(TESTS)) {
            return files.map(RunbooksTest::read).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
