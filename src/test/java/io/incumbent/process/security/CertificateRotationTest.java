package io.incumbent.process.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.platform.tls.TestCa;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mutual TLS with Redis and HTTPS on an instance's own port, while the certificates are replaced. */
@NeedsProcesses
@Extended
@NeedsOpenssl
class CertificateRotationTest {

    private final Map<String, String> environment = new HashMap<>(InstanceCluster.FREQUENT_RENEWALS);

    @TempDir
    private Path directory;

    private TestCa ca;
    private TestCa.Identity server;
    private TestCa.Identity client;

    private RedisServer redis;

    @BeforeEach
    void startServers() throws Exception {
        ca = TestCa.create(directory, "first");
        server = ca.issue("server");
        client = ca.issue("client", "genrsa -traditional 2048", "DNS:client");
        var postgres = PostgresServer.shared();
        int port = Ports.free();
        redis = RedisServer.start(
                "--tls-port", Integer.toString(port),
                "--tls-cert-file", server.certificate().toString(),
                "--tls-key-file", server.key().toString(),
                "--tls-ca-cert-file", ca.certificate().toString());
        environment.putAll(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
        environment.put("INCUMBENT_REDIS_HOSTS", "rediss://127.0.0.1:" + port);
    }

    @AfterEach
    void stopServers() {
        redis.close();
    }

    @Test
    void followsRedisCertificatesAndSystemCas() throws Exception {
        environment.put("SSL_CERT_FILE", ca.certificate().toString());
        environment.put("INCUMBENT_REDIS_CERTIFICATE", client.certificate().toString());
        environment.put("INCUMBENT_REDIS_KEY", client.key().toString());

        assertLeaseIsHeldAgainAfterRotation();
    }

    @Test
    void followsRedisCertificatesInQuarkusSettings() throws Exception {
        useQuarkusSettings("CLIENT");

        assertLeaseIsHeldAgainAfterRotation();
    }

    @Test
    void verifiesRedisHostNameWithQuarkusSettings() throws Exception {
        useQuarkusSettings("CLIENT");
        ca.issue("elsewhere", TestCa.EC_KEY, "DNS:elsewhere.example").copyTo(server);
        redis.restart();

        try (var cluster = InstanceCluster.of(environment)) {
            var instance = cluster.run(Map.of());
            instance.awaitLog("certificate.* key=incumbent.redis.hosts");
        }
    }

    @Test
    void rejectsVariableThatQuarkusWouldIgnore() throws Exception {
        useQuarkusSettings("0");

        try (var cluster = InstanceCluster.of(environment)) {
            var instance = cluster.run(Map.of());
            assertThat(instance.awaitExit()).isNotZero();
            assertThat(cluster.log(instance)).contains("QUARKUS_TLS_REDIS_KEY_STORE_PEM_CLIENT_CERT");
        }
    }

    @Test
    void commandsReachInstanceThatServesOnlyHttps() throws Exception {
        int port = Ports.free();
        var own = ca.issue("own", TestCa.EC_KEY, "DNS:incumbent.example");
        var tokens = Files.writeString(directory.resolve("operators"), "0123456789abcdef0123456789abcdef");
        environment.putAll(Map.of(
                "INCUMBENT_REDIS_HOSTS", redis.url(),
                "INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString(),
                "QUARKUS_HTTP_SSL_PORT", Integer.toString(port),
                "QUARKUS_HTTP_INSECURE_REQUESTS", "disabled",
                "QUARKUS_HTTP_SSL_CERTIFICATE_FILES", own.certificate().toString(),
                "QUARKUS_HTTP_SSL_CERTIFICATE_KEY_FILES", own.key().toString(),
                "QUARKUS_HTTP_SSL_CERTIFICATE_RELOAD_PERIOD", "30s"));

        try (var cluster = InstanceCluster.of(environment)) {
            cluster.run(Map.of());
            awaitSuccess(cluster, "status");
            awaitSuccess(cluster, "pause");

            var url = "https://127.0.0.1:" + port;
            var untrusted = cluster.run(Map.of(), "status", "--url", url);
            assertThat(untrusted.awaitExit()).isEqualTo(3);
            assertThat(cluster.log(untrusted)).contains("--ca-file");

            var next = TestCa.create(directory, "second");
            next.issue("own").copyTo(own);
            awaitSuccess(
                    cluster,
                    "status",
                    "--url",
                    url,
                    "--ca-file",
                    next.certificate().toString());
        }
    }

    private void useQuarkusSettings(String keyName) {
        var keyStore = "QUARKUS_TLS_REDIS_KEY_STORE_PEM_" + keyName;
        environment.put("QUARKUS_REDIS_TLS_CONFIGURATION_NAME", "redis");
        environment.put(
                "QUARKUS_TLS_REDIS_TRUST_STORE_PEM_CERTS", ca.certificate().toString());
        environment.put("QUARKUS_TLS_REDIS_HOSTNAME_VERIFICATION_ALGORITHM", "HTTPS");
        environment.put(keyStore + "_CERT", client.certificate().toString());
        environment.put(keyStore + "_KEY", client.key().toString());
    }

    private void assertLeaseIsHeldAgainAfterRotation() throws Exception {
        try (var cluster = InstanceCluster.of(environment)) {
            cluster.start();
            var leader = cluster.awaitLeader();

            var next = TestCa.create(directory, "second");
            next.issue("server").copyTo(server);
            next.issue("client").copyTo(client);
            Files.writeString(ca.certificate(), Files.readString(next.certificate()));
            redis.restart();

            // Redis restarts empty, so any key proves that the instance has connected with the new certificates.
            Awaitility.await("the lease")
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> redis.withClient(jedis -> jedis.dbSize() > 0));
            assertThat(cluster.awaitLeader()).isSameAs(leader);
        }
    }

    private static void awaitSuccess(InstanceCluster cluster, String... arguments) {
        Awaitility.await(String.join(" ", arguments))
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInterval(1, TimeUnit.SECONDS)
                .until(() -> cluster.run(Map.of(), arguments).exit().get() == 0);
    }
}
