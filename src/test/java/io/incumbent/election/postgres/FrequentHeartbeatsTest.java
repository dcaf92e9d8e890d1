package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.history.GroupSnapshotQuery;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.status.Roles;
import io.incumbent.platform.config.Identities;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The instances have a TTL of 30 minutes, a renew interval of 10 minutes, and become stale after two hours. */
@Timeout(60)
@NeedsServers
class FrequentHeartbeatsTest {

    private static LeadershipStoreFixture store;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clearStore() {
        store.clear();
    }

    @Test
    void standbyIsUnavailableAfterOneTtlUntilItPollsAgain() throws SQLException {
        var standby = register("a");
        ageHeartbeats("29 min");
        assertThat(standbys()).isOne();

        ageHeartbeats("2 min");
        assertThat(standbys()).isZero();

        standby.readCommands();
        assertThat(standbys()).isOne();
    }

    @Test
    void crashedLeaderIsNotCountedAsStandbyAfterTakeover() throws SQLException {
        var crashed = register("a");
        crashed.claimOrFail(1);
        store.advanceTime("30 min");
        store.execute("UPDATE leadership_history SET gained_at = gained_at - interval '30 min'");
        ageHeartbeats("25 min");
        register("b").claimOrFail(1);
        assertThat(standbys()).isZero();

        crashed.readCommands();
        assertThat(standbys()).isOne();
    }

    @Test
    void pollDoesNotExtendSuccessorConfirmation() {
        var standby = register("a");
        store.execute("UPDATE instance_metadata SET stands_by_for = 7");
        var query = "SELECT stands_by_for, last_heartbeat_at > now() - interval '5 min' FROM instance_metadata";

        ageHeartbeats("6 min");
        standby.readCommands();
        assertThat(store.rows(query)).containsExactly("7 f");

        ageHeartbeats("5 min");
        standby.readCommands();
        assertThat(store.rows(query)).containsExactly("null t");
    }

    @Test
    void pollDoesNotWaitForLockedRow() throws SQLException {
        var standby = register("a");
        try (var other = PostgresServer.connect(store.url);
                var statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("SELECT FROM instance_metadata FOR UPDATE");

            assertThat(standby.readCommands().cordoned()).isFalse();
        }
    }

    @Test
    void pollCommitsAsynchronously() {
        var isolated = LeadershipStoreFixture.create();
        var standby = isolated.instance("a");
        assertThat(standby.register()).isPresent();
        isolated.recordCommitModes();
        isolated.execute(
                """
                CREATE CONSTRAINT TRIGGER at_commit AFTER UPDATE ON instance_metadata
                    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION record()
                """,
                "ALTER ROLE CURRENT_USER IN DATABASE %s SET synchronous_commit = on"
                        .formatted(isolated.rows("SELECT quote_ident(current_database())")
                                .getFirst()));

        standby.readCommands();

        assertThat(isolated.recordedCommitModes()).containsExactly("off");
    }

    private static Instance register(String id) {
        var identity = Identities.registered(LeadershipStoreFixture.GROUP, id, "host", "1.2.3");
        var instance = new Instance(store.url, identity, Duration.ofMinutes(30), Duration.ofHours(2));
        assertThat(instance.register()).isPresent();
        return instance;
    }

    private static void ageHeartbeats(String interval) {
        store.execute(
                "UPDATE instance_metadata SET last_heartbeat_at = last_heartbeat_at - interval '" + interval + "'");
    }

    private static int standbys() throws SQLException {
        try (var connection = PostgresServer.connect(store.url)) {
            var snapshot = GroupSnapshotQuery.readWithoutStaleInstances(connection, LeadershipStoreFixture.GROUP);
            return new Roles(snapshot, Optional.empty()).standbys();
        }
    }
}
