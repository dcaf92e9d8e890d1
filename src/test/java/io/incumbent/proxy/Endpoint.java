package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** The connection of a scripted client or application. */
record Endpoint(Socket socket, InputStream input) implements AutoCloseable {

    interface Action {
        void run() throws Exception;
    }

    static Endpoint of(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        var untilClosed = new FilterInputStream(socket.getInputStream()) {
            // A read that races with a disconnect could otherwise return the peer's reaction to it.
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = super.read(buffer, offset, length);
                if (socket.isClosed()) {
                    throw new SocketException("Socket closed");
                }
                return count;
            }
        };
        return new Endpoint(socket, new BufferedInputStream(untilClosed));
    }

    /** Lets a side write while it reads. If the peer disconnects, the reader reports that. */
    Future<?> inBackground(Action action) {
        var task = new FutureTask<>(() -> {
            try {
                action.run();
                return true;
            } catch (SocketException _) {
                return false;
            }
        });
        Thread.startVirtualThread(task);
        return task;
    }

    void awaitDisconnect() throws IOException {
        try {
            assertThat(input.read())
                    .as("the next byte on a connection that should end")
                    .isNegative();
        } catch (SocketException _) {
            // A reset also ends the connection.
        }
    }

    void disconnect(boolean reset) throws IOException {
        socket.setSoLinger(reset, 0);
        close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
