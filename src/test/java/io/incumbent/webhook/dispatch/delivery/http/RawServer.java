package io.incumbent.webhook.dispatch.delivery.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.incumbent.stores.Acceptor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A TCP server that runs a script for each connection, which gives tests full control over the bytes it sends. */
final class RawServer implements AutoCloseable {

    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    /** Handles one connection. The connection is closed when the script returns. */
    @FunctionalInterface
    interface Script {
        void run(Peer peer) throws IOException, InterruptedException;
    }

    private final Acceptor acceptor;
    private final Function<Integer, Script> scripts;
    private final List<Socket> openSockets = new CopyOnWriteArrayList<>();
    private final List<String> requestBodies = new CopyOnWriteArrayList<>();
    private final AtomicInteger connectionCount = new AtomicInteger();

    /**
     * Starts a server on a free loopback port.
     *
     * @param scripts maps the connection number, starting at 1, to its script
     */
    static RawServer withScripts(Function<Integer, Script> scripts) {
        try {
            return new RawServer(new ServerSocket(0, 500, InetAddress.getLoopbackAddress()), scripts);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RawServer withScript(Script script) {
        return withScripts(_ -> script);
    }

    RawServer(ServerSocket listener, Function<Integer, Script> scripts) {
        this.scripts = scripts;
        this.acceptor = new Acceptor(listener, this::accept);
    }

    int port() {
        return acceptor.port();
    }

    int connectionCount() {
        return connectionCount.get();
    }

    /** Returns the bodies of all fully received requests, in order. */
    List<String> requestBodies() {
        return requestBodies;
    }

    private void accept(Socket socket) {
        openSockets.add(socket);
        int connectionNumber = connectionCount.incrementAndGet();
        Thread.startVirtualThread(() -> serve(socket, scripts.apply(connectionNumber)));
    }

    private void serve(Socket socket, Script script) {
        try (socket) {
            socket.setTcpNoDelay(true); // otherwise a second write is delayed until the client sends something
            script.run(new Peer(socket, requestBodies));
        } catch (IOException | InterruptedException _) {
            // The client closed the connection.
        }
    }

    @Override
    public void close() {
        acceptor.close();
        try {
            for (var socket : openSockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The server side of one connection. */
    record Peer(Socket socket, List<String> requests) {

        /** Reads a complete request and returns its body. */
        String readRequest() throws IOException {
            var in = socket.getInputStream();
            var matcher = CONTENT_LENGTH.matcher(readHeaders(in));
            if (!matcher.find()) {
                throw new IOException("no length");
            }
            var body = new String(in.readNBytes(Integer.parseInt(matcher.group(1))), ISO_8859_1);
            requests.add(body);
            return body;
        }

        /** Reads only the request line and headers. */
        String readHeaders() throws IOException {
            return readHeaders(socket.getInputStream());
        }

        private static String readHeaders(InputStream in) throws IOException {
            var head = new ByteArrayOutputStream();
            while (!head.toString(ISO_8859_1).endsWith("\r\n\r\n")) {
                int c = in.read();
                if (c < 0) {
                    throw new IOException("closed");
                }
                head.write(c);
            }
            return head.toString(ISO_8859_1);
        }

        void send(String bytes) throws IOException {
            socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        }

        void respond(String body) throws IOException {
            send(RawServer.okResponse(body));
        }

        /** Blocks until the client closes the connection. */
        void awaitClose() throws IOException {
            while (socket.getInputStream().read() >= 0) {
                // Discard the input.
            }
        }

        /** Closes the connection with a TCP reset. */
        void reset() throws IOException {
            socket.setSoLinger(true, 0);
            socket.close();
        }
    }

    static String okResponse(String body) {
        return "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }
}
