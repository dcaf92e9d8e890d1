package io.incumbent.election.redis.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisSentinel;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.ProtocolVersion;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.ClientKillParams;

/** Tests the supported forms of a Sentinel address, and Sentinels that do not respond. */
@NeedsServers
@Extended
class SentinelClientTest {

    private static final String PASSWORD = "p@ss:/$1";

    private final Vertx vertx = Vertx.vertx();
    private final RedisServer primary = RedisServer.start();
    private final AtomicReference<RedisCredentials> credentials = new AtomicReference<>(new RedisCredentials("", ""));

    /** The default connect timeout of one minute exceeds every wait, so no test can pass because of a timeout. */
    private final RedisOptions options = new RedisOptions()
            .setType(RedisClientType.SENTINEL)
            .setMasterName(RedisSentinel.PRIMARY)
            .setTopologyCacheTTL(10);

    private ProcessGroup processes;
    private RedisSentinel sentinel;

    @BeforeEach
    void startSentinel() throws Exception {
        processes = ProcessGroup.named("incumbent-sentinel").open();
        sentinel = RedisSentinel.startMonitoring(processes, primary);
    }

    @AfterEach
    void stop() throws Exception {
        vertx.close();
        processes.close();
        primary.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # address                          | username | password | Sentinel login | user | database
            HOST                               | ''    | SECRET | true  | default | 0
            HOST/                              | ''    | SECRET | false | default | 0
            :SECRET@HOST/2                     | ''    | wrong  | true  | default | 2
            :SECRET@HOST?db=3                  | ''    | ''     | false | default | 3
            app:SECRET@HOST/2?client=worker    | wrong | wrong  | true  | app     | 2
            app@HOST?client=two%20words        | ''    | SECRET | true  | app     | 0
            HOST?user=app&db=3&password=SECRET | ''    | ''     | true  | app     | 3
            HOST?user=app                      | ''    | SECRET | true  | app     | 0
            HOST/2                             | app   | SECRET | true  | app     | 2
            :SECRET@HOST                       | app   | ''     | true  | app     | 0
            HOST?password=SECRET               | app   | ''     | true  | app     | 0
            """)
    void appliesCredentialsAndDatabase(
            String address, String username, String password, boolean sentinelLogin, String user, int database)
            throws Exception {
        primary.withClient(jedis -> requireLogin(jedis, user));
        if (sentinelLogin) {
            sentinel.withClient(jedis -> requireLogin(jedis, user));
        }
        credentials.set(new RedisCredentials(username, password.replace("SECRET", PASSWORD)));
        var url = "redis://"
                + address.replace("HOST", "localhost:" + sentinel.port()).replace("SECRET", "p%40ss%3A%2F$1");
        var expected = List.of(" user=" + user + " ", " db=" + database + " ", ":" + primary.port() + " ");

        assertThat(connectionInfo(connect(url))).contains(expected);
        options.setPreferredProtocolVersion(ProtocolVersion.RESP2).setAutoFailover(true);
        assertThat(connectionInfo(connect(url))).as("RESP2 and auto-failover").contains(expected);
        options.setProtocolNegotiation(false);
        assertThat(connectionInfo(connect(url))).as("without HELLO").contains(expected);
    }

    @Test
    void derivesUrlsFromIpv6AndUnixAddresses() {
        var ipv6 = new SentinelAddress("rediss://app:secret@[::1]/2");
        assertThat(ipv6.withCredentials()).isEqualTo("rediss://app:secret@[::1]");
        assertThat(ipv6.withoutCredentials()).isEqualTo("rediss://[::1]");
        assertThat(ipv6.primary("::1", 7)).isEqualTo("rediss://app:secret@[::1]:7/2");

        var unix = new SentinelAddress("unix:///run/sentinel.sock?db=2&password=secret");
        assertThat(unix.withCredentials()).isEqualTo("unix:///run/sentinel.sock?password=secret");
        assertThat(unix.withoutCredentials()).isEqualTo("unix:///run/sentinel.sock");
        assertThat(unix.primary("redis", 7)).isEqualTo("redis://redis:7?db=2&password=secret");
    }

    @Test
    void usesRotatedPasswordForSentinelAndPrimary() throws Exception {
        var client = connect(sentinel.url());
        awaitConnectedTo(client, primary);
        try (var next = RedisServer.start("--requirepass", PASSWORD)) {
            report(next);
            sentinel.withClient(jedis -> requireLogin(jedis, "default")
                    + jedis.clientKill(ClientKillParams.clientKillParams().user("default")));
            credentials.set(new RedisCredentials("", PASSWORD));

            awaitConnectedTo(client, next);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "2, true", "0, false", "1, false", "2, false"})
    void followsPrimaryDespiteSilentSentinel(int position, boolean silentAtStartup) throws Exception {
        try (var silent = new TcpProxy(sentinel.port());
                var next = RedisServer.start()) {
            // The other Sentinels are down at first, so that the client uses the one that becomes silent.
            var otherTarget = new AtomicInteger(silentAtStartup ? sentinel.port() : 0);
            try (var other = new TcpProxy(otherTarget::get)) {
                var urls = new ArrayList<>(List.of(url(other), url(other)));
                urls.add(position, url(silent));
                silent.setBlackhole(silentAtStartup);
                var client = connect(urls.toArray(String[]::new));
                assertThat(connectionInfo(client)).contains(":" + primary.port() + " ");

                otherTarget.set(sentinel.port());
                silent.setBlackhole(true);
                report(next);

                awaitConnectedTo(client, next);
            }
        }
    }

    @Test
    void retriesLoadBalancerAddressOnAnotherConnection() throws Exception {
        var connections = new AtomicInteger();
        try (var silent = new TcpProxy(sentinel.port());
                var balancer =
                        new TcpProxy(() -> connections.getAndIncrement() == 0 ? silent.port() : sentinel.port())) {
            silent.setBlackhole(true);

            assertThat(connectionInfo(connect(url(balancer)))).contains(":" + primary.port() + " ");
        }
    }

    @Test
    void endsSubscriptionOnFormerPrimary() throws Exception {
        var client = connect(sentinel.url());
        var ended = new CompletableFuture<Boolean>();
        var subscription = result(client.connect()).handler(_ -> {}).endHandler(_ -> ended.complete(true));
        result(subscription.send(Request.cmd(Command.SUBSCRIBE).arg("channel")));
        try (var next = RedisServer.start()) {
            report(next);
            awaitConnectedTo(client, next);

            assertThat(ended.get(30, SECONDS)).isTrue();
        }
    }

    /** A store check that times out closes its client, possibly just as a Sentinel replies. */
    @Test
    void lookupThatOutlastsClientOpensNoConnection() {
        var client = new AtomicReference<Redis>();
        client.set(new SentinelClient(
                vertx,
                new RedisOptions(options).setEndpoints(List.of(sentinel.url())),
                address -> connectDirectly(address.withCredentials()),
                address -> {
                    client.get().close();
                    return connectDirectly(address);
                }));

        assertThatThrownBy(() -> connectionInfo(client.get())).hasMessageContaining("the Redis client is closed");
    }

    private static String requireLogin(Jedis jedis, String user) {
        jedis.aclSetUser("default", "resetpass", ">other");
        return jedis.aclSetUser(user, "on", "resetpass", ">" + PASSWORD, "+@all", "allchannels");
    }

    private void report(RedisServer server) {
        sentinel.withClient(jedis -> jedis.sentinelRemove(RedisSentinel.PRIMARY));
        sentinel.withClient(jedis -> jedis.sentinelMonitor(RedisSentinel.PRIMARY, "127.0.0.1", server.port(), 1));
    }

    private Redis connect(String... urls) {
        return ClientOptions.createClient(
                vertx, new RedisOptions(options).setEndpoints(List.of(urls)), credentials::get);
    }

    private Redis connectDirectly(String url) {
        return ClientOptions.createClient(vertx, new RedisOptions().setConnectionString(url), credentials::get);
    }

    private static String url(TcpProxy proxy) {
        return "redis://127.0.0.1:" + proxy.port();
    }

    private static void awaitConnectedTo(Redis client, RedisServer server) {
        await().atMost(30, SECONDS).until(() -> connectionInfo(client).contains(":" + server.port() + " "));
    }

    private static String connectionInfo(Redis client) throws Exception {
        return result(client.send(Request.cmd(Command.CLIENT).arg("INFO")).map(String::valueOf));
    }

    private static <T extends @Nullable Object> T result(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(30, SECONDS);
    }
}
