package io.incumbent.process.routing;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.targets.ReverseProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the documented HAProxy configuration that routes to the user's application and checks its sidecar. */
@Tag("programs")
@NeedsProcesses
@Timeout(300)
class RoutedApplicationTest {

    /** A replica of the user's application. It knows nothing about leadership, and responds with its name. */
    private record Application(HttpServer server) implements AutoCloseable {

        static Application start(String name) throws IOException {
            var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> {
                try (exchange) {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(name.getBytes(UTF_8));
                }
            });
            server.start();
            return new Application(server);
        }

        ReverseProxy.Replica nextTo(InstanceProcess instance) {
            return new ReverseProxy.Replica(server.getAddress().getPort(), instance.httpPort());
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    @Test
    void routesOnlyToApplicationOfLeader() throws IOException {
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster =
                        InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis));
                var first = Application.start("first");
                var second = Application.start("second")) {
            cluster.start();
            var leader = cluster.awaitLeader();
            var standby = cluster.start();
            cluster.awaitView(standby);
            try (var haproxy = ReverseProxy.forApplication(List.of(first.nextTo(leader), second.nextTo(standby)))) {
                awaitAllRequestsReach(haproxy, "first");

                leader.stop();

                awaitAllRequestsReach(haproxy, "second");
            }
        }
    }

    /** Sends several requests, because HAProxy would alternate between the replicas if it considered both healthy. */
    private static void awaitAllRequestsReach(ReverseProxy proxy, String application) {
        await("requests reach only the " + application + " application")
                .atMost(InstanceCluster.START_TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(Stream.generate(() ->
                                        given(at(proxy.port())).get("/orders").asString())
                                .limit(6))
                        .containsOnly(application));
    }
}
