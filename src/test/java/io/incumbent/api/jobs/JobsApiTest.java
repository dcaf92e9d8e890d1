package io.incumbent.api.jobs;

import static io.incumbent.api.http.Requests.get;
import static io.incumbent.api.http.Requests.post;
import static io.incumbent.api.http.Requests.problem;
import static io.incumbent.api.http.Requests.service;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.is;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class JobsApiTest {

    private static final String TOKEN = "token-of-a-test-operator";

    @Inject
    TestJobService jobs;

    @Test
    void listsJobsWithNullForAbsentValues() {
        assertThat(new JsonObject(get("/jobs").statusCode(200).extract().asString()))
                .isEqualTo(new JsonObject("""
                        {"jobs": [{"group": "orders", "name": "backup", "schedule": "@hourly UTC", "nextRunAt": null,
                          "timeoutMillis": null, "suspension": null, "lastSuccessAt": null, "overdueAt": null,
                          "failed": true, "overdue": false,
                          "lastRun": {"id": 7, "group": "orders", "job": "backup", "dueAt": "2026-01-02T03:00:00Z",
                           "manual": false, "result": "failed", "detail": null, "hostname": "web-1", "term": 8,
                           "startedAt": "2026-01-02T03:00:00Z", "endedAt": "2026-01-02T03:00:02Z", "millis": 2000,
                           "exitCode": 3, "hasOutput": true}}]}"""));
    }

    @Test
    void onlyOutputNeedsTokenOnLocalhost() {
        get("/runs?result=unsuccessful").statusCode(200).body("runs[0].id", is(7));
        get("/runs/7/output").spec(problem(401));

        given(service()).auth().oauth2(TOKEN).get("/runs/7/output").then().body("output", is("disk full\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "suspend", "resume"})
    void commandNeedsOperatorAndNamesCaller(String action) {
        var path = "/jobs/backup/" + action;
        var body = "{\"reason\":\"test\"}";
        post(path, body).spec(problem(401));

        var response = given(service()).auth().oauth2(TOKEN).body(body).post(path);

        assertThat(response.jsonPath().<String, Object>getMap("").keySet())
                .isEqualTo(action.equals("run") ? Set.of("job", "run") : Set.of("job"));
        assertThat(jobs.lastCommand()).startsWith(action + " backup by 127.0.0.1 token=");
    }
}
