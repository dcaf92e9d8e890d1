package io.incumbent.process;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.Response;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that the current build accepts the same settings as release ea962784 and returns the same statuses, headers,
 * fields and value formats.
 *
 * <p>The expected responses were recorded by running this test with {@code -Dincumbent.record=true} and with
 * {@code -Dincumbent.binary} pointing to that release.
 */
@NeedsProcesses
@Extended
class ReleasedBehaviorTest {
    private static final Path FIXTURE_DIRECTORY = Path.of("src/test/resources/released");
    private static final String TOKEN = "token-of-an-operator";
    private static final Pattern REPEATED_CHARACTER = Pattern.compile("(.)\\*(\\d+)");

    /** Fields whose exact values, and not just their formats, are part of the API. */
    private static final Pattern EXACT_VALUE_FIELDS =
            Pattern.compile(".*\\.(status|type|role|matchedBy|kind|outcome|attempt|term|source|retried|more|paused"
                    + "|worstCase\\w+|ttlMillis)");

    @TempDir
    private Path directory;

    @Test
    void responsesAreBackwardCompatible() throws IOException {
        var settings = Map.of(
                "INCUMBENT_ELECTION_GROUP",
                "orders",
                "INCUMBENT_QUERY_TIMEOUT",
                "8s",
                "INCUMBENT_FENCE_LIMIT",
                "6s",
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "none",
                "INCUMBENT_ACCESS_OPERATORS_FILE",
                Files.writeString(directory.resolve("tokens"), TOKEN).toString());
        var actual = new LinkedHashSet<String>();
        try (var redis = RedisServer.start();
                var cluster = cluster(
                        redis, InstanceCluster.withOverrides(InstanceCluster.STALL_TOLERANT_TIMINGS, settings))) {
            int port = cluster.scaleAndAwaitLeader(1).httpPort();
            var captured = new HashMap<String, String>();
            var requests = Files.readAllLines(FIXTURE_DIRECTORY.resolve("requests.txt"));
            for (int i = 1; i < requests.size(); i++) {
                var line = REPEATED_CHARACTER.matcher(requests.get(i)).replaceAll(match -> match.group(1)
                        .repeat(Integer.parseInt(match.group(2))));
                for (var entry : captured.entrySet()) {
                    line = line.replace("<" + entry.getKey() + ">", entry.getValue());
                }
                var response = send(port, line.split(" *\\| *", -1));
                Pattern.compile("\"(id|token|next)\":\"([^\"]+)")
                        .matcher(response.asString())
                        .results()
                        .forEach(match -> captured.put(match.group(1), match.group(2)));
                var name = (i + 1) + " ";
                actual.add(name + response.statusCode());
                response.headers()
                        .forEach(header -> actual.add(name
                                + header.toString()
                                        .toLowerCase(Locale.ROOT)
                                        .replaceFirst("^(date|content-length)=.*", "$1")));
                describeJsonShape(
                        name, response.asString().isEmpty() ? null : Json.decodeValue(response.asString()), actual);
            }
        }
        if (Boolean.getBoolean("incumbent.record")) {
            Files.write(FIXTURE_DIRECTORY.resolve("answers.txt"), actual);
        }
        // The previous version reported three connection pools. The current build reports two, because it verifies
        // terms without a pool. Add the old value so that this known difference does not fail the test.
        actual.add("16 .pools items=3");
        assertThat(Files.readAllLines(FIXTURE_DIRECTORY.resolve("answers.txt")).stream()
                        .filter(expected -> !actual.contains(expected)))
                .as("missing response details, prefixed with the line number in requests.txt")
                .isEmpty();
    }

    /** Each column of settings.txt is a complete configuration that uses boundary values and alternative formats. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Extended
    void acceptsSettingsFromPreviousReleases(int column) throws IOException {
        var lines = Files.readAllLines(FIXTURE_DIRECTORY.resolve("settings.txt")).stream()
                .map(line -> line.split(" *\\| *", -1))
                .map(cells -> "incumbent." + cells[0] + "=" + cells[column])
                .toList();
        var file = Files.write(directory.resolve("settings.properties"), lines);
        try (var redis = RedisServer.start();
                var cluster = cluster(redis, Map.of("QUARKUS_CONFIG_LOCATIONS", file.toString()))) {
            var instance = cluster.start();
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> !instance.isAlive() || cluster.isLeader(instance));
            assertThat(instance.isAlive()).as(instance.logTail(3)).isTrue();
        }
    }

    private static InstanceCluster cluster(RedisServer redis, Map<String, String> settings) throws IOException {
        var postgres = PostgresServer.shared();
        return InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.storeEnvironment(
                        postgres, postgres.newDatabase() + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS, redis),
                settings));
    }

    private static Response send(int port, String[] cells) {
        var headers = new HashMap<>(Map.of("Authorization", "Bearer " + TOKEN));
        Stream.of(cells).skip(3).map(cell -> cell.split(": ", 2)).forEach(header -> headers.put(header[0], header[1]));
        var request = given(at(port)).headers(headers);
        return (cells.length > 2 && !cells[2].isEmpty() ? request.body(cells[2]) : request).request(cells[0], cells[1]);
    }

    private static void describeJsonShape(String path, @Nullable Object value, Set<String> lines) {
        switch (value) {
            case JsonObject fields -> {
                lines.add(path);
                fields.forEach(field -> describeJsonShape(path + "." + field.getKey(), field.getValue(), lines));
            }
            case JsonArray items -> {
                lines.add(path + " items=" + items.size());
                items.forEach(item -> describeJsonShape(path + "[]", item, lines));
            }
            case null -> lines.add(path);
            case Object _ when EXACT_VALUE_FIELDS.matcher(path).matches() -> lines.add(path + "=" + value);
            case String text -> lines.add(path + " " + formatOf(text));
            default -> lines.add(path + (value instanceof Number ? " number" : " boolean"));
        }
    }

    private static String formatOf(String text) {
        if (text.matches("[-0-9]{10}T[:.0-9]+Z")) {
            return "time";
        }
        return text.matches("[-0-9a-f]{36}") ? "uuid" : "text";
    }
}
