package io.incumbent.check.store;

import static io.incumbent.check.Result.Status.FAILED;
import static io.incumbent.check.Result.Status.OK;
import static io.incumbent.check.Result.Status.SKIPPED;
import static io.incumbent.check.Result.Status.WARNING;
import static io.incumbent.check.ResultAssertions.assertNoFailure;
import static io.incumbent.check.ResultAssertions.assertResult;
import static io.incumbent.check.ResultAssertions.runChecks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.incumbent.check.Result;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.client.RedisClients;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.RedisServer;
import io.vertx.mutiny.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NeedsServers
class RedisChecksTest {

    private static final RedisKeys KEYS = RedisKeys.of("orders");

    private final Vertx vertx = Vertx.vertx();
    private final RedisServer server = RedisServer.start();

    @AfterEach
    void stop() {
        vertx.closeAndAwait();
        server.close();
    }

    @Test
    void passesWithoutWriting() {
        var results = check(server.url());

        assertNoFailure(results);
        assertThat(results).noneMatch(result -> result.status() == WARNING);
        assertResult(results, "redis.lease", OK, "No instance");
        assertThat(server.<String>withClient(redis -> redis.info("persistence")))
                .contains("rdb_changes_since_last_save:0");
    }

    @Test
    void identifiesLeaseHolderWithoutCappingItsExpiry() {
        server.withClient(redis -> redis.set(KEYS.lease(), "web-1/1 own 9000 ab"));
        assertResult(check(server.url()), "redis.lease", OK, "web-1");

        server.withClient(redis -> redis.set(KEYS.lease(), "web-1/1 other 9000 ab"));
        assertResult(check(server.url()), "redis.lease", FAILED, "another database", "different group");

        server.withClient(redis -> redis.set(KEYS.lease(), "something else"));
        assertResult(check(server.url()), "redis.lease", WARNING, "not written by Incumbent", KEYS.lease());
        assertThat(server.<Long>withClient(redis -> redis.pttl(KEYS.lease()))).isEqualTo(-1);
    }

    @Test
    void aclOfOneGroupIsNoFailureWithoutGroupName() {
        server.withClient(redis -> redis.aclSetUser("default", "resetkeys", "~incumbent:{orders}:*"));

        var results = check(server.url(), RedisKeys.of(InstanceIdentity.NO_GROUP));

        assertNoFailure(results);
        assertResult(results, "redis.permissions", WARNING, "certain groups");
    }

    @Test
    void findsEvictionPolicyAndReplica() {
        server.withClient(redis -> redis.configSet("maxmemory", "100mb"));
        server.withClient(redis -> redis.configSet("maxmemory-policy", "volatile-lru"));
        server.withClient(redis -> redis.slaveof("127.0.0.1", server.port()));

        var results = check(server.url());

        assertResult(results, "redis.eviction", WARNING, "volatile-lru", "noeviction");
        assertResult(results, "redis.primary", FAILED, "replica", "incumbent.redis.hosts");
    }

    @Test
    void findsPrimaryThatRejectsWrites() {
        server.withClient(redis -> redis.configSet("min-replicas-to-write", "1"));
        assertResult(check(server.url()), "redis.writes", FAILED, "too few replicas", "Restore the replicas");

        server.withClient(redis -> redis.configSet("min-replicas-to-write", "0"));
        server.withClient(redis -> redis.configSet("maxmemory", "1"));
        assertResult(check(server.url()), "redis.writes", FAILED, "out of memory");
    }

    @Test
    void failsOnlyForRenamedCommandsThatElectionNeeds() {
        boolean canListCommands =
                !server.<String>withClient(redis -> redis.info("server")).contains("redis_version:6.");
        try (var withoutInfo = RedisServer.start("--rename-command", "INFO", "")) {
            var results = check(withoutInfo.url());

            assertNoFailure(results);
            assertResult(results, "redis.server", SKIPPED, "INFO");
        }
        assumeTrue(canListCommands);
        try (var withoutHset = RedisServer.start("--rename-command", "HSET", "")) {
            assertResult(check(withoutHset.url()), "redis.permissions", FAILED, "hset", "rename-command");
        }
    }

    @Test
    void listsMissingPermissions() {
        assumeFalse(server.<String>withClient(redis -> redis.info("server")).contains("redis_version:6."));

        assertResult(
                checkAs("no-write", "~*", "&*", "+@all", "-set", "-hset"),
                "redis.permissions",
                FAILED,
                "set, hset",
                "ACL SETUSER");
        assertResult(
                checkAs("no-channel", "~*", "resetchannels", "+@all"),
                "redis.permissions",
                WARNING,
                "publish, subscribe",
                "&incumbent:*");
        var results = checkAs("no-keys", "~other:*", "+@all");
        assertResult(results, "redis.permissions", FAILED, "", "~incumbent:*");
        assertResult(results, "redis.version", OK, "");
    }

    @Test
    void explainsFailedConnections() {
        var refused = check("redis://127.0.0.1:" + Ports.free());
        assertResult(refused, "redis.connection", FAILED, "unreachable", "host and port");
        assertResult(refused, "redis", SKIPPED, "");

        server.withClient(redis -> redis.configSet("requirepass", "right"));
        assertResult(check(server.url()), "redis.connection", FAILED, "password", "quarkus.redis.password");
    }

    @Test
    void warnsAboutOldVersion() {
        assertResult(RedisChecks.server("redis_version:6.0.16"), "redis.version", WARNING, "6.0.16", "6.2");
        assertResult(RedisChecks.server("redis_version:10.0.0"), "redis.version", OK, "10.0.0");
    }

    @Test
    void comparesReplicasWithRecordedAndConfiguredNumber() {
        var name = "redis.replicas";
        assertResult(checkReplicas(OptionalInt.empty(), 0, "3s"), name, OK, "No replica");
        assertResult(checkReplicas(OptionalInt.empty(), 1, "3s"), name, WARNING, "missing", "incumbent.redis.replicas");
        assertResult(checkReplicas(OptionalInt.of(0), 1, "3s"), name, OK, "No replica");

        server.withClient(redis -> redis.configSet("repl-diskless-sync-delay", "0"));
        try (var _ = RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(server.port()))) {
            Awaitility.await()
                    .until(() -> server.withClient(
                            redis -> redis.set("key", "value") != null && redis.waitReplicas(1, 100) == 1));
            assertResult(checkReplicas(OptionalInt.of(0), 1, "3s"), name, WARNING, "more replicas", "two leaders");

            server.withClient(redis -> redis.aclSetUser("default", "-wait"));
            Awaitility.await().untilAsserted(() -> {
                assertResult(checkReplicas(OptionalInt.empty(), 1, "3s"), name, OK, "online (1)");
                assertResult(checkReplicas(OptionalInt.empty(), 1, "3900ms"), name, WARNING, "in time", "+wait");
            });
        }
    }

    private List<Result> checkReplicas(OptionalInt configured, int stored, String renewInterval) {
        var timing = ElectionSettings.timing(TestConfig.of(
                ElectionConfig.class,
                Map.of(
                        "incumbent.election.database-outage",
                        "ride-through",
                        "incumbent.election.renew-interval",
                        renewInterval)));
        var client = RedisClients.create(vertx, server.url());
        try {
            return runChecks(List.of(new RedisReplicasCheck(
                    () -> client, KEYS, new RedisReplicas(configured), timing, System::nanoTime, () -> stored)));
        } finally {
            client.close();
        }
    }

    private List<Result> checkAs(String user, String... rules) {
        server.withClient(redis -> redis.aclSetUser(user, "on", ">secret"));
        server.withClient(redis -> redis.aclSetUser(user, rules));
        return check("redis://" + user + ":secret@127.0.0.1:" + server.port());
    }

    private List<Result> check(String url) {
        return check(url, KEYS);
    }

    private List<Result> check(String url, RedisKeys keys) {
        var client = RedisClients.create(vertx, url);
        try {
            var config = TestConfig.of(RedisConfig.class, Map.of("incumbent.redis.hosts", url));
            return runChecks(List.of(new RedisChecks(() -> client, keys, config, () -> Optional.of("own"))));
        } finally {
            client.close();
        }
    }
}
