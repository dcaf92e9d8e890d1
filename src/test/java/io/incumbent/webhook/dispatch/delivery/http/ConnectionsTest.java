package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.NO_TLS_FILES;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNotConnected;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.client;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.sendAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.incumbent.stores.Ports;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests URL parsing, DNS resolution, and connection establishment. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ConnectionsTest {

    private static final RawServer.Script ECHO_ONCE = peer -> peer.respond(peer.readRequest());

    @ParameterizedTest
    @CsvSource({
        "http://host, false, host, 80, /, host",
        "https://host, true, host, 443, /, host",
        "http://host:8080/a%20b?c=d&e, false, host, 8080, /a%20b?c=d&e, host:8080",
        "http://[::1]:81/ü, false, ::1, 81, /%C3%BC, [::1]:81",
        "https://[2001:db8::1]?x, true, 2001:db8::1, 443, /?x, [2001:db8::1]",
    })
    void parsesTargetUrl(URI url, boolean secure, String host, int port, String path, String authority) {
        assertThat(HttpTarget.of(url)).isEqualTo(new HttpTarget(secure, host, port, path, authority));
    }

    @Test
    void connectsToIpv6Address() throws IOException {
        ServerSocket listener;
        try {
            listener = new ServerSocket(0, 10, InetAddress.ofLiteral("::1"));
        } catch (IOException e) {
            assumeTrue(false, "needs IPv6");
            return;
        }
        try (var server = new RawServer(listener, _ -> ECHO_ONCE)) {
            var client = client(URI.create("http://[::1]:" + server.port() + "/"), InetAddress::getAllByName);
            assertThat(assertResponse(send(client, "x")).body()).isEqualTo("x");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address")
    void triesNextAddressImmediatelyWhenConnectionIsRefused() throws IOException {
        try (var server = RawServer.withScript(ECHO_ONCE)) {
            var url = URI.create("http://target.example:" + server.port() + "/");
            var client = client(url, _ -> new InetAddress[] {
                InetAddress.ofLiteral("127.0.0.77"), InetAddress.ofLiteral("127.0.0.1") // the first refuses connections
            });
            for (int i = 0; i < 3; i++) {
                assertThat(assertResponse(send(client, "x" + i)).body()).isEqualTo("x" + i);
            }
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address")
    void followsDnsChangeWithoutFailingRequest() throws IOException {
        var address = new AtomicReference<>("127.0.0.1");
        try (var newServer = new RawServer(
                new ServerSocket(Ports.free(), 10, InetAddress.ofLiteral("127.0.0.78")), _ -> ECHO_ONCE)) {
            var url = URI.create("http://target.example:" + newServer.port() + "/");
            var client = client(url, _ -> new InetAddress[] {InetAddress.ofLiteral(address.get())});
            try (var _ = new RawServer(
                    new ServerSocket(newServer.port(), 10, InetAddress.ofLiteral("127.0.0.1")), _ -> ECHO_ONCE)) {
                assertThat(assertResponse(send(client, "before")).body()).isEqualTo("before");
            }
            address.set("127.0.0.78");
            assertThat(assertResponse(send(client, "after")).body()).isEqualTo("after");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address")
    void triesNextAddressAfterConnectTimeout() throws IOException {
        try (var server = RawServer.withScript(ECHO_ONCE);
                var _ = new FullBacklogServer("127.0.0.77", server.port())) {
            var client = new TargetClient(
                    ClientFixture.direct(URI.create("http://target.example:" + server.port() + "/")),
                    NO_TLS_FILES,
                    Duration.ofSeconds(4),
                    TestDelivery.vertx(),
                    System::nanoTime,
                    _ -> new InetAddress[] {InetAddress.ofLiteral("127.0.0.77"), InetAddress.ofLiteral("127.0.0.1")});
            assertThat(assertResponse(send(client, "x")).body()).isEqualTo("x");
        }
    }

    @Test
    void describesConnectionFailureInOneLine() {
        var refusedUrl = URI.create("http://127.0.0.1:" + Ports.free() + "/");
        assertThat(assertNotConnected(send(client(refusedUrl, InetAddress::getAllByName), "x")))
                .startsWith("connection failed: ")
                .containsIgnoringCase("refused");
        var unknownHostUrl = URI.create("http://target.example/");
        assertThat(assertNotConnected(send(
                        client(unknownHostUrl, host -> {
                            throw new UnknownHostException(host);
                        }),
                        "x")))
                .isEqualTo("connection failed: unknown host target.example");
        assertThat(assertNotConnected(send(client(unknownHostUrl, _ -> new InetAddress[0]), "x")))
                .isEqualTo("connection failed: no address found for host target.example");
    }

    /**
     * Simulates a DNS outage. The first three lookups hang, and later lookups return the cached address, as the JVM
     * would.
     */
    @Test
    void hangingLookupsTimeOutWithoutBlockingOtherRequests() {
        var release = new CountDownLatch(1);
        var lookupCount = new AtomicInteger();
        try (var server = RawServer.withScript(ECHO_ONCE)) {
            var client = new TargetClient(
                    ClientFixture.direct(URI.create("http://target.example:" + server.port() + "/")),
                    NO_TLS_FILES,
                    Duration.ofSeconds(1),
                    TestDelivery.vertx(),
                    System::nanoTime,
                    _ -> {
                        if (lookupCount.incrementAndGet() <= 3) {
                            awaitLatch(release);
                        }
                        return new InetAddress[] {InetAddress.ofLiteral("127.0.0.1")};
                    });
            var hangingRequests = new ArrayList<CompletableFuture<SendResult>>();
            for (int i = 0; i < 3; i++) {
                hangingRequests.add(sendAsync(client, "hangs", () -> true));
            }
            Awaitility.await().until(() -> lookupCount.get() == 3);

            Awaitility.await("a later request succeeds")
                    .until(() -> send(client, "others") instanceof SendResult.Response);
            hangingRequests.forEach(result -> assertThat(assertNotConnected(result.join()))
                    .isEqualTo("connection failed: DNS lookup of target.example timed out after 1 s"));
        } finally {
            release.countDown();
        }
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The kernel's table shows the time until the next probe in hundredths of a second, after the timer's kind 02. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void sendsKeepaliveProbesBeforeANatDropsTheConnection() {
        try (var server = RawServer.withScript(peer -> {
            peer.respond(peer.readRequest());
            peer.readRequest();
        })) {
            assertResponse(send(client(server.port()), "x"));
            var timer = Pattern.compile(":%04X 01 \\S+ 02:(\\w+)".formatted(server.port()));

            await().untilAsserted(() -> {
                var table = Files.readString(Path.of("/proc/net/tcp"));
                var ipv6 = Path.of("/proc/net/tcp6");
                assertThat(timer.matcher(Files.exists(ipv6) ? table + Files.readString(ipv6) : table)
                                .results()
                                .map(match -> Long.parseLong(match.group(1), 16) / 100))
                        .isNotEmpty()
                        .allMatch(seconds -> seconds <= 30);
            });
        }
    }
}
