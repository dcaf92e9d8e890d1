package io.incumbent.proxy;

import static io.incumbent.proxy.ProxyGroup.GET;
import static io.incumbent.proxy.ProxyGroup.OK;
import static io.incumbent.proxy.ProxyGroup.POST;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests an application that closes a keep-alive connection without notice. */
@Timeout(120)
class ProxyReuseTest {

    enum Entry {
        LEADER,
        STANDBY
    }

    private record Connections(Wire client, Wire application) {}

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    private final ProxyGroup.Replica leader = group.leader();
    private final ProxyGroup.Replica standby = group.standby();

    @ParameterizedTest
    @CsvSource({"LEADER, 500, GET", "LEADER, 500, POST", "STANDBY, 500, GET", "STANDBY, 500, POST", "LEADER, 503, POST"
    })
    void sendsNothingMoreOnConnectionAfterServerError(Entry entry, int status, String method) throws IOException {
        var client = replica(entry).request(GET + (method.equals("GET") ? GET : POST));
        var failed = leader.accept();
        failed.readHead();

        failed.send("HTTP/1.1 " + status + " Error\nContent-Length: 0\n\n");

        assertThat(failed.socket().getInputStream().read()).isEqualTo(-1);
        assertThat(client.readHead()).startsWith("HTTP/1.1 " + status).doesNotContain("Connection: close");
        assertThat(leader.respond(client, OK)).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @CsvSource({"LEADER, GET, false", "LEADER, HEAD, true", "STANDBY, GET, true", "STANDBY, HEAD, false"})
    void passesCloseOnToClientThatMayRetry(Entry entry, String method, boolean reset) throws IOException {
        var reused = sendOnReusedConnection(entry, GET.replace("GET", method));

        reused.application().socket().setSoLinger(reset, 0);
        reused.application().socket().close();

        assertThat(reused.client().readAll()).isEmpty();
        replica(entry).request(GET.replace("/ ", "/retry "));
        assertThat(leader.accept().readHead()).as("the proxy retries nothing").startsWith("GET /retry ");
    }

    @ParameterizedTest
    @CsvSource({"LEADER, POST, 0", "STANDBY, POST, 0", "LEADER, POST, 5", "STANDBY, DELETE, 0", "LEADER, GET, 5"})
    void doesNotInviteRetryOfOtherRequests(Entry entry, String method, int length) throws IOException {
        var head = method + " / HTTP/1.1\nHost: shop\nContent-Length: " + length + "\n\n";
        var reused = sendOnReusedConnection(entry, head + "x".repeat(length));

        reused.application().socket().close();

        assertThat(reused.client().readHead()).startsWith("HTTP/1.1 502").doesNotContain("Retry-After");
    }

    @ParameterizedTest
    @EnumSource
    void reportsCloseAfterFirstByteOfResponse(Entry entry) throws IOException {
        var reused = sendOnReusedConnection(entry, GET);

        reused.application().send("H").socket().close();

        assertThat(reused.client().readHead()).startsWith("HTTP/1.1 502");
    }

    /** Pipelines the request behind another, so that the connection's idle timeout cannot expire between them. */
    private Connections sendOnReusedConnection(Entry entry, String request) throws IOException {
        var client = replica(entry).request(GET + request);
        var application = leader.accept();
        application.readHead();
        application.send("HTTP/1.1 200 OK\nContent-Length: 0\n\n");
        assertThat(client.readHead()).startsWith("HTTP/1.1 200");
        application.readHead();
        return new Connections(client, application);
    }

    private ProxyGroup.Replica replica(Entry entry) {
        return switch (entry) {
            case LEADER -> leader;
            case STANDBY -> standby;
        };
    }
}
