package io.incumbent.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.access.Endpoints;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** An operation in the OpenAPI document, and one of the status codes for which it returns JSON. */
public record OpenApiCall(String method, String path, String status, JsonObject operation) {

    private static final String JSON = "application/json";

    /** Returns the documented calls to the paths of the given endpoints. */
    public static List<OpenApiCall> allOf(Endpoints endpoints) {
        return OpenApiDocument.read().getJsonObject("paths").stream()
                .filter(path -> endpoints.all().stream()
                        .anyMatch(endpoint -> endpoint.path().equals(path.getKey())))
                .flatMap(path -> calls(path.getKey(), (JsonObject) path.getValue()))
                .toList();
    }

    private static Stream<OpenApiCall> calls(String path, JsonObject operations) {
        return Stream.of("get", "post")
                .filter(operations::containsKey)
                .flatMap(method -> calls(method, path, operations.getJsonObject(method)));
    }

    private static Stream<OpenApiCall> calls(String method, String path, JsonObject operation) {
        var responses = operation.getJsonObject("responses");
        return responses.fieldNames().stream()
                .filter(status -> responses
                        .getJsonObject(status)
                        .getJsonObject("content", new JsonObject())
                        .containsKey(JSON))
                .map(status -> new OpenApiCall(method, path, status, operation));
    }

    /** Returns the first example of the request body, or empty if the operation has no body. */
    public Optional<Object> exampleBody() {
        return Optional.ofNullable(operation.getJsonObject("requestBody"))
                .map(definition -> examples(definition).getFirst());
    }

    /** Returns the path with each parameter replaced by its example value. */
    public String examplePath() {
        var resolvedPath = path;
        for (var parameter : parameters()) {
            resolvedPath = resolvedPath.replace(
                    "{" + parameter.getString("name") + "}", String.valueOf(parameter.getValue("example")));
        }
        return resolvedPath;
    }

    private List<JsonObject> parameters() {
        return operation.getJsonArray("parameters", new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    /** Asserts that a response has this status code, and the fields of the schema and of every example. */
    public void assertMatches(OpenApiSchemas schemas, ValidatableResponse response) {
        var body = Json.decodeValue(
                response.statusCode(Integer.parseInt(status)).extract().asString());
        var definition = operation.getJsonObject("responses").getJsonObject(status);

        schemas.assertMatches(toString(), schema(definition), body);
        examples(definition).forEach(example -> JsonShape.assertSameFields(toString(), example, body));
    }

    /** Returns the schema of a request body or response definition. */
    static JsonObject schema(JsonObject definition) {
        return definition.getJsonObject("content").getJsonObject(JSON).getJsonObject("schema");
    }

    /** Returns the example values of a request body or response definition. */
    List<Object> examples(JsonObject definition) {
        var examples = definition.getJsonObject("content").getJsonObject(JSON).getJsonObject("examples");
        assertThat(examples).as("examples of " + this).isNotEmpty();
        return examples.stream()
                .map(example -> ((JsonObject) example.getValue()).getValue("value"))
                .toList();
    }

    /** Returns a URI for each boundary value of each query parameter, with the expected status code. */
    public Map<String, Integer> boundaryQueries() {
        var queries = new HashMap<String, Integer>();
        for (var parameter : parameters()) {
            var prefix = examplePath() + "?" + parameter.getString("name") + "=";
            boundaryCases(parameter.getJsonObject("schema"))
                    .forEach((value, code) -> queries.put(prefix + value, code));
        }
        return queries;
    }

    /** Returns the boundary values of a schema, each with the expected status code. */
    static Map<Object, Integer> boundaryCases(JsonObject schema) {
        var limits = new HashMap<Object, Integer>();
        var maximum = schema.getLong("maximum");
        if (maximum != null) {
            limits.putAll(Map.of(maximum, 200, maximum + 1, 400, schema.getInteger("minimum") - 1, 400));
        }
        var maxLength = schema.getInteger("maxLength");
        if (maxLength != null) {
            limits.putAll(Map.of("a".repeat(maxLength), 200, "a".repeat(maxLength + 1), 400));
        }
        return limits;
    }

    @Override
    public String toString() {
        return method + " " + path + " " + status;
    }
}
