package io.incumbent.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.access.Endpoints;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OpenApiTest {

    private final JsonObject paths = OpenApiDocument.read().getJsonObject("paths");

    /**
     * Compares the OpenAPI document with {@link Endpoints}. This covers the whole API, because the server rejects any
     * endpoint that is not listed there.
     */
    @Test
    void documentsEveryEndpointWithItsParameters() {
        var documented = new TreeMap<String, Set<String>>();
        paths.forEach(path -> ((JsonObject) path.getValue())
                .forEach(method -> documented.put(
                        method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                        queryParameterNames((JsonObject) method.getValue()))));

        var implemented = new TreeMap<String, Set<String>>();
        for (var endpoint : Stream.concat(Endpoints.MAIN.all().stream(), Endpoints.OBSERVER.all().stream())
                .toList()) {
            if (!endpoint.path().startsWith("/q/")) {
                var parameters = Set.copyOf(endpoint.parameters());
                implemented.put(endpoint.method() + " " + endpoint.path(), parameters);
                if (endpoint.method().name().equals("GET")) {
                    implemented.put("HEAD " + endpoint.path(), parameters);
                }
            }
        }
        assertThat(documented).isEqualTo(implemented);
    }

    private static Set<String> queryParameterNames(JsonObject operation) {
        return operation.getJsonArray("parameters", new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .filter(parameter -> parameter.getString("in").equals("query"))
                .map(parameter -> parameter.getString("name"))
                .collect(Collectors.toSet());
    }

    @Test
    void everyOperationDocumentsItsErrorResponses() {
        paths.forEach(path -> ((JsonObject) path.getValue()).forEach(method -> {
            var operation = (JsonObject) method.getValue();
            var statuses = operation.getJsonObject("responses").fieldNames();
            assertThat(statuses).as(method + " " + path).contains("200", "400", "405", "431", "500", "default");
            var security = operation.getJsonArray("security", new JsonArray());
            boolean tokenIsOptional = security.isEmpty() || security.contains(new JsonObject());
            if (!tokenIsOptional) {
                assertThat(statuses).as(method + " " + path).contains("401", "503");
            }
            if (method.getKey().equals("post")) {
                assertThat(statuses).as(path.getKey()).contains("408", "413", "415");
            }
        }));
    }
}
