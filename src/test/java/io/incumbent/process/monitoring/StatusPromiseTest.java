package io.incumbent.process.monitoring;

import static io.incumbent.process.InstanceCluster.START_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the status with reality. After each incident, the test reads whether the status promises a failover, kills
 * the leader, and watches whether the standby takes over.
 */
@NeedsProcesses
@NeedsOpenssl
@Extended
class StatusPromiseTest {
    private static final int SLICES = 11;
    private static final String AVAILABLE = "Standby";
    private static final String NO_HEARTBEAT = "No heartbeat";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** A store check, and the retries after which it would be reported, take this many renew intervals. */
    private static final int RENEWALS_UNTIL_REPORT = 14;

    /**
     * The incident, whom it affects, the standby's role label as a pattern, and whether the standby takes over. A
     * standby that cannot open a new connection to Redis still takes over on an open one, but that is not promised.
     */
    private static final String TABLE = """
            POSTGRES_PASSWORD_ROTATED                      | standby | PostgreSQL error: password-refused     | no
            POSTGRES_PASSWORD_ROTATED                      | all     | PostgreSQL error: password-refused     | no
            POSTGRES_PASSWORD_ROTATED_AND_CONNECTIONS_LOST | standby | No heartbeat                           | no
            POSTGRES_LOGIN_DISABLED                        | standby | PostgreSQL error: user-refused         | no
            POSTGRES_CONNECTION_LIMIT_REACHED              | standby | PostgreSQL error: too-many-connections | no
            POSTGRES_HISTORY_GRANT_REVOKED                 | standby | PostgreSQL error: rights-missing       | no
            POSTGRES_HISTORY_GRANT_REVOKED                 | all     | PostgreSQL error: rights-missing       | no
            POSTGRES_TERM_GRANT_REVOKED                    | standby | PostgreSQL error: rights-missing       | no
            POSTGRES_LEASE_GRANT_REVOKED                   | standby | PostgreSQL error: rights-missing       | no
            POSTGRES_ADDRESS_CHANGED                       | standby | PostgreSQL error: unreachable          | no
            POSTGRES_ADDRESS_CHANGED                       | all     | PostgreSQL error: unreachable          | no
            POSTGRES_ADDRESS_LEADS_TO_REPLICA              | standby | PostgreSQL error: read-only            | no
            POSTGRES_READ_ONLY                             | standby | PostgreSQL error: read-only            | no
            POSTGRES_READ_ONLY                             | all     | PostgreSQL error: read-only            | no
            POSTGRES_RESTARTED                             | server  | Standby                                | yes
            REDIS_PASSWORD_ROTATED                         | standby | Redis error: password-refused          | yes
            REDIS_PASSWORD_ROTATED                         | all     | Redis error: password-refused          | yes
            REDIS_PASSWORD_ROTATED_AND_CONNECTIONS_LOST    | standby | Redis error: password-refused          | no
            REDIS_SET_DENIED                               | standby | Redis error: rights-missing            | no
            REDIS_SET_DENIED                               | all     | Redis error: rights-missing            | no
            REDIS_HSET_DENIED                              | standby | Redis error: rights-missing            | no
            REDIS_ADDRESS_WRONG                            | standby | Redis error: (connection-closed|tls-failed) | no
            REDIS_ADDRESS_WRONG                            | all     | Redis error: (connection-closed|tls-failed) | no
            REDIS_ADDRESS_LEADS_TO_REPLICA                 | standby | Redis error: read-only                 | no
            REDIS_READ_ONLY                                | server  | Redis error: read-only                 | no
            REDIS_OUT_OF_MEMORY                            | server  | Redis error: out-of-memory             | no
            CA_FILE_REPLACED                               | standby | \\w+ error: certificate-untrusted      | no
            CERTIFICATE_REPLACED                           | server  | \\w+ error: certificate-untrusted      | no
            CONNECTIONS_LOST                               | all     | Standby                                | yes
            POSTGRES_FENCE_LOCK_HELD                       | server  | PostgreSQL error: locked               | no
            """;

    record Row(StoreIncident incident, String affected, String roleLabel, boolean takesOver) {
        static Row parse(String line) {
            var cells = line.split(" +\\| ", -1);
            return new Row(StoreIncident.valueOf(cells[0]), cells[1], cells[2], cells[3].equals("yes"));
        }
    }

    static List<Row> rows() {
        return Slice.of(TABLE.lines().map(Row::parse).toList(), SLICES);
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @MethodSource("rows")
    void promisesOnlyFailoversThatHappen(Row row, @TempDir Path directory) throws Exception {
        try (var group = new SecuredGroup(directory)) {
            var cluster = group.cluster;
            var observer = cluster.run(Map.of(), "observe");
            var leader = group.leader.start(settings(row));
            cluster.awaitLeadership(leader);
            var standby = group.standby.start(settings(row));
            awaitRole(cluster, observer, AVAILABLE);

            row.incident().apply(group, group.standby);
            if (row.affected().equals("all")) {
                row.incident().apply(group, group.leader);
            }
            if (row.roleLabel().equals(AVAILABLE)) {
                cluster.awaitRenewals(leader, RENEWALS_UNTIL_REPORT);
            }
            var status = awaitRole(cluster, observer, row.roleLabel());
            boolean promised = status.path("standbys").asInt() > 0;
            assertThat(promised).as(status::toString).isEqualTo(row.roleLabel().equals(AVAILABLE));
            if (!promised && !row.roleLabel().equals(NO_HEARTBEAT)) {
                assertErrorIsReported(cluster, status, observer, standby);
            }

            cluster.kill(leader);
            assertThat(takesOver(cluster, observer, standby, row.takesOver()))
                    .as(() -> status + "\n" + cluster.log(standby))
                    .isEqualTo(row.takesOver())
                    .matches(tookOver -> tookOver || !promised, "is what the status promised");

            group.repair();
            group.standby.redisProxy.dropConnections();
            cluster.awaitLeadership(standby);
        }
    }

    @Test
    void errorOutlastsLostConnectionsAndClearsWithoutRestart(@TempDir Path directory) throws Exception {
        var row = Row.parse(TABLE.lines().findFirst().orElseThrow());
        try (var group = new SecuredGroup(directory)) {
            var cluster = group.cluster;
            var observer = cluster.run(Map.of(), "observe");
            cluster.awaitLeadership(group.leader.start(settings(row)));
            var standby = group.standby.start(settings(row));
            awaitRole(cluster, observer, AVAILABLE);
            row.incident().apply(group, group.standby);
            awaitRole(cluster, observer, row.roleLabel());
            standby.awaitLog("this standby may be unable to take over: PostgreSQL authentication failed");
            assertThat(cluster.client().status(standby.managementPort(), "/q/health/group/instance"))
                    .isEqualTo(200);

            group.standby.postgresProxy.dropConnections();
            assertErrorIsReported(cluster, awaitRole(cluster, observer, NO_HEARTBEAT), observer, standby);

            group.repair();

            awaitRole(cluster, observer, AVAILABLE);
            awaitMetric(cluster, standby, "", 0);
        }
    }

    /** A call that times out closes its connection, so the default timings get a longer call timeout. */
    private static Map<String, String> settings(Row row) {
        boolean withoutRedis = row.incident() == StoreIncident.POSTGRES_LEASE_GRANT_REVOKED;
        return InstanceCluster.withOverrides(
                InstanceCluster.STALL_TOLERANT_TIMINGS,
                Map.of(InstanceCluster.LEASE_STORE, withoutRedis ? "postgresql" : "redis"));
    }

    private static void assertErrorIsReported(
            InstanceCluster cluster, JsonNode status, InstanceProcess observer, InstanceProcess standby)
            throws IOException {
        var code = standbyIn(status).path("storeError").path("code").asText();
        assertThat(status.path("state").asText()).isNotEqualTo("healthy");
        assertThat(status.path("reason").asText()).doesNotContain("is available");
        Awaitility.await("groups --check names the cause")
                .atMost(START_TIMEOUT)
                .pollInSameThread()
                .until(() -> {
                    var command = cluster.run(Map.of(), "groups", "--check");
                    return command.awaitExit() == 2 && cluster.log(command).contains("(" + code + ")");
                });
        awaitMetric(cluster, observer, code, 1);
        awaitMetric(cluster, standby, code, 1);
    }

    private static void awaitMetric(InstanceCluster cluster, InstanceProcess process, String code, double value) {
        Awaitility.await("the store error metric")
                .atMost(START_TIMEOUT)
                .until(() -> cluster.metric(process, "incumbent_standby_store_error", code) == value);
    }

    /** A standby that should fail is watched until the outage is clearly longer than promised. */
    private static boolean takesOver(
            InstanceCluster cluster, InstanceProcess observer, InstanceProcess standby, boolean expected) {
        Awaitility.await("a new leader, or an outage that is too long")
                .atMost(START_TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(() -> cluster.isLeader(standby) || (!expected && isOverdue(status(cluster, observer))));
        return cluster.isLeader(standby);
    }

    /** The reported outage is no measure, because it begins again with each term that the standby cannot verify. */
    private static boolean isOverdue(JsonNode status) {
        double secondsSinceCrash =
                instanceIn(status, "first").path("secondsSinceHeartbeat").asDouble();
        return secondsSinceCrash > status.path("worstCaseFailoverMillis").asDouble() / 1000 + 9;
    }

    private static JsonNode awaitRole(InstanceCluster cluster, InstanceProcess observer, String label) {
        return Awaitility.await(label)
                .atMost(START_TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(
                        () -> status(cluster, observer),
                        status -> standbyIn(status).path("roleLabel").asText().matches(label));
    }

    private static JsonNode status(InstanceCluster cluster, InstanceProcess observer) {
        return cluster.client()
                .getJson(observer.httpPort(), "/groups/" + SecuredGroup.GROUP + "/status")
                .orElse(MissingNode.getInstance());
    }

    private static JsonNode standbyIn(JsonNode status) {
        return instanceIn(status, "second");
    }

    private static JsonNode instanceIn(JsonNode status, String name) {
        return status.path("instances")
                .valueStream()
                .filter(instance -> instance.path("name").asText().equals(name))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
