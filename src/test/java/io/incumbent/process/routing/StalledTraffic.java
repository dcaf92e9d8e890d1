package io.incumbent.process.routing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.incumbent.stores.Acceptor;
import io.incumbent.stores.SmallBufferNetwork;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The clients and the application of {@link StalledExchange}s. */
final class StalledTraffic implements AutoCloseable {

    private static final int BURST_BYTES = 32 * 1024;

    /** This far exceeds the socket buffers. It stops a rejected client, whose input the proxy discards. */
    private static final int MAX_BURSTS = 32;

    private final SmallBufferNetwork network;
    private final Acceptor application;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final Map<String, byte[]> bursts = new ConcurrentHashMap<>();
    private final Map<String, Integer> evicted = new ConcurrentHashMap<>();
    private final AtomicInteger ordinaryRequests = new AtomicInteger();
    private final AtomicLong writes = new AtomicLong();

    StalledTraffic(SmallBufferNetwork network, int applicationPort) {
        this.network = network;
        this.application = new Acceptor(network.listen(applicationPort), socket -> {
            sockets.add(socket);
            Thread.startVirtualThread(() -> serve(socket));
        });
    }

    /** Opens connections, and divides them evenly among the exchanges. */
    void start(int port, int connections, List<StalledExchange> exchanges) {
        var clients = network.connect(port, connections);
        sockets.addAll(clients);
        for (int i = 0; i < connections; i++) {
            var client = clients.get(i);
            var exchange = exchanges.get(i % exchanges.size());
            Thread.startVirtualThread(() -> request(client, exchange));
        }
    }

    /** Sends a short request on a new connection, and returns the status line or the failure. */
    String probe(int port) {
        try (var client = network.connect(port, 1).getFirst()) {
            client.setSoTimeout(60_000);
            write(client, StalledExchange.SHORT.request().head().getBytes(ISO_8859_1));
            return readHead(client);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns how many ordinary requests have reached the application. */
    int ordinaryRequests() {
        return ordinaryRequests.get();
    }

    /** Returns how many connections of ordinary transfers have failed, by the name of the exchange. */
    Map<String, Integer> evicted() {
        return Map.copyOf(evicted);
    }

    long writes() {
        return writes.get();
    }

    private void request(Socket client, StalledExchange exchange) {
        try {
            write(client, exchange.request().head().getBytes(ISO_8859_1));
            if (exchange.isUpgrade()) {
                readHead(client);
            }
            repeat(client, exchange.request().unit());
        } catch (IOException _) {
            onFailure(exchange);
        }
    }

    private void serve(Socket socket) {
        var exchange = StalledExchange.SHORT;
        try {
            do {
                exchange = StalledExchange.forRequestLine(readHead(socket));
                if (exchange.isOrdinary()) {
                    ordinaryRequests.incrementAndGet();
                }
                write(socket, exchange.response().head().getBytes(ISO_8859_1));
                repeat(socket, exchange.response().unit());
            } while (exchange.response().equals(StalledExchange.SHORT.response()));
        } catch (IOException _) {
            onFailure(exchange);
        }
    }

    private void onFailure(StalledExchange exchange) {
        if (exchange.isOrdinary()) {
            evicted.merge(exchange.name(), 1, Integer::sum);
        }
    }

    private void repeat(Socket socket, String unit) throws IOException {
        if (unit.isEmpty()) {
            return;
        }
        var burst = bursts.computeIfAbsent(
                unit, _ -> unit.repeat(Math.ceilDiv(BURST_BYTES, unit.length())).getBytes(ISO_8859_1));
        for (int i = 0; i < MAX_BURSTS; i++) {
            write(socket, burst);
        }
    }

    private void write(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        writes.incrementAndGet();
    }

    /** Returns the first line of the head. The start of the body may be discarded. */
    private static String readHead(Socket socket) throws IOException {
        var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1), 512);
        var first = reader.readLine();
        for (var line = first; line != null; line = reader.readLine()) {
            if (line.isEmpty()) {
                return first;
            }
        }
        throw new EOFException();
    }

    /** Resets all connections, because a normal close would wait behind the data that the proxy is not reading. */
    void disconnect() throws IOException {
        for (var socket = sockets.poll(); socket != null; socket = sockets.poll()) {
            socket.setSoLinger(true, 0);
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        application.close();
        disconnect();
    }
}
