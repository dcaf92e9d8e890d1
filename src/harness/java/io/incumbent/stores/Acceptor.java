package io.incumbent.stores;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Accepts connections on a background thread.
 *
 * <p>{@link ServerSocket#close} can return while the port is still open, because two others may hold the socket: the
 * thread that is blocked in {@code accept}, and any child process that another test is starting at that moment. A new
 * connection is then accepted or reset instead of refused. {@link #close} waits for both.
 */
public final class Acceptor implements AutoCloseable {

    private final ServerSocket listener;
    private final CompletableFuture<Void> acceptLoop;

    /**
     * Starts accepting connections.
     *
     * @param handler takes each connection on the accepting thread, so it must not block
     */
    public Acceptor(ServerSocket listener, Consumer<Socket> handler) {
        this.listener = listener;
        this.acceptLoop = CompletableFuture.runAsync(
                () -> acceptUntilClosed(listener, handler), Thread.ofPlatform().daemon()::start);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private static void acceptUntilClosed(ServerSocket listener, Consumer<Socket> handler) {
        try {
            while (true) {
                handler.accept(listener.accept());
            }
        } catch (IOException _) {
            // The listener was closed.
        }
    }

    /** When this method returns, the port refuses connections and the handler has seen its last connection. */
    @Override
    public void close() {
        if (listener.isClosed()) {
            return; // The port may belong to another server by now.
        }
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        acceptLoop.join();
        await("port " + port() + " refuses connections")
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(this::refusesConnections);
    }

    private boolean refusesConnections() {
        var address = listener.getInetAddress();
        try (var _ = new Socket(address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address, port())) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }
}
