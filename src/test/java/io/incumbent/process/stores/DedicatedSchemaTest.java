package io.incumbent.process.stores;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verifies that {@code incumbent.schema.name} reaches every connection of a real instance. */
@NeedsProcesses
@Extended
class DedicatedSchemaTest {

    @Test
    void electsLeaderAndServesQueriesInConfiguredSchema() throws Exception {
        var postgres = PostgresServer.shared();
        var url = postgres.newDatabase();
        PostgresServer.execute(url, "CREATE TABLE leadership (theirs int)", "CREATE TABLE instances (theirs int)");
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, url, redis))) {
            var instance = cluster.start(Map.of("INCUMBENT_SCHEMA_NAME", "elections"));

            // An election needs the setup connection, the coordination pool and a fresh connection.
            cluster.awaitLeader();

            await("the traffic pool reads the instances")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .untilAsserted(() -> given(at(instance.httpPort()))
                            .get("/instances")
                            .then()
                            .statusCode(200));
            assertThat(LeadershipStoreFixture.rows(url, "SELECT group_name FROM elections.leadership"))
                    .hasSize(1);
        }
    }
}
