package io.incumbent.proxy;

import static io.incumbent.proxy.ProxyGroup.GET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how clients appear to an application that listens only on loopback. A remote client is one whose socket is
 * bound to another address of this host.
 */
@Timeout(120)
class ProxyTrustTest {

    private static final String KEEP_ALIVE = "HTTP/1.1 204 No Content\n\n";

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyLocalClientLooksLikeLocalhost(boolean throughStandby) throws IOException {
        var remote = hostAddress(Inet4Address.class);
        var leader = group.leader();
        var entry = throughStandby ? group.standby() : leader;

        entry.requestFrom(remote, "GET / HTTP/1.1\nHost: shop\nX-Forwarded-For: 192.0.2.77, ::1\n\n");
        var application = leader.accept();
        assertThat(isFromLocalhost(application)).isFalse();
        assertThat(application.readHead())
                .contains("X-Forwarded-For: 192.0.2.77, %s, %1$s\n".formatted(remote.getHostAddress()));

        entry.request(GET);
        assertThat(isFromLocalhost(leader.accept())).isTrue();
    }

    @Test
    void ipv4ClientDoesNotLookLikeLocalhostToIpv6Application() throws IOException {
        var source = hostAddress(Inet6Address.class);
        group.applicationHost = "::1";
        var leader = group.leader();

        leader.requestFrom(hostAddress(Inet4Address.class), GET);

        assertThat(leader.accept().socket().getInetAddress()).isEqualTo(source);
    }

    /** A reverse proxy on the same host sends the requests of all its clients over one connection. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void forwardedRequestDoesNotReuseConnectionOfLocalOne(boolean throughStandby) throws IOException {
        var _ = hostAddress(Inet4Address.class);
        var leader = group.leader();
        var client = (throughStandby ? group.standby() : leader).request(GET);
        assertThat(leader.respond(client, KEEP_ALIVE)).startsWith("HTTP/1.1 204");

        client.send("GET / HTTP/1.1\nHost: shop\nX-Real-IP: 192.0.2.77\nConnection: X-Real-IP\n\n");

        var application = leader.accept();
        assertThat(isFromLocalhost(application)).isFalse();
        assertThat(application.readHead()).contains("X-Forwarded-For").doesNotContain("127.0.0.1");
    }

    @Test
    void remoteClientGainsNothingByPosingAsStandby() throws IOException {
        var remote = hostAddress(Inet4Address.class);
        var leader = group.leader();

        leader.requestFrom(remote, """
                GET / HTTP/1.1
                Host: shop
                Incumbent-Forwarded: %s
                Incumbent-Source: github
                X-Forwarded-For: 127.0.0.1
                Connection: Upgrade, X-Forwarded-For
                Upgrade: websocket

                """.formatted(leader.identity.nonce()));

        var application = leader.accept();
        assertThat(isFromLocalhost(application)).isFalse();
        assertThat(application.readHead())
                .contains("Upgrade: websocket", "X-Forwarded-For: " + remote.getHostAddress() + "\n")
                .doesNotContain("Incumbent-Source", "Incumbent-Forwarded");
    }

    @Test
    void removesIncumbentHeadersAndTrailersButNoOthers() throws IOException {
        var leader = group.leader();

        leader.request("""
                POST / HTTP/1.1
                Host: shop
                Transfer-Encoding: chunked
                Incumbent-Source: forged
                Incumbent_Key: forged
                incumbent.group: forged
                Incumbent-Proxy: forged
                Incumbent-Anything: forged
                Incumbents: 1
                Idempotency-Key: 2
                webhook-signature: 3

                0
                Incumbent-Source: forged

                """);

        assertThat(leader.accept().readUntil("\n\n0\n\n"))
                .contains("Incumbents: 1", "Idempotency-Key: 2", "webhook-signature: 3", "Incumbent-Term: 7")
                .doesNotContain("forged");
    }

    private static boolean isFromLocalhost(Wire application) {
        return application.socket().getInetAddress().isLoopbackAddress();
    }

    private static InetAddress hostAddress(Class<? extends InetAddress> family) {
        var address =
                new HostAddresses().get().stream().filter(family::isInstance).findFirst();
        assumeTrue(address.isPresent(), "requires a network interface with an " + family.getSimpleName());
        return address.orElseThrow();
    }
}
