package io.incumbent.election.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.InstanceHeartbeatConfig;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the leader deletes expired election data in fenced transactions. */
@Timeout(60)
@NeedsServers
class HistoryRetentionJobTest {

    private static final String COUNT_EXPIRED =
            "SELECT count(*) FROM leadership_history WHERE lost_at < now() - interval '1 year'";

    private String url = "";
    private FencedTestLeadership leader;

    @BeforeEach
    void setUp() {
        url = LeadershipStoreFixture.create().url;
        PostgresServer.execute(
                url,
                "INSERT INTO leadership_history SELECT 'orders', t, 'x/1', 'x', 'h', now() - interval '500 days',"
                        + " 'elected', now() - interval '400 days', 'expired' FROM generate_series(1, 1200) t",
                "INSERT INTO instance_metadata"
                        + " (can_consent, instance, group_name, hostname, version, last_heartbeat_at)"
                        + " SELECT false, 'i-' || n, 'orders', 'h', '1', now() - interval '2 days'"
                        + " FROM generate_series(1, 700) n");
        leader = FencedTestLeadership.at(url, "a");
        leader.acquireLeadership();
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void leaderDeletesAllExpiredRowsInBatches() throws Exception {
        retentionJob(leader).run(_ -> false);

        assertThat(leader.rows(COUNT_EXPIRED)).containsExactly("0");
        assertThat(leader.rows("SELECT instance FROM instance_metadata")).containsExactly("a");
        assertThat(leader.rows("SELECT term FROM leadership_history")).containsExactly("1201");
    }

    @Test
    void stopsAfterOneBatchDuringShutdown() throws Exception {
        retentionJob(leader).run(_ -> true);

        assertThat(leader.rows(COUNT_EXPIRED)).containsExactly("700");
    }

    @Test
    void shortLivedLeaderDeletesOldestBatch() {
        retentionJob(leader).deleteOneBatch();

        assertThat(leader.rows("SELECT min(term) FROM leadership_history")).containsExactly("501");
        assertThat(leader.rows("SELECT count(*) FROM instance_metadata")).containsExactly("201");
    }

    @Test
    void standbyAndStaleLeaderDeleteNothing() throws Exception {
        try (var successor = FencedTestLeadership.at(url, "b")) {
            retentionJob(successor).run(_ -> false);
            assertThat(leader.rows(COUNT_EXPIRED)).containsExactly("1200");
            successor.acquireLeadership();

            retentionJob(leader).run(_ -> false);

            assertThat(leader.rows(COUNT_EXPIRED)).containsExactly("1200");
            retentionJob(successor).run(_ -> false);
            assertThat(leader.rows(COUNT_EXPIRED)).containsExactly("0");
        }
    }

    @Test
    void retriesFailedBatchOnNextRun() throws Exception {
        leader.execute(
                "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no''; END'",
                "CREATE TRIGGER refuse BEFORE DELETE ON instance_metadata FOR EACH ROW EXECUTE FUNCTION refuse()");

        retentionJob(leader).run(_ -> false);

        assertThat(leader.rows(COUNT_EXPIRED))
                .as("rows after the whole batch was rolled back")
                .containsExactly("1200");
        leader.execute("DROP TRIGGER refuse ON instance_metadata");
        retentionJob(leader).run(_ -> false);
        assertThat(leader.rows(COUNT_EXPIRED)).containsExactly("0");
    }

    @Test
    void reportsShortestRetentionPeriod() {
        assertThat(retention(leader).shortestRetention()).isEqualTo(Duration.ofDays(1));
    }

    private static HistoryRetentionJob retentionJob(FencedTestLeadership instance) {
        return new HistoryRetentionJob(instance, retention(instance));
    }

    private static HistoryRetention retention(FencedTestLeadership instance) {
        return new HistoryRetention(
                instance.identity(),
                TestConfig.of(HistoryConfig.class, Map.of()),
                TestConfig.of(InstanceHeartbeatConfig.class, Map.of()));
    }
}
