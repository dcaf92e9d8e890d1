package io.incumbent.platform.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.dispatch.delivery.http.CertificateFiles;
import java.net.InetAddress;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnderscoreHostVerifierTest {

    @ParameterizedTest
    @CsvSource({
        "my_bot, my_bot, true",
        "My_Bot., MY_BOT, true",
        "my_bot.bots.example, *.bots.example, true",
        "my_bot, my-bot, false",
        "my_bot, *, false",
        "my_bot, *.my_bot, false",
        "my_bot.example, *.example, false",
        "a.my_bot.bots.example, *.bots.example, false",
        "my_bots.example, *.my_bots.example, false",
        "my_bot.bots.example, my_*.bots.example, false",
    })
    void matchesExactNameOrSingleWildcardLabel(String host, String certificateName, boolean expected) {
        assertThat(UnderscoreHostVerifier.matches(host, certificateName)).isEqualTo(expected);
    }

    @Test
    void verifiesOnlyMatchingHostAgainstServerCertificate() throws Exception {
        var trust = TlsFiles.caOnly("ca", Optional.of(CertificateFiles.file("underscore.crt")));
        var client = trust.load().sslContext();
        var loopback = InetAddress.getLoopbackAddress();
        try (var server = CertificateFiles.serverContext("underscore")
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, loopback);
                var socket = (SSLSocket) client.getSocketFactory().createSocket(loopback, server.getLocalPort());
                var accepted = (SSLSocket) server.accept()) {
            var serverHandshake = Thread.startVirtualThread(accepted::getSession);
            var session = socket.getSession();
            // Closing a socket during its handshake can block forever.
            serverHandshake.join();
            var verifier = new UnderscoreHostVerifier();

            assertThat(verifier.verify("my_bot", session)).isTrue();
            assertThat(verifier.verify("other_bot", session)).isFalse();
        }
    }
}
