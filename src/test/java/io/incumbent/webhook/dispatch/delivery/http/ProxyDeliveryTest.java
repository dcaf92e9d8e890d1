package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.LONG_TIMEOUT;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNotConnected;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.namedAddresses;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.trusting;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.Ports;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests through a proxy. The fake proxy also plays the target, whose name the client cannot resolve. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "Other systems have only one loopback address")
class ProxyDeliveryTest {

    /** The Basic credentials for {@code ann:p@ss}. */
    private static final String PROXY_AUTHORIZATION = "(?is).*proxy-authorization: Basic YW5uOnBAc3M=\r\n.*";

    private final List<String> proxyRequests = new CopyOnWriteArrayList<>();
    private final List<String> targetRequests = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"my_bot:3000", "elsewhere.example", "[2001:db8::1]:81"})
    void sendsAbsoluteUrlToProxyForHttpTarget(String authority) {
        try (var proxy = RawServer.withScript(peer -> serve(peer, proxyRequests))) {
            var client = client("http://" + authority + "/a?b=c", proxy.port(), "here");

            assertThat(assertResponse(send(client, "")).status()).isEqualTo(200);
            assertThat(proxyRequests.getFirst())
                    .startsWith("POST http://" + authority + "/a?b=c HTTP/1.1\r\n")
                    .containsIgnoringCase("host: " + authority + "\r\n")
                    .matches(PROXY_AUTHORIZATION);
        }
    }

    @ParameterizedTest
    @CsvSource({"elsewhere.example, elsewhere", "my_bot, underscore"})
    void tunnelsToHttpsTargetAndReusesTunnel(String host, String certificate) {
        try (var proxy = tunnelingProxy(certificate)) {
            var client = client("https://" + host + "/a", proxy.port(), certificate);

            assertThat(assertResponse(send(client, "")).status()).isEqualTo(200);
            assertThat(assertResponse(send(client, "")).status()).isEqualTo(200);
            assertThat(proxyRequests)
                    .singleElement()
                    .asString()
                    .startsWith("CONNECT " + host + ":443 HTTP/1.1\r\n")
                    .matches(PROXY_AUTHORIZATION);
            assertThat(targetRequests)
                    .hasSize(2)
                    .allSatisfy(head ->
                            assertThat(head).startsWith("POST /a HTTP/1.1").doesNotContainIgnoringCase("proxy"));
        }
    }

    @ParameterizedTest
    @CsvSource({"here, here, matching elsewhere.example", "elsewhere, here, incumbent.delivery.ca"})
    void verifiesTargetCertificateInsideTunnel(String presented, String trusted, String expected) {
        try (var proxy = tunnelingProxy(presented)) {
            var client = client("https://elsewhere.example/", proxy.port(), trusted);

            assertThat(assertNotConnected(send(client, ""))).contains("TLS: ", expected);
            assertThat(targetRequests).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"http, 407, username and password", "https, 407, username and password", "https, 403, NO_PROXY"})
    void reportsRejectionByProxyAsConnectionFailure(String scheme, int status, String advice) {
        try (var proxy = rejectingProxy(status)) {
            var client = client(scheme + "://elsewhere.example/", proxy.port(), "here");

            assertThat(assertNotConnected(send(client, "")))
                    .contains("via proxy proxy.example:" + proxy.port(), "HTTP " + status, advice)
                    .doesNotContain("ann", "p@ss", "p%40ss");
        }
    }

    @Test
    void namesProxyInGatewayError() {
        try (var proxy = rejectingProxy(502)) {
            var response = assertResponse(send(client("http://elsewhere.example/", proxy.port(), "here"), ""));

            assertThat(response.status()).isEqualTo(502);
            assertThat(response.body()).startsWith("via proxy proxy.example:");
        }
    }

    @ParameterizedTest
    @CsvSource({"http, HTTP_PROXY", "https, HTTPS_PROXY"})
    void namesUnreachableProxy(String scheme, String variable) {
        int port = Ports.free();

        assertThat(assertNotConnected(send(client(scheme + "://elsewhere.example/", port, "here"), "")))
                .startsWith("via proxy proxy.example:" + port + " (" + variable + "): connection failed: ")
                .containsIgnoringCase("refused");
    }

    private RawServer tunnelingProxy(String certificate) {
        return RawServer.withScript(peer -> {
            proxyRequests.add(peer.readHeaders());
            peer.send("HTTP/1.1 200 Connection established\r\n\r\n");
            try (var tls = CertificateFiles.serverContext(certificate)
                    .getSocketFactory()
                    .createSocket(peer.socket(), null, true)) {
                serve(new RawServer.Peer(tls, peer.requests()), targetRequests);
            }
        });
    }

    private static RawServer rejectingProxy(int status) {
        return RawServer.withScript(peer -> {
            peer.readHeaders();
            peer.send("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n");
            peer.awaitClose();
        });
    }

    /** Responds to requests that have no body, and records their headers. */
    private static void serve(RawServer.Peer peer, List<String> requests) throws IOException {
        while (true) {
            requests.add(peer.readHeaders());
            peer.respond("");
        }
    }

    /** The first address of the proxy refuses connections, so every test also covers the failover to the second. */
    private static TargetClient client(String url, int proxyPort, String trustedCertificate) {
        var target = HttpTarget.of(URI.create(url));
        var proxyUrl = "http://ann:p%40ss@proxy.example:" + proxyPort;
        var proxy = HttpProxy.forTarget(target, Map.of("HTTP_PROXY", proxyUrl, "HTTPS_PROXY", proxyUrl));
        return new TargetClient(
                new Route(target, proxy),
                trusting(trustedCertificate),
                LONG_TIMEOUT,
                TestDelivery.vertx(),
                System::nanoTime,
                host -> {
                    if (!host.equals("proxy.example")) {
                        throw new UnknownHostException(host);
                    }
                    return namedAddresses(host, "127.0.0.77", "127.0.0.1");
                });
    }
}
