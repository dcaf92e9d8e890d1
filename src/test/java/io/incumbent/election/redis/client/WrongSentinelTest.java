package io.incumbent.election.redis.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.Acceptor;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisSentinel;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.params.ClientKillParams;

/** Tests a failover after which one Sentinel reports the new primary, and the first one in the list does not. */
@NeedsServers
@Extended
class WrongSentinelTest {

    private static final String NAME = "orders";

    enum Fault {
        NAMES_DEAD_SERVER,
        NAMES_SILENT_SERVER,
        NAMES_REPLICA,
        NAMES_SERVER_THAT_REJECTS_LOGIN,
        NAMES_FORMER_PRIMARY,
        DOES_NOT_KNOW_NAME,
        RESPONDS_WITH_ERROR,
        RESPONDS_WITH_GARBAGE,
        HANGS
    }

    private final Vertx vertx = Vertx.vertx();
    private final RedisServer former = RedisServer.start();
    private final RedisServer promoted = RedisServer.start();
    private final AtomicInteger firstTarget = new AtomicInteger();
    private final TcpProxy first = new TcpProxy(firstTarget::get);
    private final AtomicInteger secondTarget = new AtomicInteger();
    private final TcpProxy second = new TcpProxy(secondTarget::get);
    private final List<String> queried = new CopyOnWriteArrayList<>();

    /** The default connect timeout of one minute exceeds every wait, so no test can pass because of a timeout. */
    private final RedisOptions options = new RedisOptions().setMasterName(NAME).setTopologyCacheTTL(10);

    private ProcessGroup processes;
    private Acceptor garbage;
    private RedisSentinel outdated;

    @BeforeEach
    void start() throws Exception {
        processes = ProcessGroup.named("incumbent-sentinel").open();
        garbage = new Acceptor(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), WrongSentinelTest::babble);
        outdated = startSentinel(former, 1);
        firstTarget.set(outdated.port());
        secondTarget.set(outdated.port());
    }

    @AfterEach
    void stop() throws Exception {
        vertx.close();
        first.close();
        second.close();
        garbage.close();
        processes.close();
        former.close();
        promoted.close();
    }

    @ParameterizedTest
    @EnumSource
    void movesCommandsAndSubscriptionToPromotedServer(Fault fault) throws Exception {
        var client = connect(first, second);
        var ended = new CompletableFuture<Boolean>();
        subscribe(client, new CompletableFuture<>()).endHandler(_ -> ended.complete(true));

        // With equal epochs, only the state of the reported server shows which Sentinel is right.
        route(second, secondTarget, startSentinel(promoted, fault == Fault.NAMES_FORMER_PRIMARY ? 2 : 1));
        inject(fault);

        awaitConnectedTo(client, promoted);
        assertThat(ended.get(30, SECONDS)).isTrue();
        var message = new CompletableFuture<Boolean>();
        subscribe(client, message);
        await().until(() -> promoted.withClient(jedis -> jedis.publish("channel", "released")) == 1);
        assertThat(message.get(30, SECONDS)).isTrue();

        await("a lookup that starts with the working Sentinel").until(() -> {
            queried.clear();
            connectionInfo(client);
            return !queried.isEmpty() && queried.getFirst().equals(url(second));
        });
        awaitConnectedTo(connect(first, second), promoted);
    }

    @Test
    void leavesOutdatedSentinelBehindLoadBalancer() throws Exception {
        var client = connect(first);
        awaitConnectedTo(client, former);

        firstTarget.set(startSentinel(promoted, 2).port()); // The open connection stays with the outdated Sentinel.
        former.stop();

        awaitConnectedTo(client, promoted);
    }

    /** {@code SENTINEL MONITOR} restarts the epoch, and Kubernetes operators use it to reconfigure a Sentinel. */
    @Test
    void ignoresHigherEpochOfSentinelThatHasLostItsPrimary() throws Exception {
        secondTarget.set(startSentinel(promoted, 0).port());
        former.stop();

        awaitConnectedTo(connect(first, second), promoted);
    }

    /** The first Sentinel monitors an unrelated server under the same name. */
    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void followsMajorityWhateverTheEpoch(int wrongEpoch) throws Exception {
        firstTarget.set(startSentinel(promoted, wrongEpoch).port());
        try (var third = new TcpProxy(startSentinel(former, 1).port())) {
            awaitConnectedTo(connect(first, second, third), former);
        }
    }

    @Test
    void leavesMajorityWhoseServerHasBecomeReplica() throws Exception {
        firstTarget.set(startSentinel(promoted, 2).port());
        former.withClient(jedis -> jedis.slaveof("127.0.0.1", garbage.port()));
        try (var third = new TcpProxy(outdated.port())) {
            awaitConnectedTo(connect(second, third, first), promoted);
        }
    }

    @Test
    void doesNotFallBackToFormerPrimary() throws Exception {
        secondTarget.set(startSentinel(promoted, 2, "sentinel auth-pass " + NAME + " secret")
                .port());
        requirePassword(promoted);
        var client = connect(second, first);

        await().untilAsserted(() -> assertThat(explain(client)).startsWith("Redis requires a password"));
    }

    @Test
    void needsNoPermissionToReadEpoch() {
        outdated.withClient(
                jedis -> jedis.aclSetUser("default", "-@all", "+hello", "+sentinel|get-master-addr-by-name"));

        awaitConnectedTo(connect(first), former);
    }

    @Test
    void reportsErrorOfPrimaryRatherThanUnreachableSentinel() {
        firstTarget.set(0);
        former.withClient(jedis -> jedis.slaveof("127.0.0.1", promoted.port()));

        assertThat(explain(connect(first, second))).contains("is a replica", "127.0.0.1:" + former.port());
    }

    private void inject(Fault fault) {
        switch (fault) {
            case NAMES_DEAD_SERVER -> former.stop();
            case NAMES_SILENT_SERVER -> former.pause();
            case NAMES_REPLICA -> former.withClient(jedis -> jedis.slaveof("127.0.0.1", garbage.port()));
            case NAMES_SERVER_THAT_REJECTS_LOGIN -> requirePassword(former);
            case NAMES_FORMER_PRIMARY -> {}
            case DOES_NOT_KNOW_NAME -> outdated.withClient(jedis -> jedis.sentinelRemove(NAME));
            case RESPONDS_WITH_ERROR -> outdated.withClient(jedis -> jedis.aclSetUser("default", "-sentinel"));
            case RESPONDS_WITH_GARBAGE -> {
                firstTarget.set(garbage.port());
                first.dropConnections();
            }
            case HANGS -> first.setBlackhole(true);
        }
    }

    /** The quorum is never reached, so the Sentinel keeps reporting this server. */
    private RedisSentinel startSentinel(RedisServer primary, int epoch, String... settings) throws IOException {
        return RedisSentinel.startMonitoring(
                processes,
                primary,
                "sentinel monitor %s 127.0.0.1 %d 9".formatted(NAME, primary.port()),
                "sentinel config-epoch %s %d".formatted(NAME, epoch),
                String.join("\n", settings));
    }

    private static void route(TcpProxy proxy, AtomicInteger target, RedisSentinel sentinel) {
        target.set(sentinel.port());
        proxy.dropConnections();
    }

    private static void requirePassword(RedisServer server) {
        server.withClient(jedis -> jedis.configSet("requirepass", "secret")
                + jedis.clientKill(ClientKillParams.clientKillParams().user("default")));
    }

    private static void babble(Socket socket) {
        try (socket) {
            socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
        } catch (IOException _) {
            // The client has already disconnected.
        }
    }

    private Redis connect(TcpProxy... sentinels) {
        var urls = List.of(sentinels).stream().map(WrongSentinelTest::url).toList();
        return new SentinelClient(
                vertx,
                new RedisOptions(options).setEndpoints(urls),
                address -> recording(address.withCredentials()),
                this::connectDirectly);
    }

    private Redis recording(String url) {
        var client = connectDirectly(url);
        return new PooledClient() {
            @Override
            public Future<RedisConnection> connect() {
                queried.add(url);
                return client.connect();
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    private Redis connectDirectly(String url) {
        return ClientOptions.createClient(
                vertx, new RedisOptions().setConnectionString(url), () -> new RedisCredentials("", ""));
    }

    private static String url(TcpProxy proxy) {
        return "redis://127.0.0.1:" + proxy.port();
    }

    private static RedisConnection subscribe(Redis client, CompletableFuture<Boolean> message) throws Exception {
        var connection = result(client.connect()).handler(push -> {
            if (push.toString().contains("released")) {
                message.complete(true);
            }
        });
        result(connection.send(Request.cmd(Command.SUBSCRIBE).arg("channel")));
        return connection;
    }

    private static void awaitConnectedTo(Redis client, RedisServer server) {
        await().atMost(30, SECONDS)
                .ignoreExceptions()
                .until(() -> connectionInfo(client).contains("laddr=127.0.0.1:" + server.port() + " "));
    }

    private static String explain(Redis client) {
        var failure = catchThrowable(() -> connectionInfo(client));
        return failure == null
                ? "no failure"
                : new RedisErrorMessage(TestConfig.of(RedisConfig.class, Map.of()))
                        .explain(failure)
                        .text();
    }

    /** A request that was sent to a silent server never ends, so it is abandoned as the election would abandon it. */
    private static String connectionInfo(Redis client) throws Exception {
        return result(client.send(Request.cmd(Command.CLIENT).arg("INFO"))
                .map(String::valueOf)
                .timeout(5, SECONDS));
    }

    private static <T extends @Nullable Object> T result(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(30, SECONDS);
    }
}
