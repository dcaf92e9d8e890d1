package io.incumbent.platform.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeClientTest {

    /** The name localhost resolves to both an IPv4 and an IPv6 address, but many servers listen on only one. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.0.2"})
    void triesEveryAddressOfHost(String listening) {
        var addresses = List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("127.0.0.2"));

        var result = ProbeClient.tryInTurn(
                addresses,
                80,
                server -> server.host().equals(listening)
                        ? Future.succeededFuture(server.host())
                        : Future.failedFuture("refused"));

        assertThat(result.result()).isEqualTo(listening);
    }
}
