package io.incumbent.webhook.dispatch.delivery.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Helpers that create clients for a local server, send requests, and check the type of the result. */
final class ClientFixture {

    static final TlsFiles NO_TLS_FILES =
            new TlsFiles(TargetClient.TLS_SETTINGS, Optional.empty(), Optional.empty(), Optional.empty());

    /** A timeout that is long enough for a busy machine. Tests that wait for a timeout set a shorter one. */
    static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    private ClientFixture() {}

    static TargetClient client(int port) {
        return client(URI.create("http://127.0.0.1:" + port + "/signals"), InetAddress::getAllByName);
    }

    static TargetClient client(URI url, TargetClient.Resolver resolver) {
        return new TargetClient(
                direct(url), NO_TLS_FILES, LONG_TIMEOUT, TestDelivery.vertx(), System::nanoTime, resolver);
    }

    static Route direct(URI url) {
        return new Route(HttpTarget.of(url), Optional.empty());
    }

    static TlsFiles trusting(String certificate) {
        return new TlsFiles(
                TargetClient.TLS_SETTINGS,
                Optional.of(CertificateFiles.file(certificate + ".crt")),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns addresses that carry the host name, like the result of a real DNS lookup. */
    static InetAddress[] namedAddresses(String host, String... literals) throws UnknownHostException {
        var addresses = new InetAddress[literals.length];
        for (int i = 0; i < literals.length; i++) {
            addresses[i] = InetAddress.getByAddress(
                    host, InetAddress.ofLiteral(literals[i]).getAddress());
        }
        return addresses;
    }

    static SendResult send(TargetClient client, String body) {
        return send(client, body, () -> true);
    }

    static SendResult send(TargetClient client, String body, BooleanSupplier permission) {
        return sendAsync(client, body, permission)
                .orTimeout(90, TimeUnit.SECONDS)
                .join();
    }

    static CompletableFuture<SendResult> sendAsync(TargetClient client, String body, BooleanSupplier permission) {
        return client.send(Map.of("Idempotency-Key", "k"), body.getBytes(ISO_8859_1), LONG_TIMEOUT, permission);
    }

    static SendResult.Response assertResponse(SendResult result) {
        assertThat(result).isInstanceOf(SendResult.Response.class);
        return (SendResult.Response) result;
    }

    static String assertNoResponse(SendResult result) {
        assertThat(result).isInstanceOf(SendResult.NoResponse.class);
        return ((SendResult.NoResponse) result).reason();
    }

    static String assertNotConnected(SendResult result) {
        assertThat(result).isInstanceOf(SendResult.NotConnected.class);
        return ((SendResult.NotConnected) result).reason();
    }
}
