package io.incumbent.process.security;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.is;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS connections, with certificate verification, to PostgreSQL, Redis and the delivery target. */
@NeedsProcesses
@Extended
class EncryptedConnectionsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String BODY = "{\"side\": \"buy\"}";

    private record Delivery(String idempotencyKey, String term, String body) {}

    private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path directory;

    private Path certificate;
    private PostgresServer postgres;
    private RedisServer redis;
    private int redisTlsPort;
    private HttpsServer target;

    @BeforeEach
    void startServers() throws Exception {
        certificate = CertificateFiles.file("here.crt").toAbsolutePath();
        var key = Files.copy(CertificateFiles.file("here.key"), directory.resolve("here.key"));
        // PostgreSQL rejects a key file that other users can read.
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        postgres = PostgresServer.start(
                Map.of("ssl", "on", "ssl_cert_file", certificate.toString(), "ssl_key_file", key.toString()));
        redisTlsPort = Ports.free();
        redis = RedisServer.start(
                "--tls-port",
                Integer.toString(redisTlsPort),
                "--tls-cert-file",
                certificate.toString(),
                "--tls-key-file",
                key.toString(),
                "--tls-auth-clients",
                "no");
        target = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        target.setHttpsConfigurator(new HttpsConfigurator(CertificateFiles.serverContext("here")));
        target.createContext("/", this::receive);
        target.start();
    }

    private void receive(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        deliveries.add(new Delivery(
                headers.getFirst("Idempotency-Key"),
                headers.getFirst("Incumbent-Term"),
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    @AfterEach
    void stopServers() {
        target.stop(0);
        redis.close();
        postgres.close();
    }

    @Test
    void electsLeaderAndDeliversSignalOverTls() throws Exception {
        var database = postgres.newDatabase();
        try (var cluster = InstanceCluster.of(
                InstanceCluster.withOverrides(InstanceCluster.STABLE_TIMINGS, environment(database)))) {
            cluster.start();
            var leader = cluster.awaitLeader();

            String id = Webhooks.send(leader, "order-17", BODY).extract().path("id");

            Awaitility.await("delivered").atMost(TIMEOUT).until(() -> !deliveries.isEmpty());
            long term = cluster.view(leader).orElseThrow().term().orElseThrow();
            assertThat(deliveries).containsExactly(new Delivery(id, Long.toString(term), BODY));
            Awaitility.await("recorded")
                    .atMost(TIMEOUT)
                    .until(
                            () -> given(at(leader.httpPort()))
                                    .get("/signals/" + id)
                                    .path("status"),
                            is("COMPLETED"));
            assertThat(countConnections(database, "ssl")).isPositive();
            assertThat(countConnections(database, "NOT ssl")).isZero();
        }
    }

    private Map<String, String> environment(String database) {
        var ca = certificate.toString();
        return Map.ofEntries(
                Map.entry(
                        "INCUMBENT_DATABASE_URL",
                        database + "?sslmode=verify-full&sslrootcert=" + ca + "&"
                                + InstanceCluster.LONG_LOGIN_TIMEOUTS),
                Map.entry("INCUMBENT_DATABASE_USERNAME", postgres.user()),
                Map.entry("INCUMBENT_REDIS_HOSTS", "rediss://127.0.0.1:" + redisTlsPort),
                Map.entry("QUARKUS_REDIS_TLS_CONFIGURATION_NAME", "redis"),
                Map.entry("QUARKUS_TLS_REDIS_TRUST_STORE_PEM_CERTS", ca),
                Map.entry("QUARKUS_TLS_REDIS_HOSTNAME_VERIFICATION_ALGORITHM", "HTTPS"),
                Map.entry("INCUMBENT_SIGNALS_AUTHENTICATION", "none"),
                Map.entry("INCUMBENT_DISPATCH_AUTHENTICATION", "none"),
                Map.entry(
                        "INCUMBENT_DISPATCH_URL",
                        "https://127.0.0.1:" + target.getAddress().getPort() + "/signals"),
                Map.entry("INCUMBENT_DELIVERY_CA", ca));
    }

    /** Counts Incumbent's connections that match the condition, as reported by PostgreSQL. */
    private static int countConnections(String database, String condition) throws SQLException {
        try (var connection = PostgresServer.connect(database);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT count(*) FROM pg_stat_ssl JOIN pg_stat_activity USING (pid)"
                        + " WHERE datname = current_database() AND application_name LIKE 'incumbent%' AND "
                        + condition)) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
