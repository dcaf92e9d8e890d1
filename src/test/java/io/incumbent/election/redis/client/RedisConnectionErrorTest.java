package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.election.Bid;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.RedisServer;
import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import io.vertx.mutiny.core.Vertx;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the error messages for a port that is open but does not accept a Redis connection. */
@NeedsServers
class RedisConnectionErrorTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static Vertx vertx;
    private static RedisServer server;

    @BeforeAll
    static void start() {
        vertx = Vertx.vertx();
        server = RedisServer.start();
    }

    @AfterAll
    static void close() {
        vertx.close().await().atMost(TIMEOUT);
        server.close();
    }

    /** The connection hangs because Redis waits for a complete command while the client waits for the TLS handshake. */
    @Test
    void reportsTlsToPlaintextPortAsTimeout() {
        assertThat(connectAndFail("rediss://127.0.0.1:" + server.port(), Duration.ofSeconds(1)))
                .returns(RedisFailure.TIMEOUT, Failure::kind)
                .extracting(Failure::message)
                .asString()
                .contains("value=rediss://")
                .contains("Also check that this port supports TLS, because the URL uses rediss://");
    }

    @Test
    void reportsPlaintextToTlsPortAsClosedConnection() throws Exception {
        try (var tls = tlsServer()) {
            assertThat(connectAndFail("redis://127.0.0.1:" + tls.getLocalPort(), TIMEOUT))
                    .returns(RedisFailure.CONNECTION_CLOSED, Failure::kind)
                    .extracting(Failure::message)
                    .asString()
                    .contains("accepts connections and then closes them", "whether the port requires TLS");
        }
    }

    @Test
    void reportsUntrustedCertificate() throws Exception {
        try (var tls = tlsServer()) {
            assertThat(connectAndFail("rediss://127.0.0.1:" + tls.getLocalPort(), TIMEOUT))
                    .returns(RedisFailure.CERTIFICATE_UNTRUSTED, Failure::kind)
                    .extracting(Failure::message)
                    .asString()
                    .contains("unable to find valid certification path", "Set incumbent.redis.ca");
        }
    }

    @Test
    void reportsResetAsClosedConnection() throws IOException {
        try (var resettingServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            serve(resettingServer, connection -> connection.setSoLinger(true, 0));
            assertThat(connectAndFail("redis://127.0.0.1:" + resettingServer.getLocalPort(), TIMEOUT))
                    .returns(RedisFailure.CONNECTION_CLOSED, Failure::kind)
                    .extracting(Failure::message)
                    .asString()
                    .contains("maxclients has not been reached", "quarkus.redis.protocol-negotiation=false");
        }
    }

    private static ServerSocket tlsServer() throws Exception {
        var socket = CertificateFiles.serverContext("here")
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        serve(socket, connection -> connection.getInputStream().read());
        return socket;
    }

    private interface ConnectionHandler {
        void handle(Socket connection) throws IOException;
    }

    private static void serve(ServerSocket serverSocket, ConnectionHandler handler) {
        Thread.ofVirtual().start(() -> {
            while (!serverSocket.isClosed()) {
                try (var connection = serverSocket.accept()) {
                    handler.handle(connection);
                } catch (IOException e) {
                    // Expected when a handshake fails or the test closes the server socket.
                }
            }
        });
    }

    private record Failure(RedisFailure kind, String message) {}

    private static Failure connectAndFail(String url, Duration timeout) {
        var client = RedisClients.create(vertx, url);
        try {
            var lease = RedisClients.lease(RedisAPI.api(client), RedisKeys.of("orders"), TIMEOUT);
            var error = catchThrowable(() -> lease.acquire(new Bid("a", 1), Optional.empty(), timeout));
            var config = TestConfig.of(RedisConfig.class, Map.of("incumbent.redis.hosts", url));
            return new Failure(
                    RedisFailure.of(error),
                    new RedisErrorMessage(config).explain(error).text());
        } finally {
            client.close();
        }
    }
}
