package io.incumbent.process.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.targets.ReverseProxy;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the event stream through HAProxy and nginx, configured as documented. It uses the JDK's HTTP client because
 * RestAssured would wait for the stream to end.
 */
@Tag("programs")
@NeedsProcesses
@Timeout(180)
class RoutedEventsTest {

    @Test
    void streamsEventsAndCommentsUntilInstanceStops() throws Exception {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster =
                        InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis));
                var client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            cluster.start();
            var leader = cluster.awaitLeader();
            try (var haproxy = ReverseProxy.forStableLeader(leader.httpPort());
                    var nginx = ReverseProxy.forInstances(ReverseProxy.Kind.NGINX, List.of(leader.httpPort()));
                    var haproxyEvents = openEventStream(client, haproxy);
                    var nginxEvents = openEventStream(client, nginx)) {
                var haproxyLines = haproxyEvents.iterator();
                var nginxLines = nginxEvents.iterator();
                for (var lines : List.of(haproxyLines, nginxLines)) {
                    assertThat(nextRole(lines)).isEqualTo("leader");
                    // Expect a keep-alive comment. It is too small to flush a buffer, so receiving it proves that the
                    // proxy does not buffer the stream.
                    assertThat(nextLineStartingWith(lines, ":")).isEqualTo(":");
                }

                leader.stop();

                assertThat(remainingRoles(nginxLines)).containsExactly("stopped");
                assertThat(remainingRoles(haproxyLines)).containsExactly("stopped");
            }
        }
    }

    private static List<String> remainingRoles(Iterator<String> lines) {
        var roles = new ArrayList<String>();
        try {
            while (true) {
                roles.add(nextRole(lines));
            }
        } catch (NoSuchElementException | UncheckedIOException _) {
            return roles;
        }
    }

    private static Stream<String> openEventStream(HttpClient client, ReverseProxy proxy)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + proxy.port() + "/leadership/events"))
                .build();
        var response = client.send(request, BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    /** Returns the role from the next role change, skipping the trust events that a leader sends in between. */
    private static String nextRole(Iterator<String> stream) {
        nextLineStartingWith(stream, "id: ");
        return new JsonObject(nextLineStartingWith(stream, "data: ").substring(6)).getString("role");
    }

    private static String nextLineStartingWith(Iterator<String> stream, String prefix) {
        var line = stream.next();
        while (!line.startsWith(prefix)) {
            line = stream.next();
        }
        return line;
    }
}
