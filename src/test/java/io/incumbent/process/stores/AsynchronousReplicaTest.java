package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("programs")
@NeedsProcesses
class AsynchronousReplicaTest {

    @Test
    void warnsAtStartupIfLeaderRidesThroughRedisOutages() throws Exception {
        try (var primary = PostgresServer.start();
                var _ = primary.standby();
                var redis = RedisServer.start();
                var cluster =
                        InstanceCluster.of(InstanceCluster.stableEnvironment(primary, primary.newDatabase(), redis))) {
            cluster.awaitRows("SELECT state FROM pg_stat_replication", "streaming");
            var instance = cluster.start(Map.of("INCUMBENT_ELECTION_REDIS_OUTAGE", "ride-through"));

            Awaitility.await()
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.log(instance))
                            .containsPattern("WARN.*incumbent.election.redis-outage=step-down"));
        }
    }
}
