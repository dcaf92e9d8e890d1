package io.incumbent.platform.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.platform.network.ServerAddress;
import io.incumbent.stores.NeedsServers;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the application on a plain socket, which shows when the client closes the connection. */
@NeedsServers
@Timeout(120)
@Extended
class ProbeClientTest {

    /** A check that waits this long exceeds the time limit of the test. */
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);

    private static final int TEN_KIB = 10 * 1024;

    private static Vertx vertx;

    @BeforeAll
    static void start() {
        vertx = Vertx.vertx();
    }

    @AfterAll
    static void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** The name localhost resolves to both an IPv4 and an IPv6 address, but many servers listen on only one. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.2", "127.0.0.3"})
    @EnabledOnOs(OS.LINUX)
    void triesEveryAddressOfHost(String listening) throws Exception {
        InetAddress[] addresses = {InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("127.0.0.3")};
        var client = new ProbeClient(vertx, LONG_TIMEOUT, _ -> addresses);
        try (var server = listen(listening)) {
            var address = new ServerAddress("localhost", server.getLocalPort());
            assertThat(client.checkTcp(address)).isEqualTo(Probe.PASSED);
            server.accept().close();

            var result = start(httpGet(client, URI.create("http://" + address + "/")));
            respond(server, "200 OK", 0).close();
            assertThat(result.get()).isEqualTo(Probe.PASSED);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 200", "true, 503", "false, 200", "false, 503"})
    void readsAShortResponseBeforeClosing(boolean healthUrl, int status) throws Exception {
        try (var server = listen("127.0.0.1")) {
            var result = start(probe(healthUrl, server, LONG_TIMEOUT));
            try (var connection = respond(server, status + " Status", TEN_KIB)) {
                send(connection, "x".repeat(TEN_KIB - 1));
                assertThat(staysOpen(connection))
                        .as("the client waits for the last byte")
                        .isTrue();
                send(connection, "x");

                assertThat(result.get()).isEqualTo(resultOf(status));
                assertThat(connection.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 200", "true, 503", "false, 200", "false, 503"})
    void keepsTheResultAndClosesIfTheBodyStalls(boolean healthUrl, int status) throws Exception {
        try (var server = listen("127.0.0.1")) {
            var result = start(probe(healthUrl, server, Duration.ofSeconds(3)));
            try (var connection = respond(server, status + " Status", 1)) {
                assertThat(result.get()).isEqualTo(resultOf(status));
                assertThat(connection.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void keepsTheResultIfTheBodyIsCutOff() throws Exception {
        try (var server = listen("127.0.0.1")) {
            var result = start(probe(true, server, LONG_TIMEOUT));
            respond(server, "200 OK", 1).close();

            assertThat(result.get()).isEqualTo(Probe.PASSED);
        }
    }

    @Test
    void doesNotWaitForTheRestOfALongResponse() throws Exception {
        try (var server = listen("127.0.0.1")) {
            var result = start(probe(false, server, LONG_TIMEOUT));
            try (var connection = respond(server, "200 OK", 2 * TEN_KIB)) {
                send(connection, "x".repeat(TEN_KIB + 1));

                assertThat(result.get()).isEqualTo(Probe.PASSED);
            }
        }
    }

    @Test
    void followsRedirectsWhoseBodiesAreIncomplete() throws Exception {
        try (var server = listen("127.0.0.1")) {
            var result = start(probe(false, server, LONG_TIMEOUT));
            var redirects = new ArrayList<Socket>();
            for (int redirect = 0; redirect < 9; redirect++) {
                redirects.add(respond(server, "302 Found\r\nLocation: /next", 1));
            }
            respond(server, "503 Unavailable", 0).close();
            for (var connection : redirects) {
                connection.close();
            }

            assertThat(result.get()).isEqualTo(resultOf(503));
        }
    }

    private static Probe.Result resultOf(int status) {
        return status == 200 ? Probe.PASSED : new Probe.Failed("HTTP " + status);
    }

    private static Probe probe(boolean healthUrl, ServerSocket server, Duration timeout) {
        var url = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/");
        return healthUrl ? new HealthUrlProbe(vertx, url, timeout) : httpGet(new ProbeClient(vertx, timeout), url);
    }

    private static Probe httpGet(ProbeClient client, URI url) {
        return new HttpGetProbe(client, new ContainerProbe.HttpGet(url, List.of()));
    }

    private static Future<Probe.Result> start(Probe probe) {
        var result = new FutureTask<>(probe::run);
        Thread.startVirtualThread(result);
        return result;
    }

    private static ServerSocket listen(String address) throws IOException {
        var server = new ServerSocket(0, 0, InetAddress.ofLiteral(address));
        server.setSoTimeout(60_000);
        return server;
    }

    /** Accepts a request, and sends the headers of the response. */
    private static Socket respond(ServerSocket server, String status, int contentLength) throws IOException {
        var connection = server.accept();
        connection.setSoTimeout(60_000);
        var request = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
        assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList()).isNotEmpty();
        send(connection, "HTTP/1.1 " + status + "\r\nContent-Length: " + contentLength + "\r\n\r\n");
        return connection;
    }

    private static void send(Socket connection, String text) throws IOException {
        connection.getOutputStream().write(text.getBytes(US_ASCII));
    }

    /** Gives the client the opportunity to close too early. A slow machine cannot make this return false. */
    private static boolean staysOpen(Socket connection) throws IOException {
        int timeout = connection.getSoTimeout();
        connection.setSoTimeout(300);
        try {
            return connection.getInputStream().read() != -1;
        } catch (SocketTimeoutException _) {
            return true;
        } finally {
            connection.setSoTimeout(timeout);
        }
    }
}
