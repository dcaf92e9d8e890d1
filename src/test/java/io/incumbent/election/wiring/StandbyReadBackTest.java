package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@NeedsServers
class StandbyReadBackTest {

    @Test
    void replicaCannotVerifyClaimOrRenewTerm() {
        try (var server = PostgresServer.start()) {
            var store = LeadershipStoreFixture.on(server);
            var leader = store.instance("a");
            var term = leader.claimOrFail(1).term();
            var replica = server.standby();
            var onReplica = new Instance(
                    replica.url(store.url), leader.identity, LeadershipStoreFixture.TTL, Duration.ofSeconds(30));
            await().until(() -> onReplica.readBack() instanceof VerifyResponse.Failed);

            assertThatThrownBy(() -> onReplica.claim(2, Term.NONE)).hasMessageContaining("read-only");
            assertThatThrownBy(() -> onReplica.renew(1, term)).hasMessageContaining("read-only");
        }
    }
}
