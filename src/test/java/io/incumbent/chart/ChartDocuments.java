package io.incumbent.chart;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.documentation.Setting;
import io.incumbent.documentation.Settings;
import io.incumbent.monitoring.AlertRules;
import io.incumbent.monitoring.Dashboard;
import io.incumbent.webhook.intake.source.ProviderTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Generates the derived files of the Helm chart.
 *
 * <p>In the schema, it updates the entries for Incumbent's settings and copies the comments in {@code values.yaml} into
 * the descriptions. It also copies the alert rules and the dashboard into the chart, because Helm cannot read files
 * outside the chart directory. For the same reason, it lists the webhook providers that do not retry.
 */
final class ChartDocuments {

    static final Path SCHEMA = ChartValues.CHART.resolve("values.schema.json");

    /** Maps each original file to its copy in the chart. */
    static final Map<Path, Path> COPIES = Map.of(
            AlertRules.FILE, ChartValues.CHART.resolve("files/incumbent-rules.yaml"),
            Dashboard.FILE, ChartValues.CHART.resolve("files/incumbent.json"));

    static final Path PROVIDERS_WITH_RETRIES = ChartValues.CHART.resolve("files/providers-with-retries.yaml");

    private static final ObjectMapper JSON = new ObjectMapper();

    private ChartDocuments() {}

    /** Regenerates the files. Run it with {@code make generate}. */
    public static void main(String... args) throws IOException {
        Files.writeString(SCHEMA, generateSchema());
        Files.writeString(PROVIDERS_WITH_RETRIES, generateProvidersWithRetries());
        for (var copy : COPIES.entrySet()) {
            Files.createDirectories(copy.getValue().getParent());
            Files.copy(copy.getKey(), copy.getValue(), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    static String generateProvidersWithRetries() {
        return ProviderTable.load().values().stream()
                .filter(provider -> "true".equals(provider.settings().get("retries")))
                .map(provider -> "- " + provider.scheme() + "\n")
                .collect(Collectors.joining("", "# Generated from senders.properties by `make generate`.\n", ""));
    }

    static String generateSchema() throws IOException {
        var root = (ObjectNode) JSON.readTree(SCHEMA.toFile());
        var settings = Settings.declared();
        SettingsSchema.update(root, settings);
        applyDescriptions("", root, descriptions(settings));
        return format(root, "") + "\n";
    }

    /** Returns the descriptions by path. A comment in {@code values.yaml} takes precedence over the Javadoc. */
    private static Map<String, String> descriptions(List<Setting> settings) throws IOException {
        var descriptions = new TreeMap<String, String>();
        settings.forEach(setting -> descriptions.put(setting.key(), description(setting)));
        ChartValues.read().forEach(value -> descriptions.put(value.path(), value.comment()));
        descriptions.values().removeIf(String::isEmpty);
        return descriptions;
    }

    private static String description(Setting setting) {
        return setting.description()
                + setting.defaultValue().map(" Default: `%s`."::formatted).orElse("");
    }

    private static void applyDescriptions(String path, ObjectNode node, Map<String, String> descriptions) {
        if (descriptions.containsKey(path)) {
            node.remove("description");
            node.put("description", descriptions.get(path));
        }
        children(path, node).forEach((child, value) -> applyDescriptions(child, (ObjectNode) value, descriptions));
    }

    /** Formats the schema with one line per chart value, so that changing a value produces a one-line diff. */
    private static String format(JsonNode node, String indent) throws JsonProcessingException {
        if (!node.has("properties")) {
            return JSON.writeValueAsString(node);
        }
        var attributes = ((ObjectNode) node).deepCopy();
        attributes.remove("properties");
        var text = new StringBuilder(JSON.writeValueAsString(attributes).replaceFirst("}$", ",\"properties\":{"));
        var separator = "\n";
        for (var property : node.path("properties").properties()) {
            text.append(separator)
                    .append(indent)
                    .append("  ")
                    .append(JSON.writeValueAsString(property.getKey()))
                    .append(": ");
            text.append(format(property.getValue(), indent + "  "));
            separator = ",\n";
        }
        return text.append("\n").append(indent).append("}}").toString();
    }

    /** Returns the paths of all leaf values that the schema allows. */
    static List<String> leafPaths(String path, JsonNode node) {
        var children = children(path, node);
        return children.isEmpty()
                ? List.of(path)
                : children.entrySet().stream()
                        .flatMap(child -> leafPaths(child.getKey(), child.getValue()).stream())
                        .toList();
    }

    /** Returns the child schemas, keyed by path. A user-defined name, such as a source name, appears as {@code *}. */
    private static Map<String, JsonNode> children(String path, JsonNode node) {
        var prefix = path.isEmpty() ? "" : path + ".";
        var children = new LinkedHashMap<String, JsonNode>();
        node.path("properties").properties().forEach(child -> children.put(prefix + child.getKey(), child.getValue()));
        if (node.path("additionalProperties").has("properties")) {
            children.put(prefix + "*", node.path("additionalProperties"));
        }
        return children;
    }
}
