package io.incumbent.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.MultiMap;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginResolverTest {

    private final MultiMap headers = MultiMap.caseInsensitiveMultiMap()
            .add("Host", "localhost:8080")
            .add("User-Agent", "curl")
            .add("Accept-Encoding", "gzip");

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            localhost,                      0.0.0.0,  127.0.0.1,        127.0.0.1, LOCAL
            localhost over IPv6,            ::,       ::1,              ::1,       LOCAL
            IPv4 client of an IPv6 socket,  ::,       ::ffff:127.0.0.1, 127.0.0.1, LOCAL
            Debian's host name,             0.0.0.0,  127.0.0.1,        127.0.1.1, LOCAL
            the only address of the server, 10.0.0.5, 10.0.0.5,         10.0.0.5,  LOCAL
            the same as a host name,        web-1,    10.0.0.5,         10.0.0.5,  LOCAL
            another host,                   0.0.0.0,  10.0.0.6,         10.0.0.5,  REMOTE
            another host of one address,    10.0.0.5, 10.0.0.6,         10.0.0.5,  REMOTE
            a port redirected to loopback,  0.0.0.0,  10.0.0.6,         127.0.0.1, REMOTE
            Istio,                          0.0.0.0,  127.0.0.6,        10.0.0.5,  REMOTE
            rootless Podman,                0.0.0.0,  10.0.0.5,         10.0.0.5,  REMOTE
            rootless Podman over IPv6,      [::],     fd00::5,          fd00::5,   REMOTE
            """)
    void classifiesConnection(String name, String host, String client, String server, Origin expected) {
        assertThat(new OriginResolver(host).resolve(address(client), address(server), headers))
                .as(name)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Forwarded",
                "X-Forwarded-For",
                "x-forwarded-proto",
                "X-Original-Forwarded-For",
                "X-Real-IP",
                "CF-Connecting-IP",
                "Via",
                "CDN-Loop",
                "x-envoy-attempt-count",
                "l5d-client-id",
                "Incumbent-Request-Id"
            })
    void forwardedRequestIsRemoteEvenIfItNamesLocalhost(String header) {
        var loopback = address("127.0.0.1");

        assertThat(new OriginResolver("127.0.0.1").resolve(loopback, loopback, headers.add(header, "127.0.0.1")))
                .isEqualTo(Origin.REMOTE);
    }

    private static SocketAddress address(String literal) {
        return SocketAddress.inetSocketAddress(new InetSocketAddress(InetAddress.ofLiteral(literal), 8080));
    }
}
