package io.incumbent.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures what the kernel charges for the sockets of a full proxy with the Helm chart's limits. Loopback is the worst
 * case, because its packets are the largest.
 */
@Extended
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ProxyKernelMemoryTest {

    private static final int REQUESTS = 1024;

    /** The chart adds 1.5 times the heap size for socket buffers. */
    private static final long ALLOWANCE_BYTES = 96L << 20;

    private static final int BURST_BYTES = 64 * 1024;
    private static final int PEER_RECEIVE_BYTES = 16 * 1024;
    private static final String UPGRADE = "Connection: Upgrade\nUpgrade: websocket\n\n";

    /** Matches the receive queue, the memory that is charged in advance, and the send queue. The second can wrap. */
    private static final Pattern MEMORY = Pattern.compile("skmem:\\(r(\\d+),[^)]*,f(\\d+),w(\\d+),");

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    private final List<SocketChannel> peers = new ArrayList<>();
    private ProxyGroup.Replica leader;
    private ServerSocketChannel application;

    @BeforeEach
    void start() throws IOException {
        group.limits = new Limits(REQUESTS, 16L << 20, OptionalLong.of(224L << 20));
        leader = group.leader();
        application = ServerSocketChannel.open();
        application.socket().setReceiveBufferSize(PEER_RECEIVE_BYTES);
        application.bind(loopback(leader.applicationPort));
    }

    @AfterEach
    void close() throws IOException {
        for (var peer : peers) {
            peer.socket().setSoLinger(true, 0);
            peer.close();
        }
        application.close();
    }

    @Test
    void idleWebSocketsThatAllWakeUpAndStallFitTheAllowance() throws Exception {
        for (int i = 0; i < REQUESTS; i++) {
            open("GET / HTTP/1.1\nHost: shop\n" + UPGRADE, "HTTP/1.1 101 Switching Protocols\n" + UPGRADE);
        }

        assertStallFitsTheAllowance();
    }

    /** Unlike a WebSocket, an event stream starts with a large window on both sockets. */
    @Test
    void idleEventStreamsThatAllWakeUpAndStallFitTheAllowance() throws Exception {
        for (int i = 0; i < REQUESTS; i++) {
            open(
                    "GET / HTTP/1.1\nHost: shop\nContent-Length: 1000000000\n\n",
                    "HTTP/1.1 200 OK\nContent-Type: text/event-stream\n\n");
        }

        assertStallFitsTheAllowance();
    }

    private void open(String request, String response) throws IOException {
        var client = SocketChannel.open();
        peers.add(client);
        client.socket().setReceiveBufferSize(PEER_RECEIVE_BYTES);
        client.connect(loopback(leader.port));
        new Wire(client.socket()).send(request);
        var server = application.accept();
        peers.add(server);
        new Wire(server.socket()).readHead();
        new Wire(server.socket()).send(response);
        new Wire(client.socket()).readHead();
    }

    private void assertStallFitsTheAllowance() throws Exception {
        for (var peer : peers) {
            peer.socket().setSendBufferSize(BURST_BYTES / 2);
            peer.configureBlocking(false);
        }
        var samples = new ArrayList<Long>();

        // A stall that outlasts the idle time would show a loan that is lent again while its data is still queued.
        await("all senders block")
                .atMost(Duration.ofMinutes(5))
                .during(BufferPool.IDLE_TIME.multipliedBy(2))
                .until(() -> {
                    long written = writeBursts();
                    samples.add(kernelBytes());
                    return written == 0;
                });

        long peak = samples.stream().mapToLong(Long::longValue).max().orElseThrow();
        System.out.printf("The proxy's sockets used at most %d MiB%n", peak >> 20);
        assertThat(leader.gauge("open")).isEqualTo(REQUESTS);
        assertThat(peak).isBetween(REQUESTS * 4096L, ALLOWANCE_BYTES);
    }

    private long writeBursts() throws IOException {
        var burst = ByteBuffer.allocateDirect(BURST_BYTES);
        long written = 0;
        for (var peer : peers) {
            written += peer.write(burst.clear());
        }
        return written;
    }

    private long kernelBytes() throws IOException, InterruptedException {
        var filter = "sport = :%d or dport = :%d".formatted(leader.port, leader.applicationPort);
        var ss = new ProcessBuilder(Program.SS.path(), "--tcp", "--memory", "--numeric", filter).start();
        var output = new String(ss.getInputStream().readAllBytes(), US_ASCII);
        assertThat(ss.waitFor()).isZero();
        return MEMORY.matcher(output)
                .results()
                .mapToLong(it -> Long.parseLong(it.group(1))
                        + Integer.parseUnsignedInt(it.group(2))
                        + Long.parseLong(it.group(3)))
                .sum();
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
