package io.incumbent.process;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A group of processes with stores of its own, which a test operates through the HTTP API. */
public final class OperatedGroup implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Incumbent does not connect as a superuser, so that privileges apply to it. */
    private static final String ROLE = "application";

    private static final String TOKEN = "token-of-an-operator";

    public final PostgresServer postgres = PostgresServer.start();
    public final RedisServer redis = RedisServer.start();
    public final InstanceCluster cluster;
    private final String database = postgres.url(ROLE);

    public OperatedGroup(Path directory, String leaseStore, Map<String, String> settings) throws IOException {
        PostgresServer.execute(
                postgres.url(), "CREATE ROLE application LOGIN", "CREATE DATABASE application OWNER application");
        var tokens = Files.writeString(directory.resolve("operators"), TOKEN);
        var environment = new HashMap<>(InstanceCluster.storeEnvironment(postgres, database, redis));
        environment.put("INCUMBENT_DATABASE_USERNAME", ROLE);
        environment.put("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString());
        environment.put(InstanceCluster.LEASE_STORE, leaseStore);
        environment.putAll(settings);
        cluster = InstanceCluster.of(environment);
    }

    /** Runs statements as the superuser. */
    public void execute(String... statements) {
        PostgresServer.execute(database, statements);
    }

    public List<String> rows(String query) {
        return LeadershipStoreFixture.rows(database, query);
    }

    /** Returns why each verified term ended, or "null" for the current one. */
    public List<String> endReasons() {
        return rows("SELECT lost_reason FROM leadership_history"
                + " WHERE lost_reason IS DISTINCT FROM 'unverified' ORDER BY term");
    }

    public Response post(InstanceProcess instance, String path, Map<String, Object> body) {
        return given(at(instance.httpPort()))
                .auth()
                .oauth2(TOKEN)
                .contentType(ContentType.JSON)
                .body(body)
                .post(path);
    }

    public Response stepDown(InstanceProcess instance, int cooldownSeconds) {
        return post(instance, "/leadership/step-down", Map.of("forSeconds", cooldownSeconds));
    }

    public void awaitLeadership(InstanceProcess instance) {
        await("the instance is the leader")
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster.leaders()).as(cluster::logs).containsExactly(instance));
    }

    /** Waits until the instance could take over. */
    public void awaitStandby(InstanceProcess instance) {
        await("the instance is a standby")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(rows("SELECT instance FROM instances WHERE may_take_over"))
                        .as(cluster::logs)
                        .contains(cluster.view(instance).orElseThrow().instance()));
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        redis.close();
        postgres.close();
    }
}
