package io.incumbent.stores;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** A TCP proxy that injects network faults: it can drop traffic silently, delay responses and close connections. */
public final class TcpProxy implements AutoCloseable {

    /** Lets a limited connection catch up after a late wakeup, so that a busy machine does not lower its rate. */
    private static final Duration MAX_BURST = Duration.ofMillis(500);

    private final Acceptor acceptor;
    private final IntSupplier target;
    private final Supplier<Socket> upstreamSockets;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger blackholedConnections = new AtomicInteger();
    private volatile boolean blackholing;
    private volatile Duration responseDelay = Duration.ZERO;
    private volatile Duration timePerByte = Duration.ZERO;

    public TcpProxy(int target) {
        this(() -> target);
    }

    /**
     * Creates a proxy on a free loopback port.
     *
     * @param target supplies the target port for each new connection; 0 makes the proxy close the connection
     */
    public TcpProxy(IntSupplier target) {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target, Socket::new);
    }

    /**
     * Creates a proxy on the given address.
     *
     * @param address the address to listen on; on Linux, every address in 127.0.0.0/8 is local
     */
    public TcpProxy(InetSocketAddress address, int target) {
        this(address, () -> target, Socket::new);
    }

    TcpProxy(InetSocketAddress address, IntSupplier target, Supplier<Socket> upstreamSockets) {
        this(listen(address), target, upstreamSockets);
    }

    TcpProxy(ServerSocket listener, IntSupplier target, Supplier<Socket> upstreamSockets) {
        this.upstreamSockets = upstreamSockets;
        this.target = target;
        this.acceptor = new Acceptor(listener, this::accept);
    }

    private static ServerSocket listen(InetSocketAddress address) {
        try {
            var serverSocket = new ServerSocket();
            serverSocket.setReuseAddress(true);
            serverSocket.bind(address, 50);
            return serverSocket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return acceptor.port();
    }

    /** Starts or stops discarding traffic. A connection that has dropped data stays blackholed permanently. */
    public void setBlackhole(boolean enabled) {
        blackholing = enabled;
    }

    /** Delays every subsequent response. Requests are not delayed. */
    public void delayResponses(Duration delay) {
        responseDelay = delay;
    }

    /** Limits each direction of each connection. */
    public void limitRate(int bytesPerSecond) {
        timePerByte = Duration.ofSeconds(1).dividedBy(bytesPerSecond);
    }

    /** Returns the number of connections that have stopped forwarding data. */
    public int blackholedConnections() {
        return blackholedConnections.get();
    }

    /** Closes all open connections and keeps accepting new ones. */
    public void dropConnections() {
        sockets.forEach(TcpProxy::close);
    }

    @Override
    public void close() {
        acceptor.close();
        dropConnections();
    }

    private void accept(Socket client) {
        var upstream = upstreamSockets.get();
        sockets.addAll(List.of(client, upstream));
        Thread.ofVirtual().start(() -> connect(client, upstream));
    }

    private void connect(Socket client, Socket upstream) {
        try {
            upstream.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target.getAsInt()));
        } catch (IOException connectFailure) {
            close(client);
            return;
        }
        Thread.ofVirtual().start(() -> forward(upstream, client, true));
        forward(client, upstream, false);
    }

    private void forward(Socket from, Socket to, boolean isResponse) {
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            var buffer = new byte[8_192];
            boolean blackholed = false;
            long sendAt = System.nanoTime();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                if (blackholing && !blackholed) {
                    blackholed = true;
                    blackholedConnections.incrementAndGet();
                }
                if (isResponse && responseDelay.isPositive()) {
                    Thread.sleep(responseDelay); // Simulates network latency.
                }
                if (timePerByte.isPositive()) {
                    long now = System.nanoTime();
                    sendAt = Math.max(sendAt, now - MAX_BURST.toNanos()) + timePerByte.toNanos() * count;
                    Thread.sleep(Duration.ofNanos(sendAt - now));
                }
                if (!blackholed) {
                    out.write(buffer, 0, count);
                }
            }
        } catch (IOException disconnected) {
            // Both sockets are closed, so the peer sees the disconnect too.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void close(AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception alreadyClosed) {
            // Errors while closing a socket are harmless.
        }
    }
}
