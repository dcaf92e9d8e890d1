package io.incumbent.process.security;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.load.AcceptedSignals;
import io.incumbent.load.Load;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Verifies that unauthenticated clients cannot lock out senders or probes, or crash the process. Latency under such
 * load is measured by {@code make bench NAME=load}.
 */
@NeedsProcesses
@Extended
class UnauthenticatedClientsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_CONNECTIONS = 40;

    private static final PostgresServer POSTGRES = PostgresServer.shared();
    private static final RedisServer REDIS = RedisServer.start();

    private static String database;
    private static InstanceCluster cluster;
    private static InstanceProcess leader;

    /** The leader of another group. Its header timeout is long, so only eviction can make room for a connection. */
    private static InstanceProcess evictingLeader;

    @BeforeAll
    static void startLeader() throws IOException {
        database = POSTGRES.newDatabase();
        var environment = new HashMap<>(InstanceCluster.stableEnvironment(POSTGRES, database, REDIS));
        environment.putAll(Map.of(
                "INCUMBENT_SIGNALS_AUTHENTICATION", "bearer",
                "INCUMBENT_SIGNALS_BEARER_TOKENS", "a-token-of-this-test",
                "INCUMBENT_SHUTDOWN_AWAIT_SUCCESSOR", "0s",
                "INCUMBENT_HTTP_HEADER_TIMEOUT", "1s",
                "INCUMBENT_HTTP_MAX_CONNECTIONS", Integer.toString(MAX_CONNECTIONS)));
        cluster = InstanceCluster.of(environment);
        leader = cluster.start();
        evictingLeader =
                cluster.run(Map.of("INCUMBENT_ELECTION_GROUP", "evicting", "INCUMBENT_HTTP_HEADER_TIMEOUT", "20s"));
        cluster.awaitLeader();
        cluster.awaitLeadership(evictingLeader);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        REDIS.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNFINISHED_BODIES", "ENDLESS_CHUNKS", "UNREAD_RESPONSES", "PIPELINED", "RAPID_RESETS"})
    void unauthenticatedClientsCannotExhaustMemory(Load load) throws Exception {
        load.run(leader.httpPort(), Duration.ofSeconds(1));

        assertThat(leader.isAlive()).as(() -> cluster.log(leader)).isTrue();
        awaitAccepted(leader);
        assertThat(cluster.log(leader)).doesNotContain("OutOfMemoryError").doesNotContain("\tat ");
    }

    @Test
    void storesEveryLargeSignalAcceptedUnderLoad() throws Exception {
        var signals = new AcceptedSignals("[\"" + "x".repeat(1_000_000) + "\"]");

        Awaitility.await("enough signals are accepted")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> {
                    signals.send(
                            leader.httpPort(),
                            MAX_CONNECTIONS / 2,
                            Duration.ofSeconds(2),
                            UnauthenticatedClientsTest::headers);
                    return signals.count() >= MAX_CONNECTIONS;
                });

        try (var connection = DriverManager.getConnection(database, POSTGRES.user(), "")) {
            assertThat(signals.countStored(connection)).isEqualTo(signals.count());
        }
    }

    /**
     * The clients disconnect while their list requests are still queued. The abandoned requests must release their
     * concurrency slots.
     */
    @Test
    void disconnectedListRequestsReleaseTheirSlots() throws Exception {
        for (int round = 0; round < 5; round++) {
            Load.HISTORY_QUERIES.run(leader.httpPort(), Duration.ofMillis(300));
        }

        Awaitility.await("a list request succeeds")
                .atMost(TIMEOUT)
                .until(() -> cluster.client().status(leader.httpPort(), "/leadership/history") == 200);
    }

    @Test
    void closesConnectionWhenHeadersNeverComplete() throws Exception {
        try (var socket = connect(leader.httpPort())) {
            Awaitility.await("the server closes the connection")
                    .atMost(TIMEOUT)
                    .until(() -> !trySendHeaderByte(socket));
        }
    }

    @Test
    void evictsIdleConnectionsAtLimitAndKeepsServingProbes() throws Exception {
        var idleSockets = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 2 * MAX_CONNECTIONS; i++) {
                idleSockets.add(connect(evictingLeader.httpPort()));
            }

            evictingLeader.awaitLog(" port=main");
            assertLive(evictingLeader);
            awaitAccepted(evictingLeader);
            assertThat(evictionCount("main")).isPositive();
        } finally {
            for (var socket : idleSockets) {
                socket.close();
            }
        }
    }

    @Test
    void servesProbesWhileManagementPortIsFull() throws Exception {
        var idleSockets = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 1_000; i++) {
                idleSockets.add(connect(evictingLeader.managementPort()));
            }

            for (int i = 0; i < 5; i++) {
                assertLive(evictingLeader);
            }
            assertThat(evictionCount("management")).isPositive();
        } finally {
            for (var socket : idleSockets) {
                socket.close();
            }
        }
    }

    private static void assertLive(InstanceProcess instance) {
        given(at(instance.managementPort())).get("/q/health/live").then().statusCode(200);
    }

    private static double evictionCount(String port) {
        return cluster.metric(evictingLeader, "incumbent_http_connections_refused_total", "port=\"" + port + "\"");
    }

    private static void awaitAccepted(InstanceProcess instance) {
        Awaitility.await("a signal is accepted")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(instance) == 200);
    }

    private static String headers() {
        return "Authorization: Bearer a-token-of-this-test\r\nIdempotency-Key: " + UUID.randomUUID() + "\r\n";
    }

    private static int send(InstanceProcess instance) {
        return given(at(instance.httpPort()))
                .header("Authorization", "Bearer a-token-of-this-test")
                .body("{}")
                .post("/signals")
                .statusCode();
    }

    private static Socket connect(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    /**
     * Sends one more byte of a request that never completes. Returns false once the server has closed the connection.
     */
    private static boolean trySendHeaderByte(Socket socket) throws IOException {
        try {
            socket.getOutputStream().write("G".getBytes(ISO_8859_1));
            return true;
        } catch (SocketException e) {
            return false;
        }
    }
}
