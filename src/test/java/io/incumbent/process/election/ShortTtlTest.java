package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a real process tells the timings that the user has set from the defaults, and derives only the latter. */
@NeedsProcesses
@Extended
class ShortTtlTest {

    @Test
    void derivesUnsetTimingsAndKeepsOneThatIsSetUnderItsFormerName() throws Exception {
        var postgres = PostgresServer.shared();
        try (var cluster = InstanceCluster.of(Map.of(
                "INCUMBENT_DATABASE_URL", InstanceCluster.migratedDatabase(postgres),
                "INCUMBENT_DATABASE_USERNAME", postgres.user(),
                "INCUMBENT_ELECTION_LEASE_STORE", "postgresql",
                "INCUMBENT_ELECTION_TTL", "3s",
                "INCUMBENT_ELECTION_RENEW_INTERVAL", "1200ms"))) {
            cluster.awaitLeadership(cluster.start());

            assertThat(cluster.rows("SELECT concat_ws(' ', ttl, heartbeat, margin) FROM instance_metadata"))
                    .containsExactly("00:00:03 00:00:01.2 00:00:00.333");
        }
    }
}
