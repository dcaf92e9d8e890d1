package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.LONG_TIMEOUT;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNoResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.direct;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.trusting;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests targets that reset the connection while the request body is still being written. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Extended
class EarlyResponseTest {

    private static final String LARGE_BODY = "x".repeat(6_000_000);

    /** The failed write and the response race each other, so the request is repeated. */
    @ParameterizedTest
    @CsvSource({"http, 9", "https, 9", "http, 100"})
    void returnsResponseThatArrivedBeforeWriteFailed(String scheme, int contentLength) {
        var response = "HTTP/1.1 413 Too Large\r\nContent-Length: " + contentLength + "\r\n\r\ntoo large";
        try (var server = respondingToHeaders(scheme, response)) {
            var client = client(scheme, server.port());
            for (int i = 0; i < 15; i++) {
                var result = assertResponse(send(client, LARGE_BODY));
                assertThat(result.status()).isEqualTo(413);
                assertThat(result.body()).isEqualTo("too large");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void failsWithoutWaitingForTimeoutIfNoResponseArrived(String scheme) {
        try (var server = respondingToHeaders(scheme, "")) {
            assertThat(assertNoResponse(send(client(scheme, server.port()), LARGE_BODY)))
                    .startsWith("no response: ");
        }
    }

    private static RawServer respondingToHeaders(String scheme, String response) {
        return RawServer.withScript(tcp -> {
            var peer = scheme.equals("http") ? tcp : withTls(tcp);
            peer.readHeaders();
            peer.send(response);
            tcp.reset();
        });
    }

    private static RawServer.Peer withTls(RawServer.Peer tcp) throws IOException {
        var socket = (SSLSocket)
                CertificateFiles.serverContext("here").getSocketFactory().createSocket(tcp.socket(), null, false);
        // Without the C2 compiler, AES-GCM is so slow that the large body blocks an event loop that other tests share.
        socket.setEnabledCipherSuites(new String[] {"TLS_CHACHA20_POLY1305_SHA256"});
        return new RawServer.Peer(socket, tcp.requests());
    }

    private static TargetClient client(String scheme, int port) {
        return new TargetClient(
                direct(URI.create(scheme + "://127.0.0.1:" + port)),
                trusting("here"),
                LONG_TIMEOUT,
                TestDelivery.vertx(),
                System::nanoTime);
    }
}
