package io.incumbent.platform.network;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.ProxyOptions;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code DnsServerTest} covers a DNS server that does not respond. */
class AsyncDnsTransportTest {

    private final Vertx vertx = AsyncDnsTransport.createVertx(new VertxOptions().setEventLoopPoolSize(1));

    @AfterEach
    void close() throws Exception {
        await(vertx.close());
    }

    @Test
    void connectsToHostname() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            var socket = await(vertx.createNetClient().connect(server.getLocalPort(), "localhost"));

            assertThat(socket.remoteAddress().hostName()).isEqualTo("localhost");
            assertThat(socket.remoteAddress().port()).isEqualTo(server.getLocalPort());
        }
    }

    @Test
    void reportsUnknownHost() {
        // The JVM rejects this name without sending a query.
        assertThatThrownBy(() -> await(vertx.createNetClient().connect(6379, "[redis]")))
                .hasCauseInstanceOf(UnknownHostException.class);
    }

    @Test
    void passesHostnameToProxy() throws Exception {
        try (var proxy = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            proxy.setSoTimeout(60_000);
            var options = new ProxyOptions().setHost("127.0.0.1").setPort(proxy.getLocalPort());
            var _ = vertx.createNetClient(new NetClientOptions().setProxyOptions(options))
                    .connect(6379, "localhost");

            try (var connection = proxy.accept()) {
                var request = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
                assertThat(request.readLine()).isEqualTo("CONNECT localhost:6379 HTTP/1.1");
            }
        }
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(1, MINUTES);
    }
}
