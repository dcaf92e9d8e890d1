package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the accounting with real sockets and a simulated clock. Only Linux has the limit that it applies to. */
@EnabledOnOs(OS.LINUX)
class SocketBuffersTest {

    private static final int REQUESTS = 128;
    private static final long CONTAINER_BYTES = REQUESTS * 256 * 1024L;
    private static final int BASE_BYTES = 4096;

    /** @param raw the same socket as {@code socket}, which the test reads and writes instead of the event loop */
    private record Connection(NioSocketChannel socket, SocketChannel raw, Socket peer, SocketBuffers.Usage usage) {

        int receiveBytes() {
            return socket.config().getReceiveBufferSize();
        }

        int sendBytes() {
            return socket.config().getSendBufferSize();
        }
    }

    private final EventLoop loop = new NioEventLoopGroup(1).next();
    private final List<Connection> open = new ArrayList<>();
    private SocketBuffers buffers = new SocketBuffers(new Limits(REQUESTS, 0, OptionalLong.of(CONTAINER_BYTES)));
    private ServerSocket peers;
    private long now;

    @BeforeEach
    void listen() throws IOException {
        peers = new ServerSocket();
        peers.setReceiveBufferSize(BASE_BYTES);
        peers.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void close() throws Exception {
        closeAll();
        peers.close();
        loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
    }

    @Test
    void buffersOfAllRequestsFitIntoTheirShareAndAreReturned() throws IOException {
        long bytes = fillAndClose();

        assertThat(bytes).isBetween(CONTAINER_BYTES / 6, CONTAINER_BYTES * 3 / 16);
        assertThat(fillAndClose()).isEqualTo(bytes);
    }

    private long fillAndClose() throws IOException {
        long bytes = 0;
        for (var connection : connect(2 * REQUESTS, this::borrowBoth)) {
            bytes += 2L * (connection.receiveBytes() + connection.sendBytes());
        }
        closeAll();
        return bytes;
    }

    @Test
    void idleWebSocketsLeaveMostOfTheWindowToAnUpload() throws IOException {
        useLimitsOfChart();
        int alone = listenerBytes();

        for (int i = 0; i < 350; i++) {
            var client = connect(it -> it.expectInput(now));
            var application = connect(it -> it.expectWebSocket(now));
            client.usage().expectSilence(now);
            application.usage().expectSilence(now);
            buffers.reclaim(now);
        }

        assertThat(listenerBytes()).isGreaterThan(alone * 2 / 3);
        assertThat(connect(it -> it.expectInput(now)).receiveBytes()).isGreaterThan(alone * 2 / 3);
    }

    @Test
    void busySocketGetsTheLoansOfIdleOnesAndKeepsThem() throws IOException {
        useLimitsOfChart();
        var first = connect(this::borrowBoth);
        int receiveAlone = first.receiveBytes();
        int sendAlone = first.sendBytes();
        connect(300, this::borrowBoth);
        var busy = connect(this::borrowBoth);
        assertThat(busy.receiveBytes()).isEqualTo(BASE_BYTES);

        for (int i = 0; i < 3; i++) {
            now += BufferPool.IDLE_TIME.toNanos() / 2;
            first.usage().onReceived(100, now); // A heartbeat.
            buffers.reclaim(now);
            busy.usage().onReceived(BASE_BYTES, now);
            busy.usage().onSendBlocked(now);
        }

        assertThat(first.sendBytes()).isEqualTo(BASE_BYTES);
        assertThat(2 * first.receiveBytes())
                .as("the kernel keeps room for the advertised window, and no more")
                .isEqualTo(receiveAlone + BASE_BYTES);
        assertThat(busy.receiveBytes()).isGreaterThan(receiveAlone * 2 / 3);
        assertThat(busy.sendBytes()).isGreaterThan(sendAlone * 2 / 3);
    }

    @Test
    void idleSocketKeepsItsLoanWhileThePoolIsPlentiful() throws IOException {
        var idle = connect(this::borrowBoth);
        int receiveBytes = idle.receiveBytes();

        reclaimAfterIdleTime();

        assertThat(idle.receiveBytes()).isEqualTo(receiveBytes);
    }

    @Test
    void unreadInputKeepsItsLoanUntilItHasBeenRead() throws IOException {
        var stalled = connect(REQUESTS, it -> it.expectInput(now));
        for (var connection : stalled) {
            connection.peer().getOutputStream().write(0);
        }
        await().until(() -> stalled.getLast().raw().socket().getInputStream().available() > 0);
        int exhausted = listenerBytes();

        reclaimAfterIdleTime();
        assertThat(listenerBytes()).isEqualTo(exhausted);

        for (var connection : stalled) {
            assertThat(connection.raw().read(ByteBuffer.allocate(1))).isOne();
        }
        reclaimAfterIdleTime();
        assertThat(listenerBytes()).isGreaterThan(exhausted);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void unsentOutputKeepsItsLoan(boolean shutDown) throws IOException {
        var stalled = connect(16, it -> it.onSendBlocked(now));
        int smallest = stalled.getLast().sendBytes();
        for (var connection : stalled) {
            while (connection.raw().write(ByteBuffer.allocate(BASE_BYTES)) > 0) {
                // Fills the buffer.
            }
            if (shutDown) {
                connection.socket().shutdownOutput().syncUninterruptibly();
            }
        }

        reclaimAfterIdleTime();

        assertThat(connect(it -> it.onSendBlocked(now)).sendBytes()).isLessThan(smallest);
    }

    @Test
    void advertisedWindowsOfIdleSocketsFitIntoTheReserve() throws IOException {
        useLimitsOfChart();
        int alone = listenerBytes();
        long windows = 0;

        for (int i = 0; i < 700; i++) {
            windows += connect(it -> it.expectInput(now)).receiveBytes() - BASE_BYTES;
            reclaimAfterIdleTime();
        }

        assertThat(windows).isBetween((224L << 20) / 13, (224L << 20) / 12);
        closeAll();
        assertThat(listenerBytes()).isEqualTo(alone);
    }

    @ParameterizedTest
    @CsvSource({"2048, 224", "128, 128"})
    void leavesTheMemoryOfASupervisedProgramAlone(long container, long share) {
        assertThat(new Limits(REQUESTS, 0, OptionalLong.of(container))
                        .besideProgram(64)
                        .containerBytes())
                .hasValue(share);
    }

    private void useLimitsOfChart() {
        buffers = new SocketBuffers(new Limits(1024, 0, OptionalLong.of(224L << 20)));
    }

    private void borrowBoth(SocketBuffers.Usage usage) {
        usage.expectInput(now);
        usage.onSendBlocked(now);
    }

    private void reclaimAfterIdleTime() {
        now += BufferPool.IDLE_TIME.toNanos();
        buffers.reclaim(now);
    }

    private int listenerBytes() {
        var listener = new NioServerSocketChannel();
        try {
            buffers.configureListener(listener);
            return listener.config().getReceiveBufferSize();
        } finally {
            listener.unsafe().closeForcibly();
        }
    }

    private List<Connection> connect(int count, Consumer<SocketBuffers.Usage> use) throws IOException {
        var connections = new ArrayList<Connection>();
        for (int i = 0; i < count; i++) {
            connections.add(connect(use));
        }
        return connections;
    }

    private Connection connect(Consumer<SocketBuffers.Usage> use) throws IOException {
        var raw = SocketChannel.open(peers.getLocalSocketAddress());
        var socket = new NioSocketChannel(raw);
        socket.config().setAutoRead(false);
        loop.register(socket).syncUninterruptibly();
        var connection = new Connection(socket, raw, peers.accept(), buffers.configure(socket));
        open.add(connection);
        use.accept(connection.usage());
        return connection;
    }

    private void closeAll() throws IOException {
        for (var connection : open) {
            connection.socket().close().syncUninterruptibly();
            connection.peer().close();
        }
        open.clear();
        loop.submit(() -> {}).syncUninterruptibly(); // The listeners of the last socket have now run.
    }
}
