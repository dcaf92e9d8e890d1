package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertNoResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.assertResponse;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.client;
import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that only a complete, final response is accepted. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ResponseReaderTest {

    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String CHUNKED = OK + "Transfer-Encoding: chunked\r\n\r\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 202\r\nContent-Length: 3\r\n\r\nabc",
                "HTTP/1.1 202 Fine\nContent-Length: 3\n\nabc",
                "HTTP/1.1 202 Fine\r\nContent-Length: 3\r\nContent-Length: 3\r\n\r\nabc",
                """
                HTTP/1.1 202 Fine\r
                Transfer-Encoding: Chunked\r
                \r
                1;x=y\r
                a\r
                2 \r
                bc\r
                0\r
                Trailer: t\r
                \r
                """,
                "HTTP/1.1 102 Wait\r\nLink: </a>\r\n\r\nHTTP/1.1 202 Fine\r\nContent-Length: 3\r\n\r\nabc",
            })
    void reusesConnectionAfterCompleteResponse(String rawResponse) {
        try (var server = startServer(rawResponse, false)) {
            var client = client(server.port());
            var response = assertResponse(send(client, "first"));

            assertThat(response.status()).isEqualTo(202);
            assertThat(response.body()).isEqualTo("abc");
            assertThat(assertResponse(send(client, "second")).body()).isEqualTo("second");
            assertThat(server.connectionCount()).isEqualTo(1);
        }
    }

    @Test
    void acceptsChunkedResponseWithLengthAndClosesConnection() {
        var ambiguous = OK + "Content-Length: 99\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n";
        try (var server = startServer(ambiguous, false)) {
            var client = client(server.port());

            assertThat(assertResponse(send(client, "first")).body()).isEqualTo("abc");
            assertThat(assertResponse(send(client, "second")).body()).isEqualTo("second");
            assertThat(server.connectionCount()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OK + "\r\nabc",
                OK + "Transfer-Encoding: identity\r\n\r\nabc",
                OK + "Content-Length: 3\r\nConnection: Close\r\n\r\nabc",
                OK + "Content-Length: 3\r\n\r\nabcd",
                "HTTP/1.0 200 OK\r\nContent-Length: 3\r\n\r\nabc",
            })
    void reconnectsAfterNonKeepAliveResponse(String rawResponse) {
        try (var server = startServer(rawResponse, true)) {
            var client = client(server.port());

            assertThat(assertResponse(send(client, "first")).body()).isEqualTo("abc");
            assertThat(assertResponse(send(client, "second")).body()).isEqualTo("second");
            assertThat(server.connectionCount()).isEqualTo(2);
        }
    }

    @Test
    void noContentResponseEndsAfterHeaders() {
        for (var headers : new String[] {"", "Content-Length: 0\r\n", "Content-Length: 3\r\n"}) {
            try (var server = startServer("HTTP/1.1 204 None\r\n" + headers + "\r\n", false)) {
                assertThat(assertResponse(send(client(server.port()), "x")).body())
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "HTTP/1.1 2",
                OK + "Content-Len",
                OK + "Content-Length: 3\r\n\r\nab",
                CHUNKED + "3\r\nab",
                CHUNKED + "3\r\nabc\r\n",
                CHUNKED + "3\r\nabc\r\n0\r\n",
                "HTTP/1.1 102 Wait\r\n\r\n",
            })
    void rejectsTruncatedResponse(String rawResponse) {
        try (var server = startServer(rawResponse, true)) {
            assertThat(assertNoResponse(send(client(server.port()), "x"))).containsIgnoringCase("closed");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/2 200\r\n\r\n",
                "SSH-2.0-OpenSSH\r\n",
                OK + "Content-Length: -1\r\n\r\n",
                OK + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
                OK + "Content-Length: 99999999999999999999\r\n\r\nab",
                CHUNKED + "3\r\nabcd\r\n0\r\n\r\n",
                CHUNKED + "-1\r\nabc\r\n0\r\n\r\n",
                CHUNKED + "ffffffffffffffff\r\nabc",
                CHUNKED + "\r\nabc\r\n",
            })
    void rejectsMalformedResponse(String rawResponse) {
        try (var server = startServer(rawResponse, true)) {
            assertThat(assertNoResponse(send(client(server.port()), "x"))).matches("no (complete )?response: .+");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {OK + "\r\n", OK + "Content-Length: 100000000000\r\n\r\n", CHUNKED + "ffffff\r\n"})
    void truncatesLongBodyAndAcceptsResponse(String head) {
        try (var server = startServer(head + "on and on, ".repeat(10_000), false)) {
            assertThat(assertResponse(send(client(server.port()), "x")).body())
                    .startsWith("on and on, on")
                    .hasSize(ResponseReader.MAX_EXCERPT_BYTES);
        }
    }

    @Test
    void limitsHeadersTo64Kilobytes() {
        try (var server = startServer(
                OK + "Set-Cookie: " + "x".repeat(60_000)
                        + "\r\nRetry-After: 7\r\nLocation: /there\r\nContent-Length: 0\r\n\r\n",
                false)) {
            var response = assertResponse(send(client(server.port()), "x"));
            assertThat(response.retryAfter()).contains("7");
            assertThat(response.location()).contains("/there");
        }
        try (var server = startServer(OK + "X: y\r\n".repeat(20_000), false)) {
            assertThat(assertNoResponse(send(client(server.port()), "x"))).contains("65536");
        }
    }

    /**
     * Starts a server that responds to the first request with the given bytes and echoes all later requests.
     *
     * @param closeAfterward whether to close the first connection after sending the bytes
     */
    private static RawServer startServer(String rawResponse, boolean closeAfterward) {
        return RawServer.withScripts(connectionNumber -> peer -> {
            if (connectionNumber == 1) {
                peer.readRequest();
                peer.send(rawResponse);
                if (closeAfterward) {
                    throw new IOException("done");
                }
            }
            while (true) {
                peer.respond(peer.readRequest());
            }
        });
    }
}
