package io.incumbent.process.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.targets.ReverseProxy;
import java.io.IOException;
import java.net.http.HttpClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests senders that keep persistent connections to HAProxy and nginx, configured as documented, while the leader
 * changes.
 */
@Tag("programs")
@NeedsProcesses
@Timeout(300)
class RoutedSendersTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int SENDERS_PER_PROXY = 4;

    private final PostgresServer postgres = PostgresServer.shared();
    private final RedisServer redis = RedisServer.start();
    private final HttpReceiver target = HttpReceiver.start();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String database = postgres.newDatabase();
    private final List<Integer> ports = new ArrayList<>();
    private final List<RoutedSender> senders = new ArrayList<>();
    private InstanceCluster cluster;

    @BeforeEach
    void setUp() throws IOException {
        target.respondWith(request -> {
            target.markProcessed(request);
            return HttpReceiver.Reply.status(200);
        });
        var settings = Map.of(
                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                "INCUMBENT_SIGNALS_ORDERING_POINTER", "/customer",
                "INCUMBENT_DISPATCH_URL", target.url().toString(),
                "INCUMBENT_DISPATCH_CLAIM_LEASE", "4s",
                "INCUMBENT_DELIVERY_INITIAL_BACKOFF", "200ms",
                "INCUMBENT_DELIVERY_MAX_BACKOFF", "1s");
        var stores = InstanceCluster.storeEnvironment(postgres, database, redis);
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.withOverrides(InstanceCluster.STALL_TOLERANT_TIMINGS, stores), settings));
    }

    private void startInstances(String standbyPolicy) throws IOException {
        for (int i = 0; i < 3; i++) {
            ports.add(cluster.start(Map.of("INCUMBENT_SIGNALS_STANDBY_POLICY", standbyPolicy))
                    .httpPort());
        }
        cluster.awaitLeader();
    }

    @AfterEach
    void tearDown() throws IOException {
        senders.forEach(RoutedSender::close);
        client.shutdownNow();
        cluster.close();
        target.close();
        redis.close();
    }

    @Test
    void deliversOnceAndInOrderAcrossFailovers() throws Exception {
        startInstances("retry");
        try (var haproxy = ReverseProxy.forInstances(ReverseProxy.Kind.HAPROXY, ports);
                var nginx = ReverseProxy.forInstances(ReverseProxy.Kind.NGINX, ports)) {
            for (int n = 0; n < SENDERS_PER_PROXY; n++) {
                senders.add(RoutedSender.start(client, haproxy.port(), "haproxy-" + n));
                senders.add(RoutedSender.start(client, nginx.port(), "nginx-" + n));
            }
            awaitAcceptedAfter(0);

            assertTrafficMovesAfter(this::freezeUntilReplaced);
            assertTrafficMovesAfter(leader -> {
                leader.stop();
                assertThat(leader.awaitExit()).isIn(0, 143);
            });
            assertTrafficMovesAfter(InstanceProcess::kill);

            for (var sender : senders) {
                sender.stop();
            }
        }
        assertThat(senders.stream().flatMap(sender -> sender.unexpectedResponses().stream()))
                .isEmpty();
        assertStoredOnceAndDeliveredInOrder();
    }

    /**
     * A leader crash must not cause error responses, because some providers never retry and others stop sending after a
     * few failures.
     */
    @Test
    void storePolicyHidesLeaderCrashFromSenders() throws Exception {
        startInstances("store");
        try (var haproxy = ReverseProxy.forStoringInstances(ports);
                var nginx = ReverseProxy.forInstances(ReverseProxy.Kind.NGINX, ports)) {
            senders.add(RoutedSender.start(client, haproxy.port(), "haproxy"));
            senders.add(RoutedSender.start(client, nginx.port(), "nginx"));
            awaitStored(10);

            var leader = awaitLeader();
            cluster.kill(leader);
            awaitLeader();
            awaitStored(10);

            for (var sender : senders) {
                sender.stop();
            }
        }
        assertThat(senders)
                .allSatisfy(sender -> assertThat(sender.unexpectedResponses()).isEmpty());
        assertThat(senders)
                .allSatisfy(sender -> assertThat(sender.retriedRequests()).isEmpty());
    }

    private void awaitStored(int additionalCount) {
        var before = senders.stream().map(sender -> sender.stored().size()).toList();
        await("signals are stored")
                .atMost(TIMEOUT)
                .until(() -> IntStream.range(0, senders.size())
                        .allMatch(i -> senders.get(i).stored().size() >= before.get(i) + additionalCount));
    }

    private interface Fault {
        void inject(InstanceProcess leader) throws Exception;
    }

    private void assertTrafficMovesAfter(Fault fault) throws Exception {
        var leader = awaitLeader();
        long term = latestTerm();

        fault.inject(leader);

        awaitAcceptedAfter(term);
    }

    private void freezeUntilReplaced(InstanceProcess leader) throws IOException {
        leader.pause();
        await("a standby becomes the leader")
                .atMost(TIMEOUT)
                .until(() -> cluster.others(leader).stream().anyMatch(cluster::isLeader));
        awaitAcceptedAfter(latestTerm() - 1);
        leader.resume();
        await("the former leader is a standby")
                .atMost(TIMEOUT)
                .until(() -> cluster.client().status(leader.httpPort(), "/follower") == 200);
    }

    private InstanceProcess awaitLeader() {
        return await("there is exactly one leader")
                .atMost(TIMEOUT)
                .until(cluster::leaders, leaders -> leaders.size() == 1)
                .getFirst();
    }

    private long latestTerm() {
        return Long.parseLong(cluster.rows("SELECT term FROM leadership").getFirst());
    }

    private void awaitAcceptedAfter(long term) {
        await("signals are accepted under a later term than " + term)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(senders)
                        .allSatisfy(sender ->
                                assertThat(sender.countAcceptedAfterTerm(term)).isGreaterThan(10)));
    }

    /** The database may also contain signals that were never confirmed because their response was lost. */
    private void assertStoredOnceAndDeliveredInOrder() {
        await("all signals are delivered").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(queryPairs("SELECT signal, status FROM deliveries WHERE status <> 'COMPLETED'"))
                    .isEmpty();
            assertThat(target.processed().keySet())
                    .as("one ID per key")
                    .containsExactlyInAnyOrderElementsOf(
                            queryPairs("SELECT key, id FROM signals").values());
        });
        var rows = queryPairs("SELECT key, id FROM signals");
        for (var sender : senders) {
            sender.stored().forEach(signal -> assertThat(rows).containsEntry(signal.key(), signal.id()));
            assertThat(sender.stored().stream().map(signal -> processingOrderOf(signal.id())))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    private long processingOrderOf(String id) {
        return Objects.requireNonNull(target.processed().get(id), id).order();
    }

    private Map<String, String> queryPairs(String sql) {
        try (var connection = PostgresServer.connect(database);
                var rows = connection.createStatement().executeQuery(sql)) {
            var result = new TreeMap<String, String>();
            while (rows.next()) {
                result.put(rows.getString(1), rows.getString(2));
            }
            return result;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
