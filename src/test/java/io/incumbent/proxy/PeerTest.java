package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerTest {

    @ParameterizedTest
    @CsvSource({
        "192.0.2.2, 127.0.0.1, 192.0.2.2",
        "2001:db8::2, ::1, 2001:db8::2",
        "127.0.0.1, 127.0.0.1, 10.0.0.1",
        "2001:db8::2, 127.0.0.1, 10.0.0.1",
        "192.0.2.2, ::1, fd00::1",
        "fe80::2, ::1, fd00::1"
    })
    void connectsFromAcceptingAddressOrAnotherOfTargetsFamily(String acceptedOn, String target, String expected) {
        var host = List.of(InetAddress.ofLiteral("10.0.0.1"), InetAddress.ofLiteral("fd00::1"));
        var peer = new Peer(InetAddress.ofLiteral("198.51.100.7"), InetAddress.ofLiteral(acceptedOn), () -> host);

        assertThat(peer.sourceFor(InetAddress.ofLiteral(target))).contains(InetAddress.ofLiteral(expected));
    }
}
