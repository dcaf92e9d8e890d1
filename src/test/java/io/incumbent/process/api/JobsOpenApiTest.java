package io.incumbent.process.api;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.api.access.Endpoints;
import io.incumbent.api.http.OpenApiCall;
import io.incumbent.api.http.OpenApiSchemas;
import io.incumbent.process.CrontabRows;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applies the checks of {@code OpenApiExamplesTest} to the endpoints for jobs and runs, which need a database. */
@Tag("programs")
@NeedsProcesses
@Timeout(600)
class JobsOpenApiTest {

    private static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_ELECTION_GROUP",
            "cron",
            "INCUMBENT_ACCESS_OPERATORS_FILE",
            Path.of("src/test/resources/operators.txt").toAbsolutePath().toString());

    private final OpenApiSchemas schemas = new OpenApiSchemas();

    @Test
    void instanceAndObserverConformToOpenApiDocument() throws Exception {
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, SETTINGS)) {
            var instance = cluster.start();
            var observer = cluster.run(Map.of(), "observe");
            cluster.awaitLeadership(instance);
            CrontabRows.insert(cluster);
            await("the observer has read the groups")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.client().status(observer.httpPort(), "/groups") == 200);

            checkCalls(instance, Endpoints.MAIN);
            // The job cannot be run again while the first request is pending.
            PostgresServer.execute(cluster.setting("INCUMBENT_DATABASE_URL"), "DELETE FROM job_runs WHERE manual");
            checkCalls(observer, Endpoints.OBSERVER);
            var status = send(instance, "get", "/status", Optional.empty());
            schemas.assertMatches("GroupStatus", new JsonObject(status.extract().asString()));
        }
    }

    private void checkCalls(InstanceProcess process, Endpoints endpoints) {
        assertThat(OpenApiCall.allOf(endpoints))
                .filteredOn(OpenApiCall::concernsJobs)
                .hasSizeGreaterThan(5)
                .allSatisfy(call -> {
                    call.assertMatches(schemas, send(process, call.method(), call.examplePath(), call.exampleBody()));
                    call.boundaryQueries()
                            .forEach((uri, status) ->
                                    send(process, "get", uri, Optional.empty()).statusCode(status));
                    if (!call.path().endsWith("/run")) {
                        call.boundaryBodies(schemas)
                                .forEach((body, status) -> send(process, "post", call.examplePath(), Optional.of(body))
                                        .statusCode(status));
                    }
                });
    }

    private static ValidatableResponse send(InstanceProcess process, String method, String uri, Optional<Object> body) {
        return given(at(process.httpPort()))
                .auth()
                .oauth2("token-of-a-test-operator")
                .contentType("application/json")
                .body(body.map(Json::encode).orElse(""))
                .request(method.toUpperCase(Locale.ROOT), uri)
                .then();
    }
}
