package io.incumbent.process.monitoring;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.process.monitoring.ObservedGroups.CRASHING;
import static io.incumbent.process.monitoring.ObservedGroups.FAILED;
import static io.incumbent.process.monitoring.ObservedGroups.OVERDUE;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.api.access.Endpoints;
import io.incumbent.api.http.OpenApiSchemas;
import io.incumbent.documentation.Document;
import io.incumbent.monitoring.PrometheusServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.restassured.response.Response;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code incumbent groups} and {@code incumbent observe} against real jobs, programs and a real Prometheus. */
@Tag("programs")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ObserverTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOKEN = "token-of-an-operator";

    @Test
    void singlesOutGroupsThatNeedAttention(@TempDir Path directory) throws IOException {
        var tokens = Files.writeString(directory.resolve("operators"), TOKEN);
        try (var groups = new ObservedGroups()) {
            groups.populate();
            var observer = groups.observe(Map.of(
                    "INCUMBENT_DISPATCH_AUTHENTICATION",
                    "bearer",
                    "INCUMBENT_DISPATCH_BEARER_TOKENS",
                    "token-of-some-worker",
                    "INCUMBENT_ACCESS_OPERATORS_FILE",
                    tokens.toString()));
            try (var prometheus = PrometheusServer.start(List.of(observer.managementPort()))) {
                checkCommand(groups);
                checkListAgreesWithEachStatus(observer);
                checkAccess(observer);
                checkAlerts(prometheus);
            }
            checkMetrics(observer);
            assertThat(groups.cluster.log(observer)).doesNotContain("Redis", "runtime profile");
            checkDeadLetters(groups, observer);
            checkJobs(groups, observer);
            checkRetirement(groups, observer);
            checkStatementCount(groups, observer);
            checkDatabaseOutage(groups, observer);
        }
    }

    private static void checkCommand(ObservedGroups groups) throws IOException {
        assertThat(groups.cluster.execute(ObservedGroups.observerSettings(), 2, "groups", "--check"))
                .containsPattern("""
                        backup +idle +job_overdue .*exit code 0.*
                        billing +idle +job_failed .*exit code 3.*
                        trader +degraded +work_failing .*
                        bot +no_standby +-""")
                .contains("Groups that need attention (3 of 20):");
        var json = new JsonObject(groups.cluster.execute(ObservedGroups.observerSettings(), 0, "groups", "-o", "json"));
        assertThat(json.getJsonArray("groups")).hasSize(20);
        new OpenApiSchemas().assertMatches("GroupList", json);
    }

    private static void checkListAgreesWithEachStatus(InstanceProcess observer) {
        List<Map<String, Object>> entries = get(observer, "/groups").path("groups");
        assertThat(entries).hasSize(20).allSatisfy(entry -> {
            var status = get(observer, "/groups/" + entry.get("group") + "/status")
                    .jsonPath()
                    .getMap("");
            for (var field : List.of("state", "title", "problems", "leader", "standbys", "job")) {
                assertThat(status).containsEntry(field, entry.get(field));
            }
            assertThat(status.get("deliveries")).isNotNull();
        });
        assertThat(get(observer, "/groups/billing/leadership/history")
                        .jsonPath()
                        .getList("history.run.exitCode"))
                .contains(3);
        get(observer, "/groups/unknown/status").then().statusCode(404);
    }

    /** Not even an operator can reach an instance's endpoints. */
    private static void checkAccess(InstanceProcess observer) {
        for (var path : List.of("/groups", "/groups/bot/status", "/groups/bot/leadership/history")) {
            given(at(observer.httpPort())).get(path).then().statusCode(401);
        }
        for (var endpoint : Endpoints.MAIN.all()) {
            if (!Endpoints.OBSERVER.all().contains(endpoint)) {
                given(at(observer.httpPort()))
                        .auth()
                        .oauth2(TOKEN)
                        .request(endpoint.method().name(), endpoint.path().replaceAll("[{}]", ""))
                        .then()
                        .statusCode(404);
            }
        }
        given(at(observer.managementPort())).get("/q/health/ready").then().statusCode(404);
    }

    private static void checkAlerts(PrometheusServer prometheus) {
        await("the alerts fire")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(prometheus.query("ALERTS{alertstate='firing'}"))
                        .map(alert -> alert.at("/metric/alertname").asText() + " "
                                + alert.at("/metric/group").asText())
                        .containsExactlyInAnyOrder(
                                "IncumbentJobFailed " + FAILED,
                                "IncumbentJobOverdue " + OVERDUE,
                                "IncumbentWorkFailing " + CRASHING));
    }

    private static void checkMetrics(InstanceProcess observer) {
        var section = Document.read(Path.of("docs/reference/metrics.md"))
                .text()
                .replaceFirst("(?s).*## Observer(.*?)## .*", "$1");
        var metrics = scrape(observer);

        assertThat(metricNames(metrics)).isEqualTo(metricNames(section));
        assertThat(metrics.lines().filter(line -> line.matches("incumbent_group_needs_attention.* 1.0")))
                .hasSize(3);
        assertThat(metrics).containsPattern("incumbent_job_last_exit_code\\{group=\"billing\",?} 3.0");
    }

    private static Set<String> metricNames(String text) {
        return Pattern.compile("incumbent_\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    /** An old dead letter needs attention until it is gone, but leaves the state of its group unchanged. */
    private static void checkDeadLetters(ObservedGroups groups, InstanceProcess observer) throws IOException {
        var attention = "incumbent_group_needs_attention\\{group=\"report\",?} ";
        groups.insertOldDeadLetter("report");

        assertThat(groups.cluster.execute(ObservedGroups.observerSettings(), 2, "groups", "--check"))
                .containsPattern("report +idle +dead_letters ")
                .contains("Groups that need attention (4 of 20):");
        await("the dead letter is reported")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(scrape(observer)).containsPattern(attention + "1.0"));
        new OpenApiSchemas()
                .assertMatches(
                        "GroupList", new JsonObject(get(observer, "/groups").asString()));
        checkListAgreesWithEachStatus(observer);

        groups.execute("UPDATE deliveries SET status = 'COMPLETED'");

        await("the problem is resolved")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(scrape(observer)).containsPattern(attention + "0.0"));
    }

    /** The observer's role can list jobs and runs. Output and commands need the role of the instances. */
    private static void checkJobs(ObservedGroups groups, InstanceProcess observer) throws IOException {
        groups.execute("""
                INSERT INTO schedules (group_name, name, expression, fired_until, kind, loaded_at, failed_at)
                VALUES ('bot', 'prune', '@daily UTC', now(), 'cron', now(), now());
                INSERT INTO job_runs (group_name, job, due_at, result, started_at, output_bytes)
                VALUES ('bot', 'prune', now(), 'failed', now(), 9);
                INSERT INTO job_outputs SELECT id, group_name, job, false, 'disk full' FROM job_runs""");

        assertThat(get(observer, "/runs?result=failed").jsonPath().getList("runs.job"))
                .containsExactly("prune", FAILED);
        assertThat(get(observer, "/groups/bot/jobs").jsonPath().getList("jobs.failed"))
                .containsExactly(true);
        var id = get(observer, "/groups/bot/runs").jsonPath().getLong("runs[0].id");
        assertThat(get(observer, "/groups/bot/runs/" + id + "/output").asString())
                .contains("SELECT on job_outputs");
        var command = given(at(observer.httpPort())).auth().oauth2(TOKEN).post("/groups/bot/jobs/prune/run");
        assertThat(command.asString()).contains("read-only access");

        var withoutGroup = Map.of("INCUMBENT_ELECTION_GROUP", "");
        assertThat(groups.cluster.execute(withoutGroup, 0, "logs", "prune")).contains("in group bot", "disk full");
        groups.cluster.execute(withoutGroup, 0, "jobs", "suspend", "prune", "--reason", "no space");
        assertThat(get(observer, "/groups/bot/status").jsonPath().getString("reason"))
                .contains("Job prune (reason: no space) is suspended.");
    }

    private static void checkRetirement(ObservedGroups groups, InstanceProcess observer) throws IOException {
        groups.execute(
                "CREATE ROLE application LOGIN",
                "SET incumbent.role_name = 'application';"
                        + Files.readString(Path.of("deploy/postgresql/grants.sql"))
                                .replace("\\set", "--"));
        groups.cluster.execute(Map.of("INCUMBENT_DATABASE_USERNAME", "application"), 0, "retire", "--group", OVERDUE);

        await("the group is gone")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(scrape(observer))
                        .contains("group=\"billing\"")
                        .doesNotContain("group=\"backup\""));
        get(observer, "/groups/backup/status").then().statusCode(404);

        groups.runJob(OVERDUE, "1d", 0);
        assertThat(get(observer, "/groups/backup/status").jsonPath().getList("runs"))
                .hasSize(1);
    }

    private static void checkStatementCount(ObservedGroups groups, InstanceProcess observer) {
        groups.copySuccessfulJob(16, 995);
        groups.execute("CREATE EXTENSION pg_stat_statements", "SELECT pg_stat_statements_reset()");

        // Scrapes that still return the previous reading run no statements.
        await("a scrape includes all groups")
                .atMost(TIMEOUT)
                .until(() -> scrape(observer)
                                .lines()
                                .filter(line -> line.startsWith("incumbent_group_state"))
                                .count()
                        == 1000);

        assertThat(groups.cluster.rows("SELECT sum(calls) FROM pg_stat_statements"
                        + " WHERE userid = 'incumbent_observer'::regrole AND query ~ 'group_name'"))
                .containsExactly("12");
    }

    private static void checkDatabaseOutage(ObservedGroups groups, InstanceProcess observer) throws IOException {
        groups.postgres.stop();

        await("the outage is reported")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(scrape(observer))
                        .contains("incumbent_observer_database_up 0.0")
                        .doesNotContain("group="));
        get(observer, "/groups").then().statusCode(503);
        given(at(observer.managementPort())).get("/q/health/live").then().statusCode(200);

        assertThat(groups.cluster.execute(Map.of(), 3, "groups", "--check")).contains("cannot read the groups");

        groups.postgres.startAgain();
        await("the observer recovers")
                .atMost(TIMEOUT)
                .until(() -> get(observer, "/groups").statusCode() == 200);
        var managementPort = Map.of("QUARKUS_MANAGEMENT_PORT", String.valueOf(observer.managementPort()));
        groups.cluster.execute(
                InstanceCluster.withOverrides(ObservedGroups.observerSettings(), managementPort),
                0,
                "status",
                "--quiet");
    }

    private static Response get(InstanceProcess observer, String path) {
        return given(at(observer.httpPort())).auth().oauth2(TOKEN).get(path);
    }

    private static String scrape(InstanceProcess observer) {
        return given(at(observer.managementPort())).get("/q/metrics").asString();
    }
}
