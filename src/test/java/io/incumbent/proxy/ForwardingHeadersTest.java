package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardingHeadersTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            X-Forwarded-For  | 127.0.0.1, 10.0.0.1,::1              | 192.0.2.7, 10.0.0.1,192.0.2.7
            X_Forwarded_For  | 127.1, 127.0.0.1:80, LocalHost       | 192.0.2.7, 192.0.2.7, 192.0.2.7
            X-Forwarded-For  | ::1%lo, 2130706433, 0x7f000001       | 192.0.2.7, 192.0.2.7, 192.0.2.7
            Fly-Client-IP    | 0177.0.0.1, ::ffff:0x7f.1            | 192.0.2.7, 192.0.2.7
            X-Real-IP        | ::ffff:127.0.0.1                     | 192.0.2.7
            Client-IP        | [0:0:0:0:0:0:0:1]:80                 | 192.0.2.7
            Forwarded        | For="[::1]:80";host=localhost        | for=192.0.2.7;host=localhost
            Forwarded        | for="\\127.0.0.1", for=10.0.0.1      | for=192.0.2.7, for=10.0.0.1
            X-Forwarded-For  | unknown, 2001:db8::1, $1, [, 1270::1 | unknown, 2001:db8::1, $1, [, 1270::1
            X-Forwarded-Host | localhost                            | localhost
            """)
    void replacesOnlyLoopbackClientAddresses(String name, String value, String expected) {
        var headers = new DefaultHttpHeaders().add(name, value);

        int growth = ForwardingHeaders.replaceLoopback(headers, peer("192.0.2.7"));

        assertThat(headers.get(name)).isEqualTo(expected);
        assertThat(growth).isEqualTo(expected.length() - value.length());
    }

    @ParameterizedTest
    @CsvSource({"2001:db8::7, for=\"[2001:db8:0:0:0:0:0:7]\"", "127.0.0.1, for=unknown"})
    void writesReplacementInSyntaxOfForwarded(String peer, String expected) {
        var headers = new DefaultHttpHeaders().add("Forwarded", "for=127.0.0.1");

        var _ = ForwardingHeaders.replaceLoopback(headers, peer(peer));

        assertThat(headers.get("Forwarded")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "Accept, text/plain, false, false",
        "Via, 1.1 nginx, false, true",
        "Incumbent-Request-Id, 1, false, true",
        "X-Envoy-External-Address, 192.0.2.7, false, true",
        "Incumbent-Forwarded, web-1, true, false",
        "X-Forwarded-Proto, https, false, true",
        "X-Forwarded-For, 127.0.0.1, false, true",
        "X-Forwarded-For, 127.0.0.1, true, false",
        "X-Forwarded-For, '192.0.2.7, 127.0.0.1', true, true",
        "X-Real-IP, 127.0.0.1, true, true"
    })
    void forwardedRequestIsRemoteUnlessStandbyReportsLocalClient(
            String name, String value, boolean fromStandby, boolean expected) {
        assertThat(ForwardingHeaders.indicateRemoteClient(new DefaultHttpHeaders().add(name, value), fromStandby))
                .isEqualTo(expected);
    }

    private static Peer peer(String address) {
        return new Peer(InetAddress.ofLiteral(address), InetAddress.getLoopbackAddress(), List::of);
    }
}
