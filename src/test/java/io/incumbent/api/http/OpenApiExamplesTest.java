package io.incumbent.api.http;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.head;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.is;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.api.access.Endpoints;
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
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Compares the examples, response fields and input limits in the OpenAPI document with the running service. */
@NeedsServers
@QuarkusTest
@TestProfile(NoStoresProfile.class)
class OpenApiExamplesTest {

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

    private final List<OpenApiCall> calls = OpenApiCall.allOf(Endpoints.MAIN);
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

    @Test
    void everyJsonRequestAndResponseHasAccurateExamples() {
        assertThat(calls).hasSizeGreaterThan(15);
        calls.forEach(this::assertMatchesExamples);
    }

    private void assertMatchesExamples(OpenApiCall call) {
        prepareStubs(call);
        call.assertMatches(schemas, send(call, call.exampleBody()));
    }

    /** A number or string at its documented limit is accepted, and one beyond the limit is rejected. */
    @Test
    void enforcesDocumentedLimits() {
        int checkedCount = 0;
        for (var call : calls) {
            if (!call.status().equals("200")) {
                continue;
            }
            for (var query : call.boundaryQueries().entrySet()) {
                prepareStubs(call);
                get(query.getKey()).statusCode(query.getValue());
                checkedCount++;
            }
            var body = call.operation().getJsonObject("requestBody");
            if (body != null && !call.operation().getJsonArray("tags").contains("Signals")) {
                var example = (JsonObject) call.examples(body).getFirst();
                var schema = schemas.resolve(OpenApiCall.schema(body));
                for (var field : schema.getJsonObject("properties")) {
                    for (var limit : OpenApiCall.boundaryCases((JsonObject) field.getValue())
                            .entrySet()) {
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

    private void prepareStubs(OpenApiCall call) {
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

    private static ValidatableResponse send(OpenApiCall call, Optional<Object> body) {
        return given(service())
                .header("Authorization", "Bearer token-of-a-test-operator") // Required by operator commands.
                .body(body.map(Json::encode).orElse(""))
                .request(call.method().toUpperCase(Locale.ROOT), call.examplePath())
                .then();
    }
}
