package io.incumbent.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.TestCli;
import io.incumbent.documentation.ConfigurationKeys;
import io.incumbent.platform.config.RenamedKeys;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Verifies backward compatibility of the HTTP API, settings, Helm values, metrics and exit codes.
 * {@code ReleasedBehaviorTest} covers the responses.
 *
 * <p>The expected entries in {@code src/test/resources/released} were recorded from earlier releases and must never be
 * removed.
 */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class ReleasedInterfacesTest {

    private static final Path RELEASED_DIRECTORY = Path.of("src/test/resources/released");
    private static final Path HELM_SCHEMA = Path.of("helm/incumbent/values.schema.json");

    private static final Pattern METRIC_ROW =
            Pattern.compile("\\| `(incumbent_[a-z_]+)` \\| ([a-z]+) \\|([^|]*)\\| .+ \\|");
    private static final Pattern LABEL = Pattern.compile("`([a-z_]+)`");

    /**
     * Intentional breaking changes, which are excluded from the comparison. For example, the old defaults prevented a
     * new installation from listing its instances, and made a single instance wait for a successor at shutdown.
     */
    private static final Set<String> INTENTIONAL_CHANGES = Set.of(
            "GET /instances 403",
            "GET /instances 403 Problem",
            "HEAD /instances 403",
            "incumbent.pool.initial-size=2", // With these two values, idle instances kept unused connections open.
            "incumbent.pool.idle-removal-interval=5m",
            "incumbent.shutdown.await-successor=60s",
            "incumbent.signals.max-body=1M", // The old value caused ordinary GitHub events to be rejected.
            // With the old value, a migration could cause every leader to lose leadership.
            "incumbent.schema.lock-timeout=10s",
            "incumbent.sources.*.secret-pointer=/secret", // These three defaults now come from the scheme.
            "incumbent.sources.*.signature-encoding=hex",
            "incumbent.sources.*.signed={body}",
            "status=2"); // Without options, this used to be a usage error.

    private final TreeSet<String> currentEntries = new TreeSet<>();

    @Test
    void openApiDocumentIsBackwardCompatible() throws IOException {
        var document = OpenApiDocument.read();
        var requestSchemas = new TreeSet<String>();
        document.getJsonObject("paths").forEach(path -> ((JsonObject) path.getValue()).forEach(method -> {
            var call = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
            var operation = (JsonObject) method.getValue();
            currentEntries.add(call);
            toObjectList(operation.getJsonArray("parameters", new JsonArray())).forEach(definition -> {
                var parameter = call + " " + definition.getString("in") + " " + definition.getString("name");
                currentEntries.add(parameter);
                collectTypes(parameter, definition.getJsonObject("schema"));
            });
            collectContent(call + " body", operation.getJsonObject("requestBody", new JsonObject()));
            operation.getJsonObject("responses").forEach(response -> {
                currentEntries.add(call + " " + response.getKey());
                collectContent(call + " " + response.getKey(), (JsonObject) response.getValue());
            });
        }));
        currentEntries.stream()
                .filter(line -> line.contains(" body "))
                .forEach(line -> requestSchemas.add(line.substring(line.lastIndexOf(' ') + 1)));
        document.getJsonObject("components").getJsonObject("schemas").forEach(schemaEntry -> {
            var schema = (JsonObject) schemaEntry.getValue();
            collectFields(schemaEntry.getKey(), schema);
            schema.getJsonArray("required", new JsonArray())
                    .forEach(field -> currentEntries.add(schemaEntry.getKey() + "." + field + " required"));
        });

        assertThat(currentEntries).containsAll(releasedEntries("http"));
        var releasedSchemas = releasedEntries("http").stream()
                .map(line -> line.split("\\.", 2)[0])
                .collect(Collectors.toSet());
        assertThat(currentEntries.stream()
                        .filter(line -> line.endsWith(" required"))
                        .filter(line -> requestSchemas.contains(line.split("\\.", 2)[0])
                                && releasedSchemas.contains(line.split("\\.", 2)[0])))
                .as("required request fields")
                .isSubsetOf(releasedEntries("http"));
    }

    private void collectContent(String path, JsonObject message) {
        message.getJsonObject("headers", new JsonObject())
                .forEach(header -> currentEntries.add(path + " header " + header.getKey()));
        message.getJsonObject("content", new JsonObject())
                .forEach(type ->
                        collectTypes(path, ((JsonObject) type.getValue()).getJsonObject("schema", new JsonObject())));
    }

    private void collectFields(String path, JsonObject schema) {
        schema.getJsonObject("properties", new JsonObject())
                .forEach(field -> collectTypes(path + "." + field.getKey(), (JsonObject) field.getValue()));
    }

    private void collectTypes(String path, JsonObject schema) {
        var type = schema.getValue("type", new JsonArray());
        (type instanceof JsonArray typeList ? typeList : JsonArray.of(type))
                .forEach(name -> currentEntries.add(path + " " + name));
        Stream.of("format pattern default minimum maximum minLength maxLength minItems maxItems".split(" "))
                .filter(schema::containsKey)
                .forEach(rule -> currentEntries.add(path + " " + rule + "=" + schema.getValue(rule)));
        schema.getJsonArray("enum", new JsonArray()).forEach(value -> currentEntries.add(path + " = " + value));
        if (schema.containsKey("$ref")) {
            currentEntries.add(path + schema.getString("$ref").replaceAll(".*/", " "));
        }
        toObjectList(schema.getJsonArray("anyOf", new JsonArray())).forEach(option -> collectTypes(path, option));
        if (schema.containsKey("items")) {
            collectTypes(path + "[]", schema.getJsonObject("items"));
        }
    }

    @Test
    void configurationIsBackwardCompatible() throws Exception {
        var defaults = ConfigurationKeys.withDefaults();
        defaults.forEach((key, value) -> currentEntries.add(key + "=" + value));
        RenamedKeys.CURRENT_NAMES.forEach(
                (formerKey, currentKey) -> currentEntries.add(formerKey + "=" + defaults.get(currentKey)));

        assertThat(currentEntries).containsAll(releasedEntries("keys"));
    }

    @Test
    void chartValuesAreBackwardCompatible() throws IOException {
        collectValues("", new JsonObject(Files.readString(HELM_SCHEMA)));

        // The current patterns for database URLs and variable names accept everything that the released ones did.
        var entries = currentEntries.stream()
                .map(entry -> entry.replace("((jdbc:postgresql:|postgres(ql)?://).*)", "(jdbc:postgresql:.*)"))
                .map(entry -> entry.replaceFirst("\\|\\^incumbent.*", ""));

        assertThat(entries).containsAll(releasedEntries("chart"));
    }

    private void collectValues(String path, JsonObject schema) {
        collectTypes(path, schema);
        schema.getJsonObject("properties", new JsonObject())
                .forEach(property ->
                        collectValues(path.isEmpty() ? property.getKey() : path + "." + property.getKey(), (JsonObject)
                                property.getValue()));
        if (schema.containsKey("items")) {
            collectValues(path + "[]", schema.getJsonObject("items"));
        }
    }

    /**
     * Reads the current metrics from {@code docs/metrics.md}. Another test verifies that page against a running leader.
     */
    @Test
    void metricsAreBackwardCompatible() throws IOException {
        METRIC_ROW
                .matcher(Files.readString(Path.of("docs/metrics.md")))
                .results()
                .forEach(row -> {
                    currentEntries.add(row.group(1) + " " + row.group(2));
                    LABEL.matcher(row.group(3))
                            .results()
                            .forEach(label -> currentEntries.add(row.group(1) + "{" + label.group(1) + "}"));
                });

        assertThat(currentEntries).containsAll(releasedEntries("metrics"));
    }

    /**
     * Checks only the exit codes that can be produced without a running instance. The process tests cover the rest,
     * including the exit codes of {@code migrate}.
     */
    @Test
    void exitCodesAreBackwardCompatible() throws IOException {
        var discard = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
        for (var line : releasedEntries("commands")) {
            var arguments = List.of(line.replaceAll("=.*", "").split(" ", -1));
            var code = TestCli.run(arguments, Map.of(), discard, discard);
            currentEntries.add(String.join(" ", arguments) + "=" + (code.isPresent() ? code.getAsInt() : ""));
        }

        assertThat(currentEntries).containsAll(releasedEntries("commands"));
    }

    private static List<JsonObject> toObjectList(JsonArray array) {
        return array.stream().map(JsonObject.class::cast).toList();
    }

    private static List<String> releasedEntries(String listName) throws IOException {
        return Files.readAllLines(RELEASED_DIRECTORY.resolve(listName + ".txt")).stream()
                .filter(line -> !INTENTIONAL_CHANGES.contains(line))
                .filter(line -> !line.matches("HEAD .* Problem")) // A HEAD response has no body.
                .toList();
    }
}
