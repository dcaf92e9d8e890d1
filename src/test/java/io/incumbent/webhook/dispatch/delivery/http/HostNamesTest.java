package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.LONG_TIMEOUT;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.NO_TLS_FILES;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNotConnected;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.direct;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.namedAddresses;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.sendAsync;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.trusting;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests host names that have several addresses or contain an underscore, with and without TLS. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address")
class HostNamesTest {

    private static final String BAD_ADDRESS = "127.0.0.77";
    private static final RawServer.Script ECHO_ONCE = peer -> peer.respond(peer.readRequest());

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void concurrentRequestsSkipAddressThatRefuses(String scheme) throws IOException {
        try (var server = startServer(scheme, "elsewhere")) {
            assertConcurrentRequestsSucceed(twoAddressClient(scheme, server.port(), LONG_TIMEOUT, new AtomicLong()));
        }
    }

    /** The client's clock stands still, so the second address gets the whole connect timeout even on a busy machine. */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void concurrentRequestsSkipSilentAddress(String scheme) throws IOException {
        try (var server = startServer(scheme, "elsewhere");
                var _ = new FullBacklogServer(BAD_ADDRESS, server.port())) {
            assertConcurrentRequestsSucceed(
                    twoAddressClient(scheme, server.port(), Duration.ofSeconds(10), new AtomicLong()));
        }
    }

    @Test
    void avoidsFailedAddressAcrossPoolsForLimitedTime() throws IOException {
        var clock = new AtomicLong();
        try (var server = startServer("https", "elsewhere");
                var broken = new RawServer(
                        new ServerSocket(server.port(), 10, InetAddress.ofLiteral(BAD_ADDRESS)),
                        _ -> peer -> peer.send("this is not TLS\r\n"))) {
            var client = twoAddressClient("https", server.port(), LONG_TIMEOUT, clock);
            assertResponse(send(client, "x"));
            int connections = broken.connectionCount();

            clock.addAndGet(Duration.ofMinutes(1).toNanos());
            assertResponse(send(client, "x"));
            assertThat(broken.connectionCount()).isEqualTo(connections);

            clock.addAndGet(Duration.ofMinutes(5).toNanos());
            assertResponse(send(client, "x"));
            assertThat(broken.connectionCount()).isGreaterThan(connections);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void connectsToHostWithUnderscore(String scheme) throws IOException {
        try (var server = startServer(scheme, "underscore")) {
            var client = client(scheme + "://my_bot:" + server.port(), trusting("underscore"));
            assertThat(assertResponse(send(client, "x")).body()).isEqualTo("x");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "other_bot, underscore, underscore, matching other_bot",
        "my_bot, underscore, here, incumbent.delivery.ca",
        "my_bot, underscore, , incumbent.delivery.ca",
        "elsewhere.example, here, here, matching elsewhere.example", // The certificate is valid for the IP address.
    })
    void rejectsCertificateThatIsNotValidForName(String host, String presented, String trusted, String expected)
            throws IOException {
        try (var server = startServer("https", presented)) {
            var client =
                    client("https://" + host + ":" + server.port(), trusted == null ? NO_TLS_FILES : trusting(trusted));
            assertThat(assertNotConnected(send(client, "x"))).contains("TLS: ", expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"elsewhere.example", "my_bot.bots.example"})
    void sendsHostNameAsServerNameIndication(String host) {
        var clientHello = new CompletableFuture<String>();
        try (var server = RawServer.withScript(peer -> {
            var record = new DataInputStream(peer.socket().getInputStream());
            record.skipNBytes(3); // the type and version of the TLS record
            clientHello.complete(new String(record.readNBytes(record.readUnsignedShort()), ISO_8859_1));
        })) {
            send(client("https://" + host + ":" + server.port(), NO_TLS_FILES), "x");
            assertThat(clientHello.getNow("")).contains(host);
        }
    }

    private static void assertConcurrentRequestsSucceed(TargetClient client) {
        var results = IntStream.range(0, 8)
                .mapToObj(i -> sendAsync(client, "x" + i, () -> true))
                .toList();
        for (int i = 0; i < results.size(); i++) {
            assertThat(assertResponse(results.get(i).join()).body()).isEqualTo("x" + i);
        }
    }

    private static RawServer startServer(String scheme, String certificate) throws IOException {
        if (scheme.equals("http")) {
            return RawServer.withScript(ECHO_ONCE);
        }
        var factory = CertificateFiles.serverContext(certificate).getServerSocketFactory();
        return new RawServer(factory.createServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1")), _ -> ECHO_ONCE);
    }

    private static TargetClient client(String url, TlsFiles tls) {
        return new TargetClient(
                direct(URI.create(url)),
                tls,
                LONG_TIMEOUT,
                TestDelivery.vertx(),
                System::nanoTime,
                host -> namedAddresses(host, "127.0.0.1"));
    }

    private static TargetClient twoAddressClient(String scheme, int port, Duration connectTimeout, AtomicLong clock) {
        return new TargetClient(
                direct(URI.create(scheme + "://elsewhere.example:" + port)),
                trusting("elsewhere"),
                connectTimeout,
                TestDelivery.vertx(),
                clock::get,
                host -> namedAddresses(host, BAD_ADDRESS, "127.0.0.1"));
    }
}
