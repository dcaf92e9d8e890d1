package io.incumbent.stores;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * A PostgreSQL proxy that gives each client a session of its own, but replaces the cancellation key, as Neon's proxy
 * does. It does not support TLS.
 */
public final class CancelKeyProxy implements AutoCloseable {

    private static final int BACKEND_KEY_DATA = 'K';

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    public CancelKeyProxy(PostgresServer server) throws IOException {
        Thread.ofVirtual().start(() -> accept(server.port()));
    }

    /** Returns a URL that reaches the database of {@code serverUrl} through the proxy. */
    public String url(String serverUrl) {
        return serverUrl.replaceFirst(":\\d+/", ":" + listener.getLocalPort() + "/") + "?sslmode=disable";
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private void accept(int serverPort) {
        try {
            while (true) {
                var client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                Thread.ofVirtual().start(() -> forward(client, server, false));
                Thread.ofVirtual().start(() -> forward(server, client, true));
            }
        } catch (IOException _) {
            // The proxy was closed.
        }
    }

    private static void forward(Socket from, Socket to, boolean fromServer) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var in = new DataInputStream(from.getInputStream());
            var out = new DataOutputStream(to.getOutputStream());
            if (fromServer) {
                forwardLogin(in, out);
            }
            in.transferTo(out);
        } catch (IOException _) {
            // Both sockets are closed, so the peer sees the disconnect too.
        }
    }

    /** Forwards the messages up to the cancellation key, whose process ID it changes. */
    private static void forwardLogin(DataInputStream in, DataOutputStream out) throws IOException {
        int type;
        do {
            type = in.readByte();
            int length = in.readInt();
            var body = in.readNBytes(length - Integer.BYTES);
            if (type == BACKEND_KEY_DATA) {
                body[0] ^= 0x40;
            }
            out.writeByte(type);
            out.writeInt(length);
            out.write(body);
        } while (type != BACKEND_KEY_DATA);
    }
}
