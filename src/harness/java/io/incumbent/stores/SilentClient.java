package io.incumbent.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/** A PostgreSQL client that never finishes its request, which no timeout before PostgreSQL 17 notices. */
public final class SilentClient implements AutoCloseable {

    private static final int PROTOCOL_VERSION = 3 << 16;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private int pid;

    /** Logs in without a password. */
    public SilentClient(PostgresServer server, String database, String user) throws IOException {
        this(server.port(), database, user);
    }

    public SilentClient(int port, String database, String user) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        var parameters =
                String.join("\0", "user", user, "database", database, "\0").getBytes(UTF_8);
        out.writeInt(8 + parameters.length);
        out.writeInt(PROTOCOL_VERSION);
        out.write(parameters);
        out.flush(); // PgBouncer rejects a startup message that arrives in parts.
        readUntil('Z');
    }

    public int pid() {
        return pid;
    }

    /** Runs the statement without the Sync message that would end the request and its transaction. */
    public void execute(String sql) throws IOException {
        send(sql);
        readUntil('C');
    }

    /** Like {@link #execute}, but does not read the response. */
    public void send(String sql) throws IOException {
        write('P', "\0" + sql + "\0".repeat(3));
        write('B', "\0".repeat(8));
        write('E', "\0".repeat(5));
        write('H', "");
    }

    /** Ends any COPY and the request, and reads the rest of the response. Fails if the session was terminated. */
    public void finish() throws IOException {
        write('c', "");
        write('S', "");
        readUntil('Z');
    }

    /** Waits until the server closes the connection. */
    public void awaitTermination(Duration timeout) throws IOException {
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
        in.transferTo(OutputStream.nullOutputStream());
    }

    private void write(char type, String content) throws IOException {
        var bytes = content.getBytes(UTF_8);
        out.writeByte(type);
        out.writeInt(4 + bytes.length);
        out.write(bytes);
        out.flush();
    }

    private void readUntil(char wanted) throws IOException {
        for (int type = 0; type != wanted; ) {
            type = in.readByte();
            var content = in.readNBytes(in.readInt() - 4);
            if (type == 'K') {
                pid = ByteBuffer.wrap(content).getInt();
            } else if (type == 'E') {
                throw new IOException(new String(content, UTF_8).replace('\0', ' '));
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
