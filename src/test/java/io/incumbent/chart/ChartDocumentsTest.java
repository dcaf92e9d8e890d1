package io.incumbent.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.documentation.ConfigurationKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Verifies that the chart's values, its schema and Incumbent's configuration keys are consistent. */
class ChartDocumentsTest {

    private static final Path WORKFLOW = Path.of(".github/workflows/kube.yml");

    private final List<ChartValues.Value> values;
    private final JsonNode schema;

    ChartDocumentsTest() throws IOException {
        values = ChartValues.read();
        schema = new ObjectMapper().readTree(ChartDocuments.SCHEMA.toFile());
    }

    @Test
    void schemaDescriptionsMatchValueComments() throws IOException {
        assertThat(Files.readString(ChartDocuments.SCHEMA))
                .as("run `make generate`")
                .isEqualTo(ChartDocuments.generateSchema());
    }

    @Test
    void providersWithRetriesMatchProviderTable() {
        assertThat(ChartDocuments.PROVIDERS_WITH_RETRIES)
                .as("run `make generate`")
                .hasContent(ChartDocuments.generateProvidersWithRetries());
    }

    @Test
    void alertsAndDashboardMatchDeployDirectory() {
        assertThat(ChartDocuments.COPIES)
                .allSatisfy((original, copy) ->
                        assertThat(copy).as("run `make generate`").hasSameBinaryContentAs(original));
    }

    @Test
    void schemaListsAllChartValuesAndConfigKeys() throws Exception {
        var expected = new TreeSet<>(ConfigurationKeys.withDefaults().keySet());
        values.stream()
                .filter(value -> !value.isSection())
                .map(ChartValues.Value::path)
                .forEach(expected::add);
        expected.add("global"); // Helm passes this value to every subchart.

        assertThat(ChartDocuments.leafPaths("", schema))
                .as("values of %s", ChartDocuments.SCHEMA)
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void incumbentValuesAreConfigurationKeys() throws Exception {
        var keys = ConfigurationKeys.withDefaults().keySet();

        assertThat(values)
                .filteredOn(value -> value.path().startsWith("incumbent.") && !value.isSection())
                .extracting(ChartValues.Value::path)
                .allMatch(path -> path.equals("incumbent.routing") || keys.contains(path));
    }

    @Test
    void schemaRejectsUnknownKeysInEveryObject() {
        assertThat(objectsAllowingUnknownKeys("", schema)).isEmpty();
    }

    /** Returns the paths of all schema objects that accept undeclared keys. */
    private static Set<String> objectsAllowingUnknownKeys(String path, JsonNode node) {
        var found = new HashSet<String>();
        if ((node.has("properties") && !node.path("additionalProperties").isBoolean())
                || node.path("additionalProperties").asBoolean()) {
            found.add(path);
        }
        node.properties()
                .forEach(field ->
                        found.addAll(objectsAllowingUnknownKeys(path + "/" + field.getKey(), field.getValue())));
        return found;
    }

    @Test
    void appVersionMatchesProjectVersion() throws IOException {
        var chart = new YAMLMapper()
                .readTree(ChartValues.CHART.resolve("Chart.yaml").toFile());
        var version = Files.readString(Path.of("pom.xml")).replaceFirst("(?s).*?<version>([^<]+)</version>.*", "$1");

        assertThat(chart.path("appVersion").asText()).isEqualTo(version);
        assertThat(chart.path("name").asText()).isEqualTo("incumbent");
    }

    @Test
    void workflowParsesAndRunsExistingMakeTargets() throws IOException {
        var workflow = new YAMLMapper().readTree(WORKFLOW.toFile());
        var makefile = Files.readString(Path.of("Makefile"));
        var targets = workflow.findValuesAsText("run").stream()
                .flatMap(script ->
                        Pattern.compile("\\bmake ([a-z-]+)").matcher(script).results())
                .map(target -> target.group(1))
                .collect(Collectors.toSet());

        assertThat(workflow.path("jobs").properties()).isNotEmpty();
        assertThat(targets).isNotEmpty().allMatch(target -> makefile.contains("\n" + target + ":"));
    }
}
