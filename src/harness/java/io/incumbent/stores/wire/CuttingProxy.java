package io.incumbent.stores.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import io.incumbent.stores.Acceptor;
import io.incumbent.stores.wire.CutPoint.Transaction;
import io.incumbent.stores.wire.Protocol.Completes;
import io.incumbent.stores.wire.Protocol.Message;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Carries all connections of one host to the stores, and silences them together at a {@link CutPoint}. From then on, it
 * forwards nothing, not even a close. The kernel still acknowledges keepalives, as it does for a frozen process.
 *
 * <p>One proxy {@linkplain #record records} a transaction, and another {@linkplain #cutAt cuts} its repetition.
 */
public final class CuttingProxy implements AutoCloseable {

    /** A fixed size keeps the kernel from growing the receive buffer until it absorbs any response. */
    public static final int SOCKET_BUFFER_BYTES = 32 * 1024;

    /** A response of this size blocks a server on a Unix socket. Over loopback TCP, it would buffer 4 MiB. */
    public static final int BLOCKING_RESPONSE_BYTES = 500_000;

    private final List<Acceptor> acceptors = new ArrayList<>();
    private final Queue<Link> links = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<List<CutPoint>> recording = new CompletableFuture<>();
    private final CompletableFuture<CutPoint> cut = new CompletableFuture<>();
    private volatile Predicate<String> marker = _ -> false;
    private volatile Optional<CutPoint> target = Optional.empty();

    /** Returns a new port that leads to PostgreSQL or PgBouncer. */
    public int toPostgres(SocketAddress address) throws IOException {
        return listen(address, PostgresProtocol::new);
    }

    /** Returns a new port that leads to Redis. */
    public int toRedis(SocketAddress address) throws IOException {
        return listen(address, RedisProtocol::new);
    }

    /**
     * Returns the start of each message of the next transaction in which a request satisfies the marker.
     *
     * @param newMarker receives the statements of a request, followed by its bytes
     */
    public CompletableFuture<List<CutPoint>> record(Predicate<String> newMarker) {
        marker = newMarker;
        return recording;
    }

    /** Cuts at a point that was recorded with the same marker, and returns where the cut took place. */
    public CompletableFuture<CutPoint> cutAt(Predicate<String> newMarker, CutPoint point) {
        marker = newMarker;
        target = Optional.of(point);
        return cut;
    }

    private int listen(SocketAddress address, Supplier<Protocol> protocol) throws IOException {
        var acceptor = new Acceptor(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()), client -> {
            var link = new Link(client, protocol.get());
            links.add(link);
            link.inBackground(() -> link.relay(address));
        });
        acceptors.add(acceptor);
        return acceptor.port();
    }

    @Override
    public void close() {
        acceptors.forEach(Acceptor::close);
        links.forEach(Link::close);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The socket is unusable either way.
        }
    }

    private interface Relay {
        void run() throws IOException;
    }

    /** One connection, and the position in its current transaction. */
    private final class Link {

        private final Socket client;
        private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
        private final Protocol protocol;
        private final List<CutPoint> positions = new ArrayList<>();
        private Transaction transaction = Transaction.NONE;
        private int statementsSent;
        private int statementsAnswered;
        private String lastRequest = "";
        private int lastRequestStart;

        Link(Socket client, Protocol protocol) {
            this.client = client;
            this.protocol = protocol;
            sockets.add(client);
        }

        void close() {
            sockets.forEach(CuttingProxy::closeQuietly);
        }

        void inBackground(Relay relay) {
            Thread.startVirtualThread(() -> {
                try {
                    relay.run();
                } catch (IOException _) {
                    if (!cut.isDone()) {
                        close();
                    }
                }
            });
        }

        void relay(SocketAddress address) throws IOException {
            if (cut.isDone()) {
                return;
            }
            client.setTcpNoDelay(true);
            var server = address instanceof UnixDomainSocketAddress
                    ? SocketChannel.open(StandardProtocolFamily.UNIX)
                    : SocketChannel.open().setOption(StandardSocketOptions.TCP_NODELAY, true);
            sockets.add(server);
            server.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES);
            server.connect(address);
            var in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            var out = new BufferedOutputStream(Channels.newOutputStream(server));
            protocol.start(in, client.getOutputStream(), Channels.newOutputStream(server));
            inBackground(() -> relayResponses(server));
            while (!cut.isDone()) {
                var request = protocol.readRequest(in);
                var bytes = request.messages().stream().map(Message::head).collect(joining());
                append(request.statements(), marker.test(request.statements() + bytes));
                for (var message : request.messages()) {
                    forward(message, true, in, out);
                }
                out.flush();
            }
        }

        private void relayResponses(SocketChannel server) throws IOException {
            var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(server)));
            var out = new BufferedOutputStream(client.getOutputStream());
            while (!cut.isDone()) {
                forward(protocol.readResponse(in), false, in, out);
                if (in.available() == 0) {
                    out.flush();
                }
            }
        }

        private void forward(Message message, boolean request, DataInputStream in, OutputStream out)
                throws IOException {
            if (cut.isDone()) {
                return;
            }
            var position = advance(message, request);
            int length = message.length();
            var match = target.filter(point -> point.matches(position, message));
            if (match.isPresent()) {
                length = Math.min(match.get().offset(), length - 1);
                cut.complete(position.atOffset(length));
            }
            int fromHead = Math.min(length, message.head().length());
            out.write(message.head().getBytes(ISO_8859_1), 0, fromHead);
            out.write(in.readNBytes(length - fromHead));
            if (match.isPresent()) {
                out.flush();
            }
        }

        /** A repeated request gets the same positions, because the number of repetitions can depend on timing. */
        private synchronized void append(String statements, boolean marked) {
            if (!statements.isEmpty() && statements.equals(lastRequest)) {
                statementsSent = lastRequestStart;
                statementsAnswered = lastRequestStart;
                return;
            }
            lastRequest = statements;
            lastRequestStart = statementsSent;
            transaction = new Transaction(transaction.statements() + statements, transaction.marked() || marked);
        }

        /** Returns the position at which the message starts, and moves past it. */
        private synchronized CutPoint advance(Message message, boolean request) {
            var position = new CutPoint(
                    transaction,
                    request,
                    request ? statementsSent : statementsAnswered,
                    message.type(),
                    message.length(),
                    0);
            if (!transaction.equals(Transaction.NONE)) {
                positions.add(position);
            }
            if (message.completes() == Completes.TRANSACTION) {
                if (transaction.marked()) {
                    recording.complete(List.copyOf(positions));
                }
                positions.clear();
                lastRequest = "";
                transaction = Transaction.NONE;
                statementsSent = 0;
                statementsAnswered = 0;
            } else if (message.endsStatement() && request) {
                statementsSent++;
            } else if (message.endsStatement()) {
                statementsAnswered++;
            }
            return position;
        }
    }
}
