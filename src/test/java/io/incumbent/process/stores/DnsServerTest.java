package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.process.DnsServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests instances that resolve their stores through a real DNS server. They must follow a changed DNS record, and an
 * unresponsive DNS server must not prevent an election.
 *
 * <p>The tests do not assert reaction times. Instead, they check that the interval between two queries for the same
 * name is shorter than the JVM's default DNS cache TTL.
 */
@NeedsProcesses
@NeedsRoot
@Extended
class DnsServerTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** How long the JVM caches successful and failed lookups by default. */
    private static final Duration DEFAULT_POSITIVE_CACHE_TTL = Duration.ofSeconds(30);

    private static final Duration DEFAULT_NEGATIVE_CACHE_TTL = Duration.ofSeconds(10);

    /** Both addresses are local. A store starts at the old address and then moves to the new one. */
    private static final String OLD_ADDRESS = "127.0.0.21";

    private static final String NEW_ADDRESS = "127.0.0.22";

    /** Runs the consistency check on every renewal, so that hostnames are resolved even when nothing fails. */
    private static final Map<String, String> SETTINGS = InstanceCluster.withOverrides(
            InstanceCluster.FREQUENT_RENEWALS,
            Map.of(
                    "INCUMBENT_ELECTION_RENEWALS_PER_CONSISTENCY_CHECK", "1",
                    "INCUMBENT_SCHEMA_MAX_BACKOFF", "500ms",
                    "INCUMBENT_POOL_MAX_LIFETIME", "1s"));

    private static DnsServer dns;
    private static PostgresServer postgres;
    private static RedisServer redis;

    private InstanceCluster cluster;
    private String database;
    private TcpProxy oldPostgresProxy;
    private TcpProxy oldRedisProxy;
    private int postgresPort;
    private int redisPort;

    @BeforeAll
    static void startServers() {
        assumeTrue(
                DnsServer.canOverrideResolvConf(),
                "requires Linux and permission to mount, to give each process its own resolv.conf");
        var started = DnsServer.start("127.0.0.153");
        assumeTrue(started.isPresent(), "requires permission to bind a test DNS server to 127.0.0.153:53");
        dns = started.get();
        postgres = PostgresServer.start();
        redis = RedisServer.start();
    }

    @BeforeEach
    void createProxiesAndCluster(@TempDir Path directory) throws IOException {
        dns.setUnresponsive(false);
        database = postgres.newDatabase();
        postgresPort = Ports.free();
        redisPort = Ports.free();
        oldPostgresProxy = new TcpProxy(new InetSocketAddress(OLD_ADDRESS, postgresPort), postgres.port());
        oldRedisProxy = new TcpProxy(new InetSocketAddress(OLD_ADDRESS, redisPort), redis.port());
        cluster = InstanceCluster.of(
                InstanceCluster.withOverrides(SETTINGS, InstanceCluster.storeEnvironment(postgres, database, redis)),
                dns.commandPrefix(directory));
    }

    @AfterEach
    void closeProxiesAndCluster() throws IOException {
        cluster.close();
        oldPostgresProxy.close();
        oldRedisProxy.close();
    }

    @AfterAll
    static void stop() {
        if (dns != null) {
            redis.close();
            postgres.close();
            dns.close();
        }
    }

    /** Each instance uses its own hostnames, so that every DNS query can be attributed to one instance. */
    private record Hostnames(String postgres, String redis) {

        static Hostnames of(String instance) {
            return new Hostnames("postgres." + instance + ".test", "redis." + instance + ".test");
        }

        void pointTo(String address) {
            dns.setAddress(postgres, address);
            dns.setAddress(redis, address);
        }
    }

    private InstanceProcess start(Hostnames hostnames, String ttl) throws IOException {
        return cluster.start(Map.of(
                "INCUMBENT_ELECTION_TTL",
                ttl,
                "INCUMBENT_DATABASE_URL",
                database.replace("127.0.0.1:" + postgres.port(), hostnames.postgres() + ":" + postgresPort),
                "INCUMBENT_REDIS_HOSTS",
                "redis://" + hostnames.redis() + ":" + redisPort));
    }

    @Test
    void followsPostgresToNewAddress() throws IOException {
        var hostnames = Hostnames.of("a");
        hostnames.pointTo(OLD_ADDRESS);
        start(hostnames, "30s");
        var leader = cluster.awaitLeader();

        try (var _ = new TcpProxy(new InetSocketAddress(NEW_ADDRESS, postgresPort), postgres.port())) {
            dns.setAddress(hostnames.postgres(), NEW_ADDRESS);
            oldPostgresProxy.close();

            cluster.awaitRenewals(leader, 3);
        }
        assertThat(dns.minQueryInterval(hostnames.postgres()).orElseThrow()).isLessThan(DEFAULT_POSITIVE_CACHE_TTL);
    }

    @Test
    void followsRedisToNewAddress() throws IOException {
        var hostnames = Hostnames.of("b");
        hostnames.pointTo(OLD_ADDRESS);
        start(hostnames, "30s");
        var leader = cluster.awaitLeader();

        try (var _ = new TcpProxy(new InetSocketAddress(NEW_ADDRESS, redisPort), redis.port())) {
            dns.setAddress(hostnames.redis(), NEW_ADDRESS);
            oldRedisProxy.close();

            cluster.awaitRenewals(leader, 3);
        }
        assertThat(dns.minQueryInterval(hostnames.redis()).orElseThrow()).isLessThan(DEFAULT_POSITIVE_CACHE_TTL);
    }

    @Test
    void electionContinuesWhileDnsIsUnresponsive() throws IOException {
        var first = Hostnames.of("c");
        var second = Hostnames.of("d");
        first.pointTo(OLD_ADDRESS);
        second.pointTo(OLD_ADDRESS);
        var leader = start(first, "9s");
        cluster.awaitLeader();
        var standby = start(second, "30s");
        cluster.awaitLeader();
        await("the standby has resolved the name of Redis")
                .atMost(TIMEOUT)
                .until(() -> dns.hasAnswered(second.redis()));

        dns.setUnresponsive(true);
        awaitUnansweredQuery(leader, first);
        awaitUnansweredQuery(standby, second);
        cluster.awaitLeadership(leader);

        leader.kill();
        // Force the standby to reconnect to Redis, so that it has to resolve a hostname whose cache entry has expired.
        oldRedisProxy.dropConnections();
        cluster.awaitLeadership(standby);

        // Once DNS responds again, the instance must drop its cached addresses and use the new ones.
        try (var _ = new TcpProxy(new InetSocketAddress(NEW_ADDRESS, postgresPort), postgres.port());
                var _ = new TcpProxy(new InetSocketAddress(NEW_ADDRESS, redisPort), redis.port())) {
            second.pointTo(NEW_ADDRESS);
            dns.setUnresponsive(false);
            oldPostgresProxy.close();
            oldRedisProxy.close();

            cluster.awaitRenewals(standby, 3);
        }
    }

    /** Without a stale address, every connection attempt has to wait for DNS. The event loop must not wait with it. */
    @Test
    void unansweredLookupDoesNotBlockRedisEventLoop() throws IOException {
        var host = Hostnames.of("f").redis();
        dns.setAddress(host, OLD_ADDRESS);
        dns.setUnresponsive(true);
        var instance = cluster.start(Map.of("INCUMBENT_REDIS_HOSTS", "redis://" + host + ":" + redisPort));
        await("the first lookup has timed out").atMost(TIMEOUT).until(() -> dns.unansweredQueryCount(host) > 1);

        dns.setUnresponsive(false);
        cluster.awaitLeadership(instance);

        // Vert.x logs this after an event loop has been blocked for 5 seconds, half of the resolver's timeout.
        assertThat(instance.logTail(Integer.MAX_VALUE)).doesNotContain("VertxException: Thread blocked");
    }

    @Test
    void resolvesHostnameSoonAfterDnsRecordIsCreated() throws IOException {
        var hostnames = Hostnames.of("e");
        dns.setAddress(hostnames.redis(), OLD_ADDRESS);
        var instance = start(hostnames, "30s");
        await("the instance has queried DNS twice")
                .atMost(TIMEOUT)
                .until(() -> dns.minQueryInterval(hostnames.postgres()).isPresent());

        dns.setAddress(hostnames.postgres(), OLD_ADDRESS);
        cluster.awaitLeadership(instance);

        assertThat(dns.minQueryInterval(hostnames.postgres()).orElseThrow()).isLessThan(DEFAULT_NEGATIVE_CACHE_TTL);
    }

    /** Waits for an unanswered DNS query, which shows that the instance's cached address has expired. */
    private void awaitUnansweredQuery(InstanceProcess instance, Hostnames hostnames) {
        await("an unanswered DNS query").atMost(TIMEOUT).until(() -> {
            // This request uses a pooled connection. Pooled connections expire after one second, so it triggers a new
            // DNS lookup.
            cluster.client().status(instance.httpPort(), "/leadership/history");
            return dns.unansweredQueryCount(hostnames.postgres()) > 0;
        });
    }
}
