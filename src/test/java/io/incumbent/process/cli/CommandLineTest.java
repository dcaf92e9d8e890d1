package io.incumbent.process.cli;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;

import io.incumbent.Extended;
import io.incumbent.cli.StubApi;
import io.incumbent.cli.TestCli;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests the {@code migrate}, {@code status} and {@code smoke-test} commands against two instances whose schema is
 * managed externally.
 */
@NeedsProcesses
@Extended
class CommandLineTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int HEALTHY = 0;
    private static final int UNHEALTHY = 1;

    private static final String SECRET = "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz";
    private static final String OTHER_SECRET = "whsec_OTg3NjU0MzIxMDk4NzY1NDMyMTA5ODc2";

    private static PostgresServer postgres;
    private static RedisServer redis;
    private static InstanceCluster cluster;

    @BeforeAll
    static void startInstancesAndMigrateSchema() throws Exception {
        postgres = PostgresServer.startDurable(); // The migration logs a warning if the server is not durable.
        redis = RedisServer.start();
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis),
                Map.of(
                        "INCUMBENT_SCHEMA_MODE", "external",
                        "INCUMBENT_SIGNALS_AUTHENTICATION", "standard-webhooks",
                        "INCUMBENT_SIGNALS_SECRETS", SECRET,
                        "INCUMBENT_DISPATCH_AUTHENTICATION", "none")));
        var instance = cluster.start();
        cluster.start();
        Awaitility.await("the instance is waiting for the schema")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> given(at(instance.httpPort())).get("/health/db").path("message"),
                        containsString("incumbent migrate"));
        given(at(instance.httpPort())).get("/health/db").then().statusCode(503);
        assertThat(startupProbeStatus(instance)).isEqualTo(503);

        var job = cluster.run(Map.of(), "migrate");

        assertThat(job.awaitExit()).as(() -> cluster.log(job)).isZero();
        assertThat(cluster.log(job)).contains("READY").doesNotContain("Listening on", " WARN ", " ERROR ");
        cluster.awaitLeader();
        assertThat(startupProbeStatus(instance)).isEqualTo(200);
    }

    private static int startupProbeStatus(InstanceProcess instance) {
        return cluster.client().status(instance.managementPort(), "/q/health/started");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        redis.close();
        postgres.close();
    }

    @Test
    void migrateExitsWithOneLineErrorOnPermanentFailure() throws Exception {
        var job = cluster.run(Map.of("INCUMBENT_DATABASE_URL", postgres.url("missing")), "migrate");

        assertThat(job.awaitExit()).isEqualTo(1);
        assertThat(cluster.log(job)).contains(" key=incumbent.database.url").doesNotContain("\tat ");
    }

    @Test
    void instanceExitsAfterDatabaseTimeout() throws Exception {
        var instance = cluster.run(Map.of(
                "INCUMBENT_DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/x",
                "INCUMBENT_SCHEMA_GIVE_UP_AFTER", "1s",
                "INCUMBENT_SCHEMA_MAX_BACKOFF", "300ms"));

        assertThat(instance.awaitExit()).isEqualTo(1);
        assertThat(cluster.log(instance))
                .contains("incumbent.schema.give-up-after")
                .doesNotContain("\tat ");
    }

    @Test
    void statusCommandDetectsFrozenInstance() throws Exception {
        var leader = cluster.awaitLeader();
        var standby = cluster.others(leader).getFirst();

        assertThat(runStatusCommand("QUARKUS_MANAGEMENT_PORT", leader.managementPort()))
                .isEqualTo(HEALTHY);
        assertThat(runStatusCommand("_PROD_QUARKUS_MANAGEMENT_PORT", standby.managementPort()))
                .as("the command resolves settings the same way as the instance")
                .isEqualTo(HEALTHY);

        standby.pause();
        assertThat(runStatusCommand("QUARKUS_MANAGEMENT_PORT", standby.managementPort()))
                .isEqualTo(UNHEALTHY);
        standby.resume();
    }

    /**
     * Runs the health check, asserts that it prints nothing, and returns its exit code. The environment includes a
     * misspelled setting, which the health check must ignore.
     */
    private static int runStatusCommand(String variable, int port) throws Exception {
        var command = cluster.run(
                Map.of(
                        variable,
                        Integer.toString(port),
                        "QUARKUS_MANAGEMENT_HOST",
                        "0.0.0.0",
                        "INCUMBENT_ELECTION_TTLL",
                        "5s"),
                "status",
                "--quiet");
        int code = command.awaitExit();
        assertThat(cluster.log(command)).isEmpty();
        return code;
    }

    @Test
    void signatureSmokeTestsPassAgainstRunningInstance() throws Exception {
        var leader = cluster.awaitLeader();
        // Configure two secrets, as a user would during a secret rotation.
        var settings = Map.of(
                "SMOKE_TEST_SERVICE",
                "127.0.0.1",
                "SMOKE_TEST_PORT",
                Integer.toString(leader.httpPort()),
                "SMOKE_TEST_SECRETS",
                OTHER_SECRET + "," + SECRET,
                "SMOKE_TEST_TIMEOUT",
                "60s");

        assertThat(runSmokeTest("signed-signal", settings)).startsWith("passed: signed-signal");
        assertThat(runSmokeTest("unsigned-signal", settings)).startsWith("passed: unsigned-signal");
    }

    /** Runs a smoke test and returns its output. */
    private static String runSmokeTest(String name, Map<String, String> settings) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        assertThat(TestCli.run(List.of("smoke-test", name), settings, stream, stream))
                .isPresent();
        return output.toString(StandardCharsets.UTF_8);
    }

    /** The HTTP client of the native binary has different defaults than that of the JVM. */
    @Test
    void neverRepeatsChangeWhoseResponseWasLost() throws Exception {
        try (var api = new StubApi().respond("/leadership/step-down", StubApi.NO_RESPONSE, "")) {
            var command = cluster.run(Map.of(), "step-down", "--url", "127.0.0.1:" + api.port());

            assertThat(command.awaitExit()).isEqualTo(4);
            assertThat(api.requests())
                    .filteredOn(request -> request.startsWith("POST"))
                    .hasSize(1);
        }
    }
}
