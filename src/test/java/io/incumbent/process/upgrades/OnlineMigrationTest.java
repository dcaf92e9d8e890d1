package io.incumbent.process.upgrades;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.api.http.Requests;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a blocked schema migration does not disturb the current leader. The migration waits for a lock on the
 * leadership table that a reader, such as pg_dump, is holding.
 */
@NeedsProcesses
@Extended
class OnlineMigrationTest {

    /** These attempts take about twice the TTL, so leadership would lapse if they blocked the renewals. */
    private static final int MIN_MIGRATION_ATTEMPTS = 16;

    @Test
    void blockedMigrationDoesNotInterruptLeadership() throws Exception {
        var postgres = PostgresServer.shared();
        var url = postgres.newDatabase();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.STALL_TOLERANT_TIMINGS,
                        InstanceCluster.storeEnvironment(postgres, url, redis)));
                var reader = PostgresServer.connect(url)) {
            var leader = cluster.start();
            long term = cluster.leaderTerm(cluster.awaitLeader());
            // Forget the migration that locks the instances' table, so that the next instance tries to apply it again.
            PostgresServer.execute(url, "DELETE FROM incumbent_schema_history WHERE version::int >= 31");
            // The objects of later migrations would otherwise count as name conflicts.
            PostgresServer.execute(
                    url,
                    "DROP TABLE job_outputs, job_runs, schedule_hosts, selected_signals, signal_operations",
                    "DROP FUNCTION incumbent_body_values",
                    "DROP INDEX leadership_history_unsuccessful");
            reader.setAutoCommit(false);
            reader.createStatement().execute("SELECT FROM instance_metadata");

            var upgradedInstance = cluster.start(Map.of("INCUMBENT_SCHEMA_MAX_BACKOFF", "500ms"));
            await("repeated migration attempts")
                    .atMost(Duration.ofMinutes(3))
                    .ignoreExceptionsInstanceOf(ConnectException.class)
                    .until(() -> attempts(upgradedInstance) > MIN_MIGRATION_ATTEMPTS);

            assertThat(cluster.log(upgradedInstance)).contains("lock timeout");
            assertThat(cluster.leaderTerm(leader)).isEqualTo(term);
            assertThat(LeadershipStoreFixture.rows(url, "SELECT term FROM leadership_gap WHERE term >= " + term))
                    .as("gaps in leadership")
                    .isEmpty();
        }
    }

    /** Returns how many times the instance has tried to connect and migrate. */
    private static int attempts(InstanceProcess instance) {
        return given(Requests.at(instance.httpPort())).get("/health/db").path("attempts");
    }
}
