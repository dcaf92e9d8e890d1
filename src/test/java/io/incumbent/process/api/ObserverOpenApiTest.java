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
import io.incumbent.stores.RedisServer;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Applies the checks of {@code OpenApiExamplesTest} and {@link OpenApiConformanceTest} to an observer. */
@Tag("programs")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ObserverOpenApiTest {

    private static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_DISPATCH_AUTHENTICATION",
            "bearer",
            "INCUMBENT_DISPATCH_BEARER_TOKENS",
            Schemathesis.TOKEN,
            "INCUMBENT_ACCESS_OPERATORS_FILE",
            Path.of("src/test/resources/operators.txt").toAbsolutePath().toString());

    private final List<OpenApiCall> calls = OpenApiCall.allOf(Endpoints.OBSERVER);

    @Test
    void observerConformsToOpenApiDocument() throws Exception {
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of("INCUMBENT_ELECTION_GROUP", "cron"))) {
            createGroups(cluster);
            var observer = cluster.run(SETTINGS, "observe");
            await("the observer has read the groups")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> get(observer, "/groups").statusCode(200));

            get(observer, "/").statusCode(200).contentType("text/html"); // Only an instance also returns JSON here.
            checkExamples(observer, call -> !call.path().equals("/") && !concernsJobs(call));
            // The failed job moves its group to the top of the list, where the example has another kind of group.
            CrontabRows.insert(cluster);
            checkExamples(observer, ObserverOpenApiTest::concernsJobs);
            checkLimits(observer);
            checkGeneratedRequests(observer);
            assertThat(cluster.log(observer)).doesNotContain("request failed");
        }
    }

    /** Creates a group that has a leader, and the job that the examples describe. */
    private static void createGroups(InstanceCluster cluster) throws IOException {
        cluster.start();
        cluster.awaitLeader();
        cluster.execute(Map.of(), 0, "run", "--once", "--group=backup", "--expect-every=1d", "true");
    }

    private static boolean concernsJobs(OpenApiCall call) {
        return call.path().matches(".*/(jobs|runs)(/.*)?");
    }

    private void checkExamples(InstanceProcess observer, Predicate<OpenApiCall> selection) {
        var schemas = new OpenApiSchemas();
        assertThat(calls)
                .filteredOn(selection)
                .hasSizeGreaterThan(3)
                .allSatisfy(call -> call.assertMatches(schemas, sendExample(observer, call)));
    }

    private void checkLimits(InstanceProcess observer) {
        var queries = new HashMap<String, Integer>();
        calls.forEach(call -> queries.putAll(call.boundaryQueries()));
        assertThat(queries)
                .isNotEmpty()
                .allSatisfy((uri, status) -> get(observer, uri).statusCode(status));
    }

    private static void checkGeneratedRequests(InstanceProcess observer) throws IOException, InterruptedException {
        // An observer does not serve the document.
        var document = Path.of("src/main/resources/META-INF/openapi.yaml").toAbsolutePath();
        var options = new ArrayList<>(List.of("--max-examples=10"));
        Endpoints.OBSERVER.all().forEach(endpoint -> options.add("--include-path=" + endpoint.path()));
        Schemathesis.assertConforms(observer, document.toString(), options);
    }

    private static ValidatableResponse sendExample(InstanceProcess observer, OpenApiCall call) {
        return given(at(observer.httpPort()))
                .auth()
                .oauth2("token-of-a-test-operator")
                .contentType("application/json")
                .body(call.exampleBody().map(Json::encode).orElse(""))
                .request(call.method().toUpperCase(Locale.ROOT), call.examplePath())
                .then();
    }

    private static ValidatableResponse get(InstanceProcess observer, String uri) {
        return given(at(observer.httpPort()))
                .auth()
                .oauth2(Schemathesis.TOKEN)
                .get(uri)
                .then();
    }
}
