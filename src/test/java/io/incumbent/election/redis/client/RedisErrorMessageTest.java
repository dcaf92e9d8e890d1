package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.RedisServer;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.Command;
import io.vertx.mutiny.redis.client.RedisAPI;
import io.vertx.mutiny.redis.client.Request;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.exceptions.JedisDataException;

/** Makes a real Redis server reject the lease scripts in various ways, and checks the resulting error messages. */
@NeedsServers
class RedisErrorMessageTest {

    private static final RedisKeys KEYS = RedisKeys.of("orders");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Bid BID = new Bid("a", 1);
    private static final String PASSWORD = "hunter2";

    private static Vertx vertx;

    private RedisServer server;

    @BeforeAll
    static void start() {
        vertx = Vertx.vertx();
    }

    @AfterAll
    static void close() {
        vertx.close().await().atMost(TIMEOUT);
    }

    @BeforeEach
    void startServer() {
        server = RedisServer.start();
    }

    @AfterEach
    void closeServer() {
        server.close();
    }

    @Test
    void suggestsPostgresqlLeaseOnlyIfRedisIsNotConfigured() {
        var refused = new ConnectException("Connection refused");
        var unset = new RedisErrorMessage(TestConfig.of(RedisConfig.class, Map.of()));
        var configured = new RedisErrorMessage(
                TestConfig.of(RedisConfig.class, Map.of("incumbent.redis.hosts", "redis://cache")));

        assertThat(unset.explain(refused).text()).contains("incumbent.election.lease-store=postgresql");
        assertThat(configured.explain(refused).text()).doesNotContain("lease-store");
    }

    @Test
    void suggestsRaisingMemoryLimit() {
        server.withClient(jedis -> jedis.configSet("maxmemory", "1"));

        assertThat(acquireErrorMessage())
                .contains(scriptError("OOM command"))
                .contains("Raise the limit with `CONFIG SET maxmemory`");
    }

    @Test
    void suggestsUsingPrimaryInsteadOfReplica() {
        server.withClient(jedis -> jedis.slaveof("127.0.0.1", 1));
        assertThat(acquireErrorMessage())
                .contains(scriptError("READONLY You can't write"))
                .contains("is a replica. Use the address of the primary")
                .contains("quarkus.redis.client-type=sentinel");

        server.withClient(jedis -> jedis.configSet("replica-serve-stale-data", "no"));
        assertThat(acquireErrorMessage()).contains("\"MASTERDOWN").contains("a replica that has lost its primary");
    }

    @Test
    void reportsMissingReplicas() {
        server.withClient(jedis -> jedis.configSet("min-replicas-to-write", "1"));

        assertThat(acquireErrorMessage())
                .contains(scriptError("NOREPLICAS"))
                .contains("CONFIG SET min-replicas-to-write");
    }

    @Test
    void reportsUnwritableDisk() throws IOException {
        var directory = Files.createTempDirectory("incumbent-redis-");
        server.close();
        server = RedisServer.start("--dir", directory.toString());
        Files.delete(directory);
        server.withClient(jedis -> jedis.configSet("save", "1 1"));
        server.withClient(jedis -> jedis.bgsave());
        await().until(() ->
                server.withClient(jedis -> jedis.info("persistence")).contains("rdb_last_bgsave_status:err"));

        assertThat(acquireErrorMessage())
                .contains(scriptError("MISCONF"))
                .contains("Redis cannot write to its disk")
                .contains("CONFIG SET stop-writes");
    }

    @Test
    void suggestsKillingBusyScript() throws InterruptedException {
        boolean valkey = server.withClient(jedis -> jedis.info("server")).contains("valkey_version:");
        server.withClient(jedis -> jedis.configSet("lua-time-limit", "1"));
        var busyScriptThread = Thread.ofVirtual()
                .start(() -> assertThat(
                                catchThrowable(() -> server.withClient(jedis -> jedis.eval("while true do end"))))
                        .isInstanceOf(JedisDataException.class));
        await().ignoreExceptions()
                .until(() -> catchThrowable(() -> server.withClient(jedis -> jedis.dbSize())) != null);

        assertThat(acquireErrorMessage())
                .contains(valkey ? "\"BUSY Valkey is busy" : "\"BUSY Redis is busy")
                .contains("Stop the script with `SCRIPT KILL`");

        server.withClient(jedis -> jedis.scriptKill());
        busyScriptThread.join();
    }

    @Test
    void reportsMissingOrWrongPasswordWithoutRevealingIt() {
        server.withClient(jedis -> jedis.configSet("requirepass", PASSWORD));

        assertThat(acquireErrorMessage()).startsWith("Redis requires a password. Set quarkus.redis.password. key=");
        assertThat(acquireErrorMessage("redis://:wrong@127.0.0.1:" + server.port()))
                .contains("WRONGPASS")
                .contains("Remove the password from the URL and use that setting instead")
                .contains("value=redis://***@127.0.0.1:" + server.port())
                .doesNotContain("wrong@");
        assertThat(acquireErrorMessage("redis://127.0.0.1:" + server.port() + "?password=wrong"))
                .contains("WRONGPASS", "value=redis://127.0.0.1:" + server.port() + "?password=***")
                .contains("Remove the password from the URL and use that setting instead");
    }

    /** The Redis user is allowed to run {@code EVAL}, but lacks access to a command or key that the script uses. */
    @ParameterizedTest
    @CsvSource({
        "+eval +@read ~* &*, can't run this command, no permissions to run the 'set' command",
        "+@all &*, no permissions to access one of the keys, No permissions to access a key"
    })
    void suggestsGrantingMissingPermissions(String permissions, String redis6Error, String currentError) {
        configureUser(permissions.split(" "));

        assertThat(acquireErrorMessage(restrictedUserUrl()))
                .contains(isRedis6() ? redis6Error : currentError)
                .contains("ACL SETUSER <user> ~incumbent:* &incumbent:* +eval");
    }

    @Test
    void suggestedPermissionsCoverAllRedisCalls() {
        configureUser();
        var suggested =
                Pattern.compile("ACL SETUSER <user> (~[^`]*)").matcher(acquireErrorMessage(restrictedUserUrl()));
        assertThat(suggested.find()).isTrue();

        configureUser(suggested.group(1).split(" "));

        var client = RedisClients.create(vertx, restrictedUserUrl() + "/0");
        var lease = RedisClients.lease(RedisAPI.api(client), KEYS, TIMEOUT);
        var record = new LeaderRecord(BID, new Term(1), "h", Instant.EPOCH);
        assertThat(lease.acquire(BID, Optional.empty(), TIMEOUT)).isInstanceOf(LeaseResponse.Granted.class);
        assertThat(lease.acquire(BID, Optional.of(record), TIMEOUT)).isInstanceOf(LeaseResponse.Granted.class);
        lease.holder(TIMEOUT);
        assertThat(lease.release(BID, Optional.empty(), TIMEOUT)).isTrue();
        RedisAPI.api(client).info(List.of("memory")).await().atMost(TIMEOUT);
        var subscriber = client.connect().await().atMost(TIMEOUT);
        subscriber
                .send(Request.cmd(Command.SUBSCRIBE).arg(KEYS.channel()))
                .await()
                .atMost(TIMEOUT);
        client.close();
    }

    @Test
    void suggestsCheckingClusterWhenKeyIsNotServed() {
        try (var cluster = RedisServer.start(Ports.freeForRedisCluster(), "--cluster-enabled", "yes")) {
            assertThat(acquireErrorMessage(cluster.url()))
                    .contains("CLUSTERDOWN")
                    .contains("redis-cli --cluster check");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "LOADING Redis is loading the dataset in memory, Redis is loading its data; retrying",
        "MOVED 3999 127.0.0.1:6381, quarkus.redis.client-type=cluster",
        "DENIED Redis is running in protected mode, Set a password in Redis",
        "ERR unknown command `EVAL`, Redis returned an error; retrying. Check the Redis log"
    })
    void suggestsFixForSimulatedErrors(String error, String advice) {
        assertThat(explain(server.url(), new IllegalStateException(error))).contains(advice);
    }

    @Test
    void suggestsCheckingAddressWhenRedisDoesNotRespond() {
        server.stop();

        assertThat(acquireErrorMessage())
                .contains("Connection refused")
                .contains("Redis is unreachable; retrying. Check the host and port. key=");
        assertThat(explain(server.url(), new TimeoutException("no answer within 900 ms")))
                .startsWith("Redis is busy or cannot be reached; retrying. Check the host and port, and run `INFO"
                        + " clients` to check that maxclients has not been reached. key=");
    }

    /** Redis 6 nests a command's error in the script's error. Later versions start the quoted message with it. */
    private String scriptError(String commandError) {
        return (isRedis6() ? "-" : "\"") + commandError;
    }

    private boolean isRedis6() {
        return server.withClient(jedis -> jedis.info("server")).contains("redis_version:6.");
    }

    private String acquireErrorMessage() {
        return acquireErrorMessage(server.url());
    }

    /**
     * Tries to acquire the lease and returns the resulting error message. The request includes a term, so that the
     * script runs all of its write commands.
     */
    private static String acquireErrorMessage(String url) {
        var client = RedisClients.create(vertx, url);
        try {
            var lease = RedisClients.lease(RedisAPI.api(client), KEYS, TIMEOUT);
            var record = new LeaderRecord(BID, new Term(1), "h", Instant.EPOCH);
            return explain(url, catchThrowable(() -> lease.acquire(BID, Optional.of(record), TIMEOUT)));
        } finally {
            client.close();
        }
    }

    private static String explain(String url, Throwable error) {
        assertThat(error).isNotNull();
        return new RedisErrorMessage(TestConfig.of(RedisConfig.class, Map.of("incumbent.redis.hosts", url)))
                .explain(error)
                .text();
    }

    private void configureUser(String... permissions) {
        server.withClient(jedis -> jedis.aclSetUser("poor", "reset", "resetchannels", "on", ">" + PASSWORD));
        server.withClient(jedis -> jedis.aclSetUser("poor", permissions));
    }

    private String restrictedUserUrl() {
        return "redis://poor:" + PASSWORD + "@127.0.0.1:" + server.port();
    }
}
