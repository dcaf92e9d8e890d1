package io.incumbent.election.session;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Serves the session protocol on a Unix domain socket. One thread accepts connections and splits their input into
 * lines. No call blocks, so a client that stops reading cannot delay another client or the election.
 */
public final class SessionSocket {

    static final int MAX_SESSIONS = 256;

    /** The longest request, including its line feed. */
    static final int MAX_LINE_BYTES = 128;

    private static final Log LOG = Log.of(SessionSocket.class);
    private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration FILE_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Sessions sessions;
    private final SocketListener listener;
    private final Selector selector;
    private final Thread thread = Thread.ofPlatform().name("sessions").daemon().unstarted(this::run);
    private final AtomicInteger openConnections = new AtomicInteger();
    private volatile boolean closing;

    private SessionSocket(Path path, Sessions sessions) throws IOException {
        this.sessions = sessions;
        this.selector = Selector.open();
        try {
            this.listener = new SocketListener(path, selector);
        } catch (RuntimeException e) {
            selector.close();
            throw e;
        }
    }

    /** Starts listening. Throws a {@code ConfigurationException} if the path cannot be used. */
    public static SessionSocket open(Path path, Sessions sessions) {
        try {
            var socket = new SessionSocket(path, sessions);
            socket.thread.start();
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes all connections and deletes the file, unless another process has replaced it. */
    public void close() throws InterruptedException {
        closing = true;
        selector.wakeup();
        thread.join();
    }

    private void run() {
        try (selector) {
            try (listener) {
                serve();
            }
            for (var key : selector.keys()) {
                if (key.attachment() instanceof Client client) {
                    sessions.drop(client.id);
                }
            }
        } catch (IOException e) {
            LOG.error(LogMessage.of("the session socket has failed, so no application can attach"), e);
        }
    }

    private void serve() throws IOException {
        var fileCheckAt = Deadline.after(FILE_CHECK_INTERVAL, System.nanoTime());
        while (!closing) {
            selector.select(
                    this::onReady, fileCheckAt.remaining(System.nanoTime()).toMillis() + 1);
            if (fileCheckAt.hasPassed(System.nanoTime())) {
                listener.restore(); // Binds again if the path no longer leads to the socket.
                fileCheckAt = Deadline.after(FILE_CHECK_INTERVAL, System.nanoTime());
            }
        }
    }

    private void onReady(SelectionKey key) {
        try {
            if (key.attachment() instanceof Client client) {
                client.read();
            } else {
                accept();
            }
        } catch (IOException | RuntimeException e) {
            LOG.error(LogMessage.of("cannot serve a connection to the session socket"), e);
            // If the process is out of file descriptors, the socket stays ready, and this thread would spin.
            LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
        }
    }

    private void accept() throws IOException {
        var accepted = listener.accept();
        if (accepted.isEmpty()) {
            return;
        }
        var channel = accepted.get();
        var client = new Client(channel);
        // Even a rejected connection is counted, because Client.close() always decrements the count.
        boolean isFull = openConnections.incrementAndGet() > MAX_SESSIONS;
        channel.configureBlocking(false);
        if (isFull && !evictSilentClient()) {
            client.send(new Response.Rejected("this instance already has " + MAX_SESSIONS + " sessions").line());
            client.close();
            return;
        }
        client.id = sessions.open(client);
        channel.register(selector, SelectionKey.OP_READ, client);
    }

    /** Makes room by closing the oldest connection that has sent no request, and returns whether there was one. */
    private boolean evictSilentClient() {
        var oldest = selector.keys().stream()
                .filter(SelectionKey::isValid)
                .map(SelectionKey::attachment)
                .filter(Client.class::isInstance)
                .map(Client.class::cast)
                .filter(client -> client.evictable)
                .min(Comparator.comparingLong(client -> client.id));
        if (oldest.isEmpty()) {
            return false;
        }
        oldest.get().evictable = false; // The drop may be asynchronous, so do not choose this client again.
        sessions.drop(oldest.get().id);
        return true;
    }

    private final class Client implements Sessions.Connection {

        private final SocketChannel channel;
        private final ByteBuffer input = ByteBuffer.allocate(MAX_LINE_BYTES);
        private long id;
        private boolean evictable = true; // Until the client sends a request or is chosen for eviction.

        Client(SocketChannel channel) {
            this.channel = channel;
        }

        void read() {
            int count;
            try {
                count = channel.read(input);
            } catch (ClosedChannelException _) {
                return; // The instance has closed the connection.
            } catch (SocketException _) {
                count = -1; // A reset counts as the end of the input: the client has closed with data left unread.
            } catch (IOException _) {
                sessions.drop(id);
                return;
            }
            if (count < 0) {
                sessions.onClosedByClient(id);
            } else {
                passLines();
            }
        }

        private void passLines() {
            int start = 0;
            for (int i = 0; i < input.position(); i++) {
                if (input.get(i) == '\n') {
                    evictable = false;
                    sessions.onLine(id, new String(input.array(), start, i - start, StandardCharsets.US_ASCII));
                    start = i + 1;
                }
            }
            input.flip().position(start).compact();
            if (!input.hasRemaining()) {
                input.clear();
                sessions.onLine(id, ""); // The line is too long. An empty one is invalid too, and gets rejected.
            }
        }

        /**
         * Returns false only if the socket's buffer is full, which makes the instance drop the connection. A write that
         * fails because the client has closed its end returns true instead, so that the next read reports a close by
         * the client. Unlike a drop, such a close proves that the client's work has ended.
         */
        @Override
        public boolean send(String line) {
            var bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8));
            try {
                channel.write(bytes);
                return !bytes.hasRemaining();
            } catch (IOException _) {
                return true;
            }
        }

        @Override
        public void close() {
            openConnections.decrementAndGet();
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("cannot close a session's connection", e);
            }
            selector.wakeup(); // The file descriptor is closed by the next selection.
        }
    }
}
