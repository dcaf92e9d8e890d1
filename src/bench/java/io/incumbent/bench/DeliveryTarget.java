package io.incumbent.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A delivery target that responds at once, and records when each signal first arrives. It runs on one thread and parses
 * only what it needs, to leave as much CPU as possible for the relay and its database.
 */
final class DeliveryTarget implements AutoCloseable {

    private static final byte[] RESPONSE = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII);
    private static final Duration MAX_SILENCE = Duration.ofSeconds(60);

    /** @param number the signal's position among those that its {@link SignalLoad} has sent, starting at 1 */
    record Arrival(long number, long nanos) {}

    private final ServerSocketChannel server = ServerSocketChannel.open();
    private final Selector selector = Selector.open();
    private final Set<String> keys = new HashSet<>();
    private final List<Arrival> arrivals = new ArrayList<>();
    private long awaitedCount = Long.MAX_VALUE;
    private volatile boolean closed;

    DeliveryTarget() throws IOException {
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
        server.configureBlocking(false);
        server.register(selector, SelectionKey.OP_ACCEPT);
        Thread.ofPlatform().name("target").daemon().start(this::serve);
    }

    String url() {
        return "http://127.0.0.1:" + server.socket().getLocalPort() + "/";
    }

    /** Waits until this many different signals have arrived in total, and returns the last of them. */
    synchronized Arrival await(long count) throws InterruptedException {
        awaitedCount = count;
        while (arrivals.size() < count) {
            int before = arrivals.size();
            wait(MAX_SILENCE.toMillis());
            if (arrivals.size() == before) {
                throw new IllegalStateException("only " + before + " of " + count + " signals were delivered");
            }
        }
        awaitedCount = Long.MAX_VALUE;
        return arrivals.get(Math.toIntExact(count) - 1);
    }

    synchronized List<Arrival> arrivals() {
        return List.copyOf(arrivals);
    }

    private void serve() {
        try {
            while (!closed) {
                selector.select();
                for (var key : selector.selectedKeys()) {
                    if (key.channel() instanceof SocketChannel channel) {
                        read(channel, (ByteBuffer) key.attachment());
                    } else {
                        accept();
                    }
                }
                selector.selectedKeys().clear();
            }
            closeSockets();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept() throws IOException {
        var channel = server.accept();
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(4096));
    }

    private void read(SocketChannel channel, ByteBuffer request) throws IOException {
        try {
            if (channel.read(request) < 0) {
                channel.close();
                return;
            }
            var text = new String(request.array(), request.arrayOffset(), request.position(), US_ASCII);
            if (text.endsWith(SignalLoad.BODY_END)) {
                record(header(text, text.contains("\nIncumbent-Key: ") ? "\nIncumbent-Key: " : "\nIdempotency-Key: "));
                request.clear();
                channel.write(ByteBuffer.wrap(RESPONSE));
            }
        } catch (IOException _) {
            channel.close(); // The relay has been stopped.
        }
    }

    private static String header(String request, String prefix) {
        int start = request.indexOf(prefix) + prefix.length();
        return request.substring(start, request.indexOf('\r', start));
    }

    private synchronized void record(String key) {
        if (keys.add(key)) {
            arrivals.add(new Arrival(Long.parseLong(key.substring(key.lastIndexOf('-') + 1)), System.nanoTime()));
        }
        if (arrivals.size() >= awaitedCount) {
            notifyAll();
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }

    private void closeSockets() throws IOException {
        for (var key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
