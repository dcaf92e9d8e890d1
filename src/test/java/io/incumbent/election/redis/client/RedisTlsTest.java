package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.Extended;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.platform.tls.TestCa;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisSentinel;
import io.incumbent.stores.RedisServer;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;

/** Tests Incumbent's own TLS settings against a Redis server that requires client certificates. */
@NeedsServers
@NeedsOpenssl
@Extended
class RedisTlsTest {

    private final Vertx vertx = Vertx.vertx();
    private final Map<String, String> settings = new HashMap<>();

    /** The options that Quarkus builds for a rediss:// address. */
    private final NetClientOptions network = new NetClientOptions().setSsl(true).setHostnameVerificationAlgorithm("");

    private final int port = Ports.free();

    @TempDir
    private Path directory;

    private TestCa ca;
    private TestCa.Identity serverIdentity;
    private TestCa.Identity clientIdentity;
    private RedisServer server;

    @BeforeEach
    void startServer() throws Exception {
        ca = TestCa.create(directory, "first");
        serverIdentity = ca.issue("server");
        clientIdentity = ca.issue("client");
        server = RedisServer.start(
                "--tls-port", Integer.toString(port),
                "--tls-cert-file", serverIdentity.certificate().toString(),
                "--tls-key-file", serverIdentity.key().toString(),
                "--tls-ca-cert-file", ca.certificate().toString());
        settings.put("incumbent.redis.hosts", "rediss://127.0.0.1:" + port);
        settings.put("incumbent.redis.ca", ca.certificate().toString());
        settings.put("incumbent.redis.certificate", clientIdentity.certificate().toString());
        settings.put("incumbent.redis.key", clientIdentity.key().toString());
    }

    @AfterEach
    void stop() {
        vertx.close();
        server.close();
    }

    @Test
    void usesRotatedCaAndClientCertificate() throws Exception {
        var client = connect();
        assertThat(ping(client)).isEqualTo("PONG");

        var next = TestCa.create(directory, "second");
        next.issue("server").copyTo(serverIdentity);
        next.issue("client").copyTo(clientIdentity);
        Files.writeString(ca.certificate(), Files.readString(next.certificate()));
        server.restart();

        Awaitility.await()
                .atMost(1, TimeUnit.MINUTES)
                .ignoreExceptions()
                .until(() -> ping(client).equals("PONG"));
    }

    @Test
    void verifiesHostNameUnlessDisabled() throws Exception {
        ca.issue("elsewhere", TestCa.EC_KEY, "DNS:elsewhere.example").copyTo(serverIdentity);
        server.restart();

        var failure = catchThrowable(() -> ping(connect()));
        assertThat(new RedisErrorMessage(config()).explain(failure).text()).contains("Use a host name that");

        settings.put("incumbent.redis.verify-hostname", "false");
        assertThat(ping(connect())).isEqualTo("PONG");
    }

    @Test
    void verifiesHostNameWithoutIncumbentCertificateFiles() throws Exception {
        ca.issue("elsewhere", TestCa.EC_KEY, "DNS:elsewhere.example").copyTo(serverIdentity);
        server.restart();
        server.withClient(redis -> redis.configSet("tls-auth-clients", "no"));
        useOnlyQuarkusSettings();
        assertThat(configure(config().hosts()).getNetClientOptions().getHostnameVerificationAlgorithm())
                .as("with the system's CAs")
                .isEqualTo("HTTPS");
        network.setTrustOptions(
                new PemTrustOptions().addCertPath(ca.certificate().toString()));

        var failure = catchThrowable(() -> ping(connect()));

        assertThat(new RedisErrorMessage(config()).explain(failure).text()).contains("Use a host name that");
    }

    @Test
    void usesTlsForSentinelAndPrimary() throws Exception {
        assertThat(pingThroughSentinel("127.0.0.1")).isEqualTo("PONG");
    }

    @Test
    void explainsIpAddressThatSentinelAnnounces() throws Exception {
        ca.issue("named", TestCa.EC_KEY, "DNS:localhost").copyTo(serverIdentity);
        server.restart();

        var failure = catchThrowable(() -> pingThroughSentinel("localhost"));

        assertThat(new RedisErrorMessage(config()).explain(failure).text())
                .contains("announce-hostnames", "incumbent.redis.verify-hostname=false", "127.0.0.1");
    }

    private String pingThroughSentinel(String host) throws Exception {
        int sentinelPort = Ports.free();
        try (var processes = ProcessGroup.named("incumbent-sentinel").open()) {
            RedisSentinel.startMonitoring(
                    processes,
                    server,
                    "sentinel monitor encrypted 127.0.0.1 " + port + " 1",
                    "tls-port " + sentinelPort,
                    "tls-cert-file " + serverIdentity.certificate(),
                    "tls-key-file " + serverIdentity.key(),
                    "tls-ca-cert-file " + ca.certificate());
            var options = configure(List.of("rediss://" + host + ":" + sentinelPort))
                    .setType(RedisClientType.SENTINEL)
                    .setMasterName("encrypted");
            var client = ClientOptions.createClient(vertx, options, () -> new RedisCredentials("", ""));
            return ping(client);
        }
    }

    /** The seed node redirects to an IP address, but the certificates list only a host name. */
    @Test
    void reportsTlsErrorOfRedirectTarget() throws Exception {
        var identity = ca.issue("node", TestCa.EC_KEY, "DNS:localhost");
        int seedPort = Ports.free();
        try (var owner = startClusterNode(identity, Ports.free());
                var seed = startClusterNode(identity, seedPort)) {
            owner.withClient(
                    jedis -> jedis.clusterAddSlots(IntStream.range(0, 16_384).toArray()));
            seed.withClient(jedis -> jedis.clusterMeet("127.0.0.1", owner.port()));
            for (var node : List.of(owner, seed)) {
                Awaitility.await()
                        .atMost(1, TimeUnit.MINUTES)
                        .until(() -> node.withClient(Jedis::clusterInfo).contains("cluster_state:ok"));
            }
            var options = configure(List.of("rediss://localhost:" + seedPort)).setType(RedisClientType.CLUSTER);
            var client = ClientOptions.createClient(vertx, options, () -> new RedisCredentials("", ""));

            var failure =
                    catchThrowable(() -> client.send(Request.cmd(Command.GET).arg("lease"))
                            .toCompletionStage()
                            .toCompletableFuture()
                            .get(1, TimeUnit.MINUTES));

            assertThat(RedisFailure.of(failure)).isEqualTo(RedisFailure.CERTIFICATE_UNTRUSTED);
            assertThat(new RedisErrorMessage(config()).explain(failure).text())
                    .contains("cluster-announce-hostname", "incumbent.redis.verify-hostname=false", "127.0.0.1:");
        }
    }

    private RedisServer startClusterNode(TestCa.Identity identity, int tlsPort) {
        int plainPort = Ports.freeForRedisCluster();
        return RedisServer.start(
                plainPort,
                "--cluster-enabled",
                "yes",
                "--cluster-announce-ip",
                "127.0.0.1",
                "--cluster-announce-port",
                Integer.toString(tlsPort),
                "--cluster-announce-bus-port",
                Integer.toString(plainPort + 10_000),
                "--tls-port",
                Integer.toString(tlsPort),
                "--tls-cert-file",
                identity.certificate().toString(),
                "--tls-key-file",
                identity.key().toString(),
                "--tls-ca-cert-file",
                ca.certificate().toString());
    }

    @Test
    void rejectsCertificatesForPlaintextAddress() {
        settings.put("incumbent.redis.hosts", server.url());

        assertThatThrownBy(this::connect).hasMessageContaining("does not start with rediss://");
    }

    @Test
    void rejectsQuarkusTlsSettingsExceptNamedConfiguration() {
        RedisTls.rejectUnsupportedSettings(withVariable("QUARKUS_REDIS_TLS_CONFIGURATION_NAME"));

        assertThatThrownBy(() -> RedisTls.rejectUnsupportedSettings(withVariable("QUARKUS_REDIS_TLS_TRUST_ALL")))
                .hasMessageContainingAll("quarkus.redis.tls.trust", "incumbent.redis.ca");
    }

    private static Config withVariable(String name) {
        return new SmallRyeConfigBuilder()
                .withSources(new EnvConfigSource(Map.of(name, "true"), EnvConfigSource.ORDINAL))
                .build();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            redis://h          | incumbent.redis.verify-hostname=true               | despite incumbent.redis.verify
            redis://h          | incumbent.redis.hosts=rediss://h                   | address in quarkus.redis.hosts
            redis://h?ssl=true | incumbent.redis.verify-hostname=false              | TLS parameters
            """)
    void warnsAboutSettingWithoutEffect(String address, String setting, String expected) {
        useOnlyQuarkusSettings();
        settings.put("incumbent.redis.hosts", address);
        settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);

        assertThat(warnings(address)).anyMatch(line -> line.contains(expected));
    }

    @Test
    void warnsIfTrustAllDefeatsHostVerification() {
        assertThat(warnings("rediss://h")).isEmpty();
        useOnlyQuarkusSettings();
        settings.put("incumbent.redis.verify-hostname", "true");
        network.setTrustAll(true);

        assertThat(warnings("rediss://h")).singleElement().asString().contains("trust-all", "verify-hostname");
    }

    @Test
    void warnsAboutTrustAll() {
        useOnlyQuarkusSettings();
        network.setTrustAll(true);
        assertThat(warnings("rediss://h")).singleElement().asString().contains("accepts any Redis certificate");
    }

    private void useOnlyQuarkusSettings() {
        settings.keySet().retainAll(Set.of("incumbent.redis.hosts"));
    }

    private List<String> warnings(String address) {
        try (var log = new LogCapture(RedisTlsWarnings.class)) {
            var _ = configure(List.of(address));
            return log.lines();
        }
    }

    private RedisConfig config() {
        return TestConfig.of(RedisConfig.class, settings);
    }

    private Redis connect() {
        return ClientOptions.createClient(
                vertx, configure(config().hosts()), RedisCredentials.forRedis(config(), Optional.empty()));
    }

    private RedisOptions configure(List<String> addresses) {
        var options = new RedisOptions().setEndpoints(addresses).setNetClientOptions(new NetClientOptions(network));
        RedisTls.configure(options, config(), Optional.empty(), vertx);
        return options;
    }

    private static String ping(Redis client) throws Exception {
        return String.valueOf(client.send(Request.cmd(Command.PING))
                .toCompletionStage()
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES));
    }
}
