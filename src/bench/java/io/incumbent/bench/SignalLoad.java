package io.incumbent.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * A closed-loop load generator, in which each sender waits for a response before it sends the next signal. All senders
 * run on one thread, to leave as much CPU as possible for the instance and its database.
 */
final class SignalLoad {

    static final String BODY_END = "\"}";

    private static final String BODY = "{\"order\":\"A-4711\",\"padding\":\"" + "x".repeat(170) + BODY_END;

    private final InetSocketAddress address;
    private final Optional<Signer> signer;
    private final Kind kind;
    private final String runId = UUID.randomUUID().toString();
    private final Histogram latencyMicros = new Histogram(3);
    private long sent;
    private long accepted;

    /** Creates a load generator that signs its requests if a signer is given. */
    SignalLoad(int port, Optional<Signer> signer) {
        this(port, signer, Kind.KEY);
    }

    SignalLoad(int port, Optional<Signer> signer, Kind kind) {
        this.kind = kind;
        this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.signer = signer;
    }

    /** What the requests contain. */
    enum Kind {
        KEY("with a key"),
        /** The requests go to the source {@code custom}, which the instance must have. */
        BUFFERED("with a key, through the outage buffer"),
        DISTINCT_BODIES("without a key, distinct bodies"),
        EQUAL_BODIES("without a key, equal bodies");

        final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    /** Computes a Standard Webhooks signature. */
    @FunctionalInterface
    interface Signer {
        String signature(String id, long timestamp, String body);
    }

    /** The throughput and latencies of one run. */
    record Result(double perSecond, Histogram micros, long accepted) {}

    Result run(int connections, int seconds) throws IOException {
        long deadline = System.nanoTime() + seconds * 1_000_000_000L;
        return run(connections, () -> System.nanoTime() - deadline < 0);
    }

    /** Sends exactly this many signals, and fails unless all are accepted. */
    void send(int connections, int signals) throws IOException {
        long last = sent + signals;
        if (run(Math.min(connections, signals), () -> sent < last).accepted() != signals) {
            throw new IOException("only " + accepted + " of " + signals + " signals were accepted");
        }
    }

    /** Opens a blocking connection, for a caller that chooses when to send each signal. */
    Sender connect() throws IOException {
        var channel = SocketChannel.open(address);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return new Sender(channel);
    }

    private Result run(int connections, BooleanSupplier sendMore) throws IOException {
        latencyMicros.reset();
        accepted = 0;
        long start = System.nanoTime();
        try (var selector = Selector.open()) {
            for (int i = 0; i < connections; i++) {
                var sender = connect();
                sender.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, sender);
                sender.send();
            }
            int openConnections = connections;
            while (openConnections > 0) {
                selector.select(10_000);
                for (var key : selector.selectedKeys()) {
                    var sender = (Sender) key.attachment();
                    if (!sender.readResponse()) {
                        continue;
                    }
                    if (sendMore.getAsBoolean()) {
                        sender.send();
                    } else {
                        sender.close();
                        openConnections--;
                    }
                }
                selector.selectedKeys().clear();
            }
        }
        double elapsedSeconds = (System.nanoTime() - start) / 1e9;
        return new Result(accepted / elapsedSeconds, latencyMicros.copy(), accepted);
    }

    final class Sender implements AutoCloseable {

        private final SocketChannel channel;
        private final ByteBuffer response = ByteBuffer.allocate(4096);
        private long sentAt;

        Sender(SocketChannel channel) {
            this.channel = channel;
        }

        /** Returns the time at which the request was sent. */
        long sendAndAwaitResponse() throws IOException {
            send();
            boolean complete = false;
            while (!complete) {
                complete = readResponse();
            }
            return sentAt;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }

        private void send() throws IOException {
            var id = runId + "-" + ++sent;
            var body = kind == Kind.DISTINCT_BODIES
                    ? BODY.substring(0, BODY.length() - id.length() - BODY_END.length()) + id + BODY_END
                    : BODY;
            var headers = new StringBuilder(400)
                    .append(kind == Kind.BUFFERED ? "POST /signals/custom" : "POST /signals")
                    .append(" HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: ")
                    .append(body.length());
            if (kind == Kind.KEY || kind == Kind.BUFFERED) {
                headers.append("\r\nwebhook-id: ").append(id);
            }
            if (signer.isPresent()) {
                long now = System.currentTimeMillis() / 1000;
                headers.append("\r\nwebhook-timestamp: ")
                        .append(now)
                        .append("\r\nwebhook-signature: ")
                        .append(signer.get().signature(id, now, body));
            }
            var request = ByteBuffer.wrap(
                    headers.append("\r\n\r\n").append(body).toString().getBytes(US_ASCII));
            sentAt = System.nanoTime();
            while (request.hasRemaining()) {
                channel.write(request);
            }
        }

        /** Reads the available bytes and returns whether the response is complete. */
        private boolean readResponse() throws IOException {
            if (channel.read(response) < 0) {
                throw new EOFException("the instance closed the connection");
            }
            var text = new String(response.array(), 0, response.position(), US_ASCII);
            int bodyStart = text.indexOf("\r\n\r\n") + 4;
            if (bodyStart < 4 || text.length() < bodyStart + contentLength(text)) {
                return false;
            }
            latencyMicros.recordValue((System.nanoTime() - sentAt) / 1000);
            if (text.startsWith("HTTP/1.1 4")) {
                throw new IOException("request rejected: " + text);
            }
            if (text.startsWith("HTTP/1.1 200") && text.startsWith("{\"status\":\"accepted\"", bodyStart)) {
                accepted++;
            }
            response.clear();
            return true;
        }

        private static int contentLength(String text) {
            // Omit the first letter, so that the search matches both "Content-" and "content-".
            var header = "ontent-length: ";
            int index = text.indexOf("ontent-");
            while (!text.regionMatches(true, index, header, 0, header.length())) {
                index = text.indexOf("ontent-", index + 1);
            }
            return Integer.parseInt(text.substring(index + header.length(), text.indexOf('\r', index)));
        }
    }
}
