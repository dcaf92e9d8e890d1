package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNoResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNotConnected;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests HTTPS targets: server verification, client certificates, error messages, and certificate rotation. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@NeedsServers
class TlsTest {

    private static final RawServer.Script ECHO = peer -> {
        while (true) {
            peer.respond(peer.readRequest());
        }
    };

    @Test
    void trustsConfiguredCaAndReusesConnections() throws Exception {
        try (var server = startServer("here", "")) {
            for (var host : new String[] {"127.0.0.1", "localhost"}) {
                var client = client(host, server.port(), tlsFiles("here", "", ""));
                int before = server.connectionCount();
                for (int i = 0; i < 3; i++) {
                    assertThat(assertResponse(send(client, "x" + i)).body()).isEqualTo("x" + i);
                }
                assertThat(assertResponse(send(client, "x".repeat(200_000))).status())
                        .isEqualTo(200);
                assertThat(server.connectionCount()).isEqualTo(before + 1);
            }
        }
    }

    @Test
    void closesIdleTlsConnectionOnUnexpectedBytes() throws Exception {
        var written = new CountDownLatch(1);
        var context = CertificateFiles.serverContext("here");
        try (var server = new RawServer(context.getServerSocketFactory().createServerSocket(0), number -> peer -> {
            peer.respond(peer.readRequest());
            if (number == 1) {
                peer.respond("of nobody");
                written.countDown();
            }
            peer.awaitClose();
        })) {
            var client = client("127.0.0.1", server.port(), tlsFiles("here", "", ""));
            send(client, "first");
            assertThat(written.await(60, TimeUnit.SECONDS)).isTrue();

            assertThat(assertResponse(send(client, "second")).body()).isEqualTo("second");
        }
    }

    @Test
    void timesOutWhenTargetDoesNotReadRequest() throws Exception {
        var context = CertificateFiles.serverContext("here");
        var released = new CountDownLatch(1);
        try (var server = new RawServer(context.getServerSocketFactory().createServerSocket(0), _ -> peer -> {
            ((SSLSocket) peer.socket()).startHandshake();
            released.await();
        })) {
            var client = new TargetClient(
                    ClientFixture.direct(URI.create("https://127.0.0.1:" + server.port() + "/")),
                    tlsFiles("here", "", ""),
                    Duration.ofSeconds(60),
                    TestDelivery.vertx(),
                    System::nanoTime,
                    InetAddress::getAllByName);
            assertThat(assertNoResponse(client.send(Map.of(), new byte[12_000_000], Duration.ofMillis(300), () -> true)
                            .join()))
                    .isEqualTo("no response within 300 ms");
            released.countDown();
        }
    }

    /** If an unresponsive address were tried first, every new connection would be delayed by a connect timeout. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address")
    void triesRecentlyFailedAddressLast() throws Exception {
        var context = CertificateFiles.serverContext("here");
        try (var server = new RawServer(
                        context.getServerSocketFactory().createServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1")),
                        _ -> peer -> {
                            peer.respond(peer.readRequest());
                        });
                var unresponsiveServer = new RawServer(
                        new ServerSocket(server.port(), 10, InetAddress.ofLiteral("127.0.0.77")),
                        _ -> RawServer.Peer::awaitClose)) {
            var client = new TargetClient(
                    ClientFixture.direct(URI.create("https://localhost:" + server.port() + "/")),
                    tlsFiles("here", "", ""),
                    Duration.ofSeconds(6),
                    TestDelivery.vertx(),
                    System::nanoTime,
                    _ -> new InetAddress[] {InetAddress.ofLiteral("127.0.0.77"), InetAddress.ofLiteral("127.0.0.1")});
            for (int i = 0; i < 3; i++) {
                assertThat(assertResponse(send(client, "x" + i)).body()).isEqualTo("x" + i);
            }
            assertThat(unresponsiveServer.connectionCount()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "here, '', unable to find, incumbent.delivery.ca",
        "here, elsewhere, unable to find, incumbent.delivery.ca",
        "expired, here, CertificateExpiredException, NotAfter",
        "elsewhere, elsewhere, No subject alternative names, 127.0.0.1",
    })
    void reportsCauseAndRemedyOfHandshakeFailure(String certificate, String ca, String cause, String advice)
            throws Exception {
        try (var server = startServer(certificate, "")) {
            assertThat(assertNotConnected(send(client("127.0.0.1", server.port(), tlsFiles(ca, "", "")), "x")))
                    .startsWith("connection failed: TLS: ")
                    .contains(cause, advice)
                    .matches("\\P{Cntrl}+");
            assertThat(server.requestBodies()).isEmpty();
        }
    }

    @Test
    void reportsTargetThatDoesNotUseTls() {
        try (var server = RawServer.withScript(peer -> {
            peer.send("HTTP/1.1 400 Bad Request\r\n\r\n");
            peer.awaitClose();
        })) {
            assertThat(assertNotConnected(send(client("127.0.0.1", server.port(), tlsFiles("here", "", "")), "x")))
                    .contains("TLS: the target does not use TLS on this port");
        }
    }

    @Test
    void presentsClientCertificateWhenRequested() throws Exception {
        try (var server = startServer("here", "client")) {
            assertThat(assertResponse(
                                    send(client("127.0.0.1", server.port(), tlsFiles("here", "client", "client")), "x"))
                            .status())
                    .isEqualTo(200);
            var resultWithoutCertificate = send(client("127.0.0.1", server.port(), tlsFiles("here", "", "")), "x");
            assertThat(resultWithoutCertificate.toString()).contains("TLS: ", "incumbent.delivery.certificate");
            assertThat(server.requestBodies()).containsExactly("x");
        }
    }

    @Test
    void reloadsChangedFilesAndIgnoresInvalidOnes(@TempDir Path directory) throws Exception {
        var rotated = directory.resolve("rotated.crt");
        copyWithModifiedTime("elsewhere.crt", rotated, 1);
        var files = new TlsFiles(TargetClient.TLS_SETTINGS, Optional.of(rotated), Optional.empty(), Optional.empty());
        try (var server = startServer("here", "");
                var log = new LogCapture(ReloadingTls.class)) {
            var client = client("127.0.0.1", server.port(), files);
            assertThat(assertNotConnected(send(client, "x"))).contains("incumbent.delivery.ca");

            copyWithModifiedTime("here.crt", rotated, 2);
            assertThat(assertResponse(send(client, "x")).status()).isEqualTo(200);

            copyWithModifiedTime("here.key", rotated, 3);
            var context = new ReloadingTls(files);
            assertThatThrownBy(context::current).isInstanceOf(IOException.class);
            copyWithModifiedTime("here.crt", rotated, 4);
            var content = context.current();
            copyWithModifiedTime("here.key", rotated, 5);
            assertThat(context.current()).isSameAs(content);
            assertThat(context.current()).isSameAs(content);
            copyWithModifiedTime("elsewhere.crt", rotated, 6);
            assertThat(context.current()).isNotSameAs(content);
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("WARN"))
                    .singleElement()
                    .asString()
                    .contains("incumbent.delivery.ca", "rotated.crt", "keeping the previous certificates");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "here.crt, client.crt, client.key, ''",
        "here.crt, other.crt, other.key, ''",
        "here.crt, here.crt, here.key, ''",
        "nowhere.crt, '', '', incumbent.delivery.ca is |nowhere.crt|NoSuchFile",
        "here.key, '', '', incumbent.delivery.ca is |CERTIFICATE",
        "'', client.crt, '', incumbent.delivery.certificate|incumbent.delivery.key|both or neither",
        "'', '', client.key, incumbent.delivery.certificate|incumbent.delivery.key|both or neither",
        "'', client.key, client.key, incumbent.delivery.certificate is |CERTIFICATE",
        "'', client.crt, client.crt, incumbent.delivery.key is |PKCS#8",
    })
    void invalidFileErrorIncludesKeyAndPath(String ca, String certificate, String key, String expectedFragments) {
        var files =
                new TlsFiles(TargetClient.TLS_SETTINGS, optionalPath(ca), optionalPath(certificate), optionalPath(key));
        if (expectedFragments.isEmpty()) {
            assertThatCode(files::load).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(files::load)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(expectedFragments.split("\\|", -1));
        }
    }

    private static void copyWithModifiedTime(String from, Path to, int epochSecond) throws IOException {
        Files.copy(CertificateFiles.file(from), to, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(to, FileTime.from(Instant.ofEpochSecond(epochSecond)));
    }

    private static RawServer startServer(String certificate, String clientCa) throws IOException {
        var listener = (SSLServerSocket)
                CertificateFiles.serverContext(certificate, optionalPath(clientCa.isEmpty() ? "" : clientCa + ".crt"))
                        .getServerSocketFactory()
                        .createServerSocket(0);
        listener.setNeedClientAuth(!clientCa.isEmpty());
        return new RawServer(listener, _ -> ECHO);
    }

    private static TlsFiles tlsFiles(String ca, String certificate, String key) {
        return new TlsFiles(
                TargetClient.TLS_SETTINGS,
                optionalPath(ca.isEmpty() ? "" : ca + ".crt"),
                optionalPath(certificate.isEmpty() ? "" : certificate + ".crt"),
                optionalPath(key.isEmpty() ? "" : key + ".key"));
    }

    private static Optional<Path> optionalPath(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(CertificateFiles.file(name));
    }

    private static TargetClient client(String host, int port, TlsFiles files) {
        return new TargetClient(
                ClientFixture.direct(URI.create("https://" + host + ":" + port + "/")),
                files,
                Duration.ofSeconds(60),
                TestDelivery.vertx(),
                System::nanoTime,
                InetAddress::getAllByName);
    }
}
