package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeaderAudit;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Switches a running group from Redis to PostgreSQL and back, as described in {@code docs/operations/redis.md}. */
@Timeout(400)
@NeedsProcesses
@Extended
class LeaseStoreSwitchTest {

    @Test
    void rollingSwitchNeverYieldsTwoLeaders() throws Exception {
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var audit = new LeaderAudit()) {
            var database = postgres.newDatabase();
            try (var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
                var leader = start(cluster, audit, "redis");
                long term = awaitTermAbove(audit, 0);
                assertThat(hasLeaseRow(database)).isFalse();

                for (var leaseStore : List.of("postgresql", "redis")) {
                    var successor = start(cluster, audit, leaseStore);
                    if (leaseStore.equals("redis")) {
                        // The standby must confirm its availability even though Redis never rejects its bids.
                        cluster.awaitStandbys(1);
                        cluster.execute(Map.of(), 0, "transfer", cluster.id(successor));
                    }
                    stop(cluster, leader);
                    leader = cluster.awaitLeader();
                    assertThat(leader).isSameAs(successor);
                    assertThat(hasLeaseRow(database)).isTrue();
                    term = awaitTermAbove(audit, term);
                }

                audit.checkHistory(cluster.awaitHistory(leader, 3));
                assertThat(audit.violations()).as(cluster::logs).isEmpty();
            }
        }
    }

    private static InstanceProcess start(InstanceCluster cluster, LeaderAudit audit, String leaseStore)
            throws IOException {
        var instance = cluster.start(Map.of(InstanceCluster.LEASE_STORE, leaseStore));
        audit.watch(instance);
        cluster.awaitLeader();
        return instance;
    }

    private static void stop(InstanceCluster cluster, InstanceProcess instance) {
        instance.stop();
        assertThat(instance.exit()).succeedsWithin(InstanceCluster.START_TIMEOUT);
        cluster.kill(instance);
    }

    /** Waits until the audit has observed a leader with a higher term than the given one, and returns its term. */
    private static long awaitTermAbove(LeaderAudit audit, long previous) {
        return Awaitility.await("a term above " + previous)
                .atMost(InstanceCluster.START_TIMEOUT)
                .until(audit::highestTerm, term -> term > previous);
    }

    private static boolean hasLeaseRow(String database) throws SQLException {
        try (var connection = PostgresServer.connect(database);
                var rows = connection.createStatement().executeQuery("SELECT FROM leadership_lease")) {
            return rows.next();
        }
    }
}
