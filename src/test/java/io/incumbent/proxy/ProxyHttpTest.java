package io.incumbent.proxy;

import static io.incumbent.proxy.ProxyGroup.GET;
import static io.incumbent.proxy.ProxyGroup.OK;
import static io.incumbent.proxy.ProxyGroup.POST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the proxy does to messages. Most pass through both a standby and the leader. */
@Timeout(120)
class ProxyHttpTest {

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    private final ProxyGroup.Replica leader = group.leader();
    private final ProxyGroup.Replica standby = group.standby();

    @Test
    void passesRequestWithTermThatClientCannotSupplyOrRemove() throws IOException {
        standby.request("""
                GET /q/health/../a%2Fb?c={d|e} HTTP/1.1
                Host: shop.example
                Incumbent-Term: 99
                INCUMBENT_TERM: 99
                Connection: Incumbent-Term, X-Hop
                X-Hop: 1
                Upgrade: h2c

                """);

        assertThat(leader.accept().readHead().strip().lines().filter(line -> !line.startsWith("Incumbent-Proxy")))
                .containsExactlyInAnyOrder(
                        "GET /q/health/../a%2Fb?c={d|e} HTTP/1.1",
                        "Host: shop.example", "X-Forwarded-For: 127.0.0.1", "Incumbent-Term: 7");
    }

    @Test
    void passesResponseHeadersUnchanged() throws IOException {
        var head = """
                HTTP/1.1 200 Fine
                Cache-Control: public
                Expires: 0
                Set-Cookie: a=1
                Set-Cookie: b=2
                Content-Length: 0
                """;

        assertThat(leader.respond(standby.request(GET), head + "Connection: close\nKeep-Alive: timeout=5\n\n"))
                .isEqualTo(head + "\n");
    }

    @Test
    void streamsBodiesInBothDirections() throws IOException {
        var client =
                standby.request("POST / HTTP/1.1\nHost: shop\nExpect: 100-continue\nTransfer-Encoding: Chunked\n\n");
        var application = leader.accept();
        assertThat(application.readHead()).contains("Expect: 100-continue");
        application.send("HTTP/1.1 100 Continue\n\n");
        assertThat(client.readHead()).startsWith("HTTP/1.1 100");

        client.send("4\nping\n");
        assertThat(application.readUntil("ping\n")).isEqualTo("4\nping\n");
        application.send("HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n4\npong\n");
        assertThat(client.readUntil("pong\n")).startsWith("HTTP/1.1 200");

        application.socket().close();
        assertThat(client.readAll()).as("a truncated body has no last chunk").isEmpty();
    }

    @Test
    void doesNotCompleteBodyThatClientHasAbandoned() throws IOException {
        var client = standby.request("POST / HTTP/1.1\nHost: shop\nTransfer-Encoding: chunked\n\n4\nping\n");
        var application = leader.accept();
        application.readUntil("ping\n");

        client.socket().close();

        assertThat(application.readAll()).isEmpty();
    }

    @Test
    void endsResponseOfUnknownLengthByClosingForHttp10() throws IOException {
        var client = standby.request("GET / HTTP/1.0\nConnection: keep-alive\n\n");

        assertThat(leader.respond(client, "HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n4\ndone\n0\n\n"))
                .isEqualTo("HTTP/1.0 200 OK\nConnection: close\n\n");
        assertThat(client.readAll()).isEqualTo("done");
    }

    @Test
    void keepsPipelinedResponsesWithoutBodiesApart() throws IOException {
        var client = standby.request(GET.replace("GET", "HEAD") + GET + GET + GET);

        for (var status : List.of("200 OK", "204 No Content", "304 Not Modified", "404 Not Found\nContent-Length: 0")) {
            assertThat(leader.respond(client, "HTTP/1.1 " + status + "\nConnection: close\n\n"))
                    .isEqualTo("HTTP/1.1 " + status + "\n\n");
        }
    }

    @Test
    void reusesClientConnectionAfterEarlyResponse() throws IOException {
        var client = standby.request(POST.replace("order", ""));
        assertThat(leader.respond(client, "HTTP/1.1 401 Unauthorized\nContent-Length: 0\n\n"))
                .startsWith("HTTP/1.1 401");

        assertThat(leader.respond(client.send("order" + GET), OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void encodesRawBytesInUrl() throws IOException {
        standby.request("GET /caf\303\251 HTTP/1.1\nHost: shop\n\n");

        assertThat(leader.accept().readHead()).startsWith("GET /caf%C3%A9 ");
    }

    @Test
    void skipsInterimResponses() throws IOException {
        assertThat(leader.respond(standby.request(GET), "HTTP/1.1 102 Processing\n\nHTTP/1.1 103 Early Hints\n\n" + OK))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void closesEventStreamThatKeepsStoppingApplicationAlive() throws IOException {
        var client = standby.request(GET);
        leader.respond(client, "HTTP/1.1 200 OK\nContent-Type: text/event-stream\n\n");

        leader.closeApplicationPort();
        standby.request(GET);

        assertThat(client.readAll()).isEmpty();
    }

    @Test
    void applicationCannotMakeProxySendRequestAgain() throws IOException {
        assertThat(leader.respond(
                        standby.request(GET), "HTTP/1.1 421 No\nIncumbent-Returned: true\nContent-Length: 0\n\n"))
                .startsWith("HTTP/1.1 421 No");
    }

    @Test
    void rejectsRequestThatTargetSendsBack() throws IOException {
        standby.request(GET);

        assertThat(standby.request(leader.accept().readHead()).readHead()).startsWith("HTTP/1.1 508");
    }

    @Test
    void rejectsUnsupportedRequestsAndRequestsMeantForAnotherProcess() throws IOException {
        assertThat(leader.request("CONNECT shop:80 HTTP/1.1\nHost: shop\n\n").readHead())
                .startsWith("HTTP/1.1 501");
        assertThat(leader.request("POST / HTTP/1.1\nTransfer-Encoding: gzip, chunked\n\n")
                        .readHead())
                .startsWith("HTTP/1.1 501");
        assertThat(leader.request("GET / HTTP/1.1\nHost: shop\nIncumbent-Forwarded: other\n\n")
                        .readHead())
                .startsWith("HTTP/1.1 421");
    }

    @Test
    void tunnelsWebSocketUntilTermEnds() throws IOException {
        var client =
                standby.request("GET / HTTP/1.1\nHost: shop\nConnection: keep-alive, Upgrade\nUpgrade: websocket\n\n");
        var application = leader.accept();
        assertThat(application.readHead()).contains("Upgrade: websocket", "Incumbent-Term: 7", "Host: shop");

        application.send("HTTP/1.1 101 Switching Protocols\nConnection: Upgrade\nUpgrade: websocket\n\nhello");
        assertThat(client.readUntil("\n\nhello")).startsWith("HTTP/1.1 101");
        client.send("ping");
        assertThat(application.readUntil("ping")).isEqualTo("ping");
        leader.stepDown();

        assertThat(client.readAll()).isEmpty();
        assertThat(application.readAll()).isEmpty();
    }

    @Test
    void opensEventStreamBeforeFirstEventAndClosesItInHandover() throws Exception {
        var client = standby.request(GET);
        assertThat(leader.respond(client, "HTTP/1.1 200 OK\nContent-Type: text/event-stream\n\n"))
                .startsWith("HTTP/1.1 200");

        leader.proxy.drain();

        assertThat(client.readAll()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Host: a\nHost: b\n", "Host: a b\n", "Host: a\nContent-Length: x\n"})
    void rejectsInvalidRequest(String headers) throws IOException {
        assertThat(standby.request("GET / HTTP/1.1\n" + headers + "\n" + GET).readAll())
                .startsWith("HTTP/1.1 400")
                .containsOnlyOnce("Incumbent:");
    }

    @Test
    void rejectsOversizedRequest() throws IOException {
        var text = "a".repeat(40_000);
        assertThat(standby.request("GET /" + text + " HTTP/1.1\n\n").readAll()).contains(" 414 ");
        assertThat(standby.request(GET.replace("shop", text)).readAll()).contains(" 431 ");
    }

    @Test
    void connectionHeaderCannotRemoveFraming() throws IOException {
        standby.request(POST.replace("Host:", "Connection: Content-Length, Host\nHost:"));

        assertThat(leader.accept().readUntil("order")).contains("Content-Length: 5", "Host: shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Transfer-Encoding: unknown", "Content-Length: 1\nContent-Length: 2"})
    void rejectsInvalidResponse(String headers) throws IOException {
        var client = standby.request(GET);

        assertThat(leader.respond(client, "HTTP/1.1 200 OK\n" + headers + "\n\n"))
                .startsWith("HTTP/1.1 502");
        assertThat(client.readUntil("\n")).contains("invalid response");
    }

    @Test
    void mergesEqualContentLengthsAndSendsHeadersBeforeBody() throws IOException {
        assertThat(leader.respond(standby.request(GET), "HTTP/1.1 200 OK\nContent-Length: 4\nContent-Length: 4\n\n"))
                .isEqualToIgnoringCase("HTTP/1.1 200 OK\nContent-Length: 4\n\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 0\n\nexcess", "Content-Length: 0\nConnection: Upgrade, close\n\n"})
    void discardsConnectionThatCannotBeReused(String rest) throws IOException {
        var client = standby.request(GET + POST);
        leader.respond(client, "HTTP/1.1 200 OK\n" + rest);

        assertThat(leader.respond(client, OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void neverGivesConnectionToAnotherClient() throws IOException {
        leader.respond(standby.request(GET), "HTTP/1.1 200 OK\nContent-Length: 0\n\n");

        assertThat(leader.respond(standby.request(POST), OK)).startsWith("HTTP/1.1 200");
    }

    @Test
    void honorsCloseAmongOtherConnectionOptions() throws IOException {
        var client = standby.request(GET.replace("Host:", "Connection: TE, close\nHost:"));

        assertThat(leader.respond(client, OK)).contains("Connection: close");
        assertThat(client.readAll()).isEqualTo("done");
    }

    @Test
    void requestsBodyIfApplicationIgnoresExpectation() throws IOException {
        var client = standby.request("POST / HTTP/1.1\nHost: shop\nExpect: 100-continue\nContent-Length: 5\n\n");

        assertThat(leader.respond(client, "")).isEqualTo("HTTP/1.1 100 Continue\n\n");
    }

    @Test
    void resetsUnframedResponseOfApplicationThatWasStopped() throws IOException {
        var client = standby.request("GET / HTTP/1.0\n\n");
        var application = leader.accept();
        application.readHead();
        application.send("HTTP/1.0 200 OK\n\nrow");
        client.readUntil("row");

        leader.active = false;
        application.socket().close();

        assertThatThrownBy(client::readAll).isInstanceOf(SocketException.class);
    }
}
