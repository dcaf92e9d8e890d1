package io.incumbent.process.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Forwards TCP connections to a local port, and records what the clients send. */
final class TrafficTap implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
    private final Queue<ByteArrayOutputStream> recordings = new ConcurrentLinkedQueue<>();

    TrafficTap(int targetPort) throws IOException {
        Thread.startVirtualThread(() -> accept(targetPort));
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Returns the text that has been forwarded on each connection. */
    Stream<String> forwarded() {
        return recordings.stream().map(bytes -> bytes.toString(ISO_8859_1));
    }

    private void accept(int targetPort) {
        try {
            while (true) {
                var client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                var recording = new ByteArrayOutputStream();
                recordings.add(recording);
                Thread.startVirtualThread(() -> copy(client, server, recording));
                Thread.startVirtualThread(() -> copy(server, client, OutputStream.nullOutputStream()));
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }

    private static void copy(Socket from, Socket to, OutputStream recording) {
        var bytes = new byte[8192];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                to.getOutputStream().write(bytes, 0, count);
                recording.write(bytes, 0, count);
            }
        } catch (IOException _) {
            // Either side may close the connection at any time.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
