package io.incumbent.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Lines of text on a Unix domain socket. The channel is in non-blocking mode, so a hung instance cannot block a call,
 * and an interrupt cannot close the channel. Only {@link #wakeUp()} may be called from another thread.
 */
final class LineChannel implements AutoCloseable {

    private static final int MAX_LINE_BYTES = 4096;

    private final SocketChannel channel;
    private final Selector selector;
    private final ByteBuffer input = ByteBuffer.allocate(MAX_LINE_BYTES);

    LineChannel() throws IOException {
        channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            selector = Selector.open();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** A connection to a Unix domain socket succeeds or fails immediately, even if the listener's backlog is full. */
    void connect(Path socket) throws IOException {
        channel.configureBlocking(false);
        if (!channel.connect(UnixDomainSocketAddress.of(socket)) && !channel.finishConnect()) {
            throw new IOException("the instance does not accept connections");
        }
        channel.register(selector, SelectionKey.OP_READ);
    }

    void write(String line) throws IOException {
        var bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII));
        channel.write(bytes);
        if (bytes.hasRemaining()) {
            throw new IOException("the instance does not read its requests");
        }
    }

    /** Returns the next line, or empty if none is complete after the timeout or a wakeup. It may return early. */
    Optional<String> read(Duration timeout) throws IOException {
        var buffered = takeLine();
        if (buffered.isPresent()) {
            return buffered;
        }
        if (!input.hasRemaining()) {
            throw new ProtocolException("the instance sent a line of more than " + MAX_LINE_BYTES + " bytes");
        }
        Thread.interrupted(); // Otherwise, no selection would ever wait again.
        selector.select(Moment.waitMillis(timeout));
        selector.selectedKeys().clear();
        if (channel.read(input) < 0) {
            throw new EOFException("the instance closed the connection");
        }
        return takeLine();
    }

    void wakeUp() {
        selector.wakeup();
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }

    private Optional<String> takeLine() {
        for (int i = 0; i < input.position(); i++) {
            if (input.get(i) == '\n') {
                var line = new String(input.array(), 0, i, StandardCharsets.UTF_8);
                input.flip().position(i + 1).compact();
                return Optional.of(line);
            }
        }
        return Optional.empty();
    }
}
