package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNoResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.client;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.sendAsync;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests HTTP connection reuse, including the case where the server closes a connection just as the client reuses it.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ConnectionReuseTest {

    private static final RawServer.Script ECHO = peer -> {
        while (true) {
            peer.respond(peer.readRequest());
        }
    };

    @Test
    void closesIdleConnectionOnUnexpectedBytes() throws InterruptedException {
        var sendStrayBytes = new CountDownLatch(1);
        var closed = new CountDownLatch(1);
        try (var server = RawServer.withScripts(connectionNumber -> connectionNumber > 1
                ? ECHO
                : peer -> {
                    peer.respond(peer.readRequest());
                    sendStrayBytes.await();
                    peer.respond("of nobody");
                    peer.awaitClose();
                    closed.countDown();
                })) {
            var client = client(server.port());
            assertThat(assertResponse(send(client, "first")).body()).isEqualTo("first");
            sendStrayBytes.countDown();
            assertThat(closed.await(9, TimeUnit.SECONDS))
                    .as("closed before the idle timeout")
                    .isTrue();

            assertThat(assertResponse(send(client, "second")).body()).isEqualTo("second");
            assertThat(server.connectionCount()).isEqualTo(2);
        }
    }

    @Test
    void acceptsEarlyResponseAndClosesConnection() throws IOException {
        var listener = new ServerSocket();
        // Use a small buffer, or the kernel would accept the whole request even though the server does not read it.
        listener.setReceiveBufferSize(64 * 1024);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        try (var server = new RawServer(
                listener,
                connectionNumber -> connectionNumber > 1
                        ? ECHO
                        : peer -> {
                            peer.readHeaders();
                            peer.respond("early");
                            peer.awaitClose();
                        })) {
            var client = client(server.port());
            assertThat(assertResponse(send(client, "x".repeat(12_000_000))).body())
                    .isEqualTo("early");
            assertThat(assertResponse(send(client, "second")).body()).isEqualTo("second");
            assertThat(server.connectionCount()).isEqualTo(2);
        }
    }

    @Test
    void reusesConnectionForAtMostThirtySeconds() {
        try (var server = RawServer.withScript(ECHO)) {
            var clock = new ClientClock();
            var client = clock.client(server.port());
            for (int i = 0; i < 6; i++) {
                send(client, "x");
                assertThat(server.connectionCount()).isEqualTo(1);
                clock.advance(Duration.ofSeconds(5));
            }
            send(client, "x");
            assertThat(server.connectionCount()).isEqualTo(2);
        }
    }

    @Test
    @Extended
    void closesIdleConnectionsWithoutFurtherRequests() {
        var connectionClosed = new CountDownLatch(1);
        try (var server = RawServer.withScript(peer -> {
            peer.respond(peer.readRequest());
            peer.awaitClose();
            connectionClosed.countDown();
        })) {
            send(client(server.port()), "x");
            await(connectionClosed);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resendsWhenReusedConnectionClosesWithoutResponse(boolean reset) {
        try (var server = RawServer.withScripts(connectionNumber -> connectionNumber > 1
                ? ECHO
                : peer -> {
                    peer.respond(peer.readRequest());
                    peer.readRequest();
                    if (reset) {
                        peer.reset();
                    }
                })) {
            var client = client(server.port());
            var permissionChecks = new AtomicInteger();
            send(client, "first");

            assertThat(assertResponse(send(client, "second", () -> permissionChecks.incrementAndGet() > 0))
                            .body())
                    .isEqualTo("second");
            assertThat(permissionChecks).hasValue(2);
            assertThat(server.requestBodies()).containsExactly("first", "second", "second");
        }
    }

    @Test
    void resendsAtMostOnceAndRechecksPermissionFirst() {
        try (var server = RawServer.withScripts(connectionNumber -> peer -> {
            var body = peer.readRequest();
            if (connectionNumber == 1) {
                peer.respond(body);
                peer.readRequest();
            }
        })) {
            var client = client(server.port());
            send(client, "first");
            assertThat(assertNoResponse(send(client, "second"))).startsWith("no response: ");
            assertThat(server.requestBodies()).containsExactly("first", "second", "second");
        }
        try (var server = RawServer.withScript(peer -> {
            peer.respond(peer.readRequest());
            peer.readRequest();
        })) {
            var client = client(server.port());
            var firstCheck = new AtomicBoolean(true);
            send(client, "first");
            assertThat(assertNoResponse(send(client, "second", () -> firstCheck.getAndSet(false))))
                    .contains("no longer allowed to resend");
            assertThat(server.requestBodies()).containsExactly("first", "second");
        }
    }

    @Test
    void doesNotResendWhenReusedConnectionClosesMidResponse() {
        try (var server = RawServer.withScript(peer -> {
            peer.respond(peer.readRequest());
            peer.readRequest();
            peer.send("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nab");
        })) {
            var client = client(server.port());
            send(client, "first");
            assertThat(assertNoResponse(send(client, "second"))).startsWith("no complete response: ");
            assertThat(server.requestBodies()).containsExactly("first", "second");
        }
    }

    @Test
    void hundredsOfPendingRequestsDoNotBlockNewOnes() {
        var release = new CountDownLatch(1);
        try (var server = RawServer.withScript(peer -> {
            var body = peer.readRequest();
            if (!body.equals("quick")) {
                release.await();
            }
            peer.respond(body);
        })) {
            var client = client(server.port());
            var slowRequests = new ArrayList<CompletableFuture<SendResult>>();
            for (int i = 0; i < 300; i++) {
                slowRequests.add(sendAsync(client, "slow", () -> true));
            }
            Awaitility.await().until(() -> server.requestBodies().size() == 300);

            assertThat(assertResponse(send(client, "quick")).body()).isEqualTo("quick");
            release.countDown();
            slowRequests.forEach(
                    result -> assertThat(assertResponse(result.join()).body()).isEqualTo("slow"));
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
