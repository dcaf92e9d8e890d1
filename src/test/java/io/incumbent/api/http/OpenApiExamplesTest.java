package io.incumbent.api.http;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.head;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.is;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.api.intake.StubIntake;
import io.incumbent.api.operator.TestOperatorService;
import io.incumbent.api.queue.TestQueue;
import io.incumbent.api.status.TestLeadershipQueries;
import io.incumbent.election.Term;
import io.incumbent.election.TestLeadership;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the examples, response fields and input limits in the OpenAPI document with the running service. */
@NeedsServers
@QuarkusTest
@TestProfile(NoStoresProfile.class)
class OpenApiExamplesTest {

    private static final String JSON = "application/json";

    @Inject
    TestLeadership leadership;

    @Inject
    TestHealth health;

    @Inject
    TestLeadershipQueries history;

    @Inject
    TestQueue queue;

    @Inject
    StubIntake intake;

    @Inject
    TestOperatorService operatorService;

    private final JsonObject document = OpenApiDocument.read();
    private final OpenApiSchemas schemas = new OpenApiSchemas();

    @Test
    void servesDocumentAsYamlAndJson() throws IOException {
        var source = Files.readString(Path.of("src/main/resources/META-INF/openapi.yaml"));
        for (var path : List.of("/q/openapi", "/q/openapi.yaml", "/q/openapi?format=yaml")) {
            get(path).statusCode(200).contentType("application/yaml").body(is(source));
        }
        var json = new YAMLMapper().readTree(source);
        for (var path : List.of("/q/openapi.json", "/q/openapi?format=json", "/q/openapi?format=JSON")) {
            var response = get(path)
                    .statusCode(200)
                    .contentType("application/json")
                    .extract()
                    .asString();
            assertThat(new ObjectMapper().readTree(response)).isEqualTo(json);
        }
        given(service())
                .accept("application/json")
                .get("/q/openapi")
                .then()
                .statusCode(200)
                .contentType("application/json");
        head("/q/openapi").statusCode(200).contentType("application/yaml");
    }

    /** An operation and one of the status codes for which it returns JSON. */
    private record Call(String method, String path, String status, JsonObject operation) {

        /** Returns the path with each parameter replaced by its example value. */
        String examplePath() {
            var resolvedPath = path;
            for (var element : operation.getJsonArray("parameters", new JsonArray())) {
                var parameter = (JsonObject) element;
                resolvedPath = resolvedPath.replace(
                        "{" + parameter.getString("name") + "}", String.valueOf(parameter.getValue("example")));
            }
            return resolvedPath;
        }

        @Override
        public String toString() {
            return method + " " + path + " " + status;
        }
    }

    @Test
    void everyJsonRequestAndResponseHasAccurateExamples() {
        var calls = calls();

        assertThat(calls).hasSizeGreaterThan(15);
        calls.forEach(this::assertMatchesExamples);
    }

    private void assertMatchesExamples(Call call) {
        prepareStubs(call);
        var body = Optional.ofNullable(call.operation().getJsonObject("requestBody"))
                .map(definition -> examples(call, definition).getFirst());

        var response = Json.decodeValue(send(call, body)
                .statusCode(Integer.parseInt(call.status()))
                .extract()
                .asString());

        schemas.assertMatches(
                call.toString(),
                call.operation()
                        .getJsonObject("responses")
                        .getJsonObject(call.status())
                        .getJsonObject("content")
                        .getJsonObject(JSON)
                        .getJsonObject("schema"),
                response);
        examples(call, call.operation().getJsonObject("responses").getJsonObject(call.status()))
                .forEach(example -> JsonShape.assertSameFields(call.toString(), example, response));
    }

    /** Returns the example values of a request body or response definition. */
    private List<Object> examples(Call call, JsonObject definition) {
        var examples = definition.getJsonObject("content").getJsonObject(JSON).getJsonObject("examples");
        assertThat(examples).as("examples of " + call).isNotEmpty();
        return examples.stream()
                .map(example -> ((JsonObject) example.getValue()).getValue("value"))
                .toList();
    }

    /** A number or string at its documented limit is accepted, and one beyond the limit is rejected. */
    @Test
    void enforcesDocumentedLimits() {
        int checkedCount = 0;
        for (var call : calls()) {
            if (!call.status().equals("200")) {
                continue;
            }
            for (var element : call.operation().getJsonArray("parameters", new JsonArray())) {
                var parameter = (JsonObject) element;
                for (var limit :
                        boundaryCases(parameter.getJsonObject("schema")).entrySet()) {
                    prepareStubs(call);
                    get(call.path() + "?" + parameter.getString("name") + "=" + limit.getKey())
                            .statusCode(limit.getValue());
                    checkedCount++;
                }
            }
            var body = call.operation().getJsonObject("requestBody");
            if (body != null && !call.operation().getJsonArray("tags").contains("Signals")) {
                var example = (JsonObject) examples(call, body).getFirst();
                var schema = schemas.resolve(
                        body.getJsonObject("content").getJsonObject(JSON).getJsonObject("schema"));
                for (var field : schema.getJsonObject("properties")) {
                    for (var limit :
                            boundaryCases((JsonObject) field.getValue()).entrySet()) {
                        prepareStubs(call);
                        var sent = example.copy().put(field.getKey(), limit.getKey());
                        send(call, Optional.of(sent)).statusCode(limit.getValue());
                        checkedCount++;
                    }
                }
            }
        }
        assertThat(checkedCount).isGreaterThan(20);
    }

    /** Returns the boundary values of a schema, each with the expected status code. */
    private static Map<Object, Integer> boundaryCases(JsonObject schema) {
        var limits = new HashMap<Object, Integer>();
        var maximum = schema.getInteger("maximum");
        if (maximum != null) {
            limits.putAll(Map.of(maximum, 200, maximum + 1, 400, schema.getInteger("minimum") - 1, 400));
        }
        var maxLength = schema.getInteger("maxLength");
        if (maxLength != null) {
            limits.putAll(Map.of("a".repeat(maxLength), 200, "a".repeat(maxLength + 1), 400));
        }
        return limits;
    }

    private void prepareStubs(Call call) {
        boolean healthy = call.status().equals("200");
        queue.reset();
        operatorService.setHandoverInProgress(call.status().equals("202"));
        history.reset();
        health.setDatabaseReady(healthy);
        intake.respondWith(new IntakeResult.Accepted(UUID.randomUUID(), Optional.of(new Term(7))));
        if (healthy != call.path().equals("/follower")) {
            leadership.becomeLeader(7);
        } else {
            leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
        }
    }

    private static ValidatableResponse send(Call call, Optional<Object> body) {
        return given(service())
                .header("Authorization", "Bearer token-of-a-test-operator") // Required by operator commands.
                .body(body.map(Json::encode).orElse(""))
                .request(call.method().toUpperCase(Locale.ROOT), call.examplePath())
                .then();
    }

    private List<Call> calls() {
        return document.getJsonObject("paths").stream()
                .filter(path -> !path.getKey().startsWith("/groups")) // See ObserverTest.
                .flatMap(path -> calls(path.getKey(), (JsonObject) path.getValue()))
                .toList();
    }

    private static Stream<Call> calls(String path, JsonObject operations) {
        return Stream.of("get", "post")
                .filter(operations::containsKey)
                .flatMap(method -> calls(method, path, operations.getJsonObject(method)));
    }

    private static Stream<Call> calls(String method, String path, JsonObject operation) {
        var responses = operation.getJsonObject("responses");
        return responses.fieldNames().stream()
                .filter(status -> responses
                        .getJsonObject(status)
                        .getJsonObject("content", new JsonObject())
                        .containsKey(JSON))
                .map(status -> new Call(method, path, status, operation));
    }
}
