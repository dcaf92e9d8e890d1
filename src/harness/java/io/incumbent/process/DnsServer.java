package io.incumbent.process;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * A UDP DNS server for processes that are started with {@link #commandPrefix}. It resolves A queries for the registered
 * names, and returns an empty response to all other queries. Tests can change the addresses and simulate an outage.
 */
public final class DnsServer implements AutoCloseable {

    /** The TTL of every record. Resolvers must not cache an address for longer than this. */
    private static final int TTL_SECONDS = 5;

    private static final int PORT = 53;
    private static final int MAX_QUERY_BYTES = 512;
    private static final int TYPE_A = 1;
    private static final int CLASS_IN = 1;
    private static final int HEADER_BYTES = 12;

    /** The header flags of a successful response: QR, RD and RA. */
    private static final int SUCCESS_FLAGS = 0x8180;

    /** The same flags with the NXDOMAIN response code. */
    private static final int NXDOMAIN_FLAGS = 0x8183;

    /** A compression pointer to the name in the question section. */
    private static final int NAME_POINTER = 0xC00C;

    private final DatagramSocket socket;
    private final Map<String, InetAddress> addresses = new ConcurrentHashMap<>();
    private final List<RecordedQuery> queries = new CopyOnWriteArrayList<>();
    private volatile boolean unresponsive;

    /**
     * A query, recorded once regardless of how often it was retransmitted.
     *
     * @param client the client's address and the query ID, which are the same in a retransmission
     * @param answered whether the latest transmission got a response
     */
    private record RecordedQuery(String name, String client, long at, boolean answered) {}

    /**
     * A parsed query.
     *
     * @param end the offset at which the question section ends; any options after it are ignored
     */
    private record ParsedQuery(int id, String name, int type, int end) {}

    private DnsServer(DatagramSocket socket) {
        this.socket = socket;
        Thread.ofPlatform().name("name-server").daemon().start(this::serve);
    }

    /** Starts a server on the standard DNS port, or returns empty if the current user may not bind to it. */
    public static Optional<DnsServer> start(String address) {
        try {
            return Optional.of(new DnsServer(new DatagramSocket(new InetSocketAddress(address, PORT))));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns whether a process can be given its own resolv.conf, which requires Linux and root privileges. */
    public static boolean canOverrideResolvConf() {
        try {
            return new ProcessBuilder("unshare", "--mount", "mount", "--bind", "/etc/hosts", "/etc/resolv.conf")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns a command prefix that runs a process with this server as its only DNS server. */
    public List<String> commandPrefix(Path directory) throws IOException {
        var file = Files.writeString(
                directory.resolve("resolv.conf"),
                "nameserver " + socket.getLocalAddress().getHostAddress() + "\n");
        return List.of(
                "unshare",
                "--mount",
                "/bin/sh",
                "-c",
                "mount --bind \"$0\" /etc/resolv.conf && exec \"$@\"",
                file.toString());
    }

    /** Maps the name to the given address, replacing any previous address. */
    public void setAddress(String name, String address) {
        try {
            addresses.put(name, InetAddress.getByName(address));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets whether the server drops queries. Dropped queries are still recorded. */
    public void setUnresponsive(boolean unresponsive) {
        this.unresponsive = unresponsive;
    }

    /** Returns whether a query for this name has been answered. */
    public boolean hasAnswered(String name) {
        return queries.stream().anyMatch(recorded -> recorded.name().equals(name) && recorded.answered());
    }

    /** Returns the number of A queries for this name that got no response. */
    public long unansweredQueryCount(String name) {
        return queries.stream()
                .filter(recorded -> recorded.name().equals(name) && !recorded.answered())
                .count();
    }

    /** Returns the shortest interval between two A queries for this name, or empty if there were fewer than two. */
    public Optional<Duration> minQueryInterval(String name) {
        var times = queries.stream()
                .filter(recorded -> recorded.name().equals(name))
                .mapToLong(RecordedQuery::at)
                .toArray();
        return IntStream.range(1, times.length)
                .mapToObj(i -> Duration.ofNanos(times[i] - times[i - 1]))
                .min(Duration::compareTo);
    }

    @Override
    public void close() {
        socket.close();
    }

    private void serve() {
        var packet = new DatagramPacket(new byte[MAX_QUERY_BYTES], MAX_QUERY_BYTES);
        while (!socket.isClosed()) {
            try {
                socket.receive(packet);
                handle(packet);
            } catch (IOException e) {
                // Either the socket was closed, which ends the loop, or the client is already gone.
            }
        }
    }

    private void handle(DatagramPacket packet) throws IOException {
        var query = parse(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
        boolean dropping = unresponsive;
        if (query.type() == TYPE_A) {
            recordQuery(query, packet.getSocketAddress() + "#" + query.id(), !dropping);
        }
        if (!dropping) {
            var response = buildResponse(query, packet.getData());
            socket.send(new DatagramPacket(response, response.length, packet.getSocketAddress()));
        }
    }

    private void recordQuery(ParsedQuery query, String client, boolean answered) {
        var previous = queries.stream()
                .filter(recorded -> recorded.client().equals(client))
                .findFirst();
        queries.removeAll(previous.stream().toList());
        queries.add(new RecordedQuery(
                query.name(), client, previous.map(RecordedQuery::at).orElseGet(System::nanoTime), answered));
    }

    private static ParsedQuery parse(ByteBuffer message) {
        int id = message.getShort(0);
        message.position(HEADER_BYTES);
        var name = new StringJoiner(".");
        for (int length = message.get(); length > 0; length = message.get()) {
            var label = new byte[length];
            message.get(label);
            name.add(new String(label, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT));
        }
        int type = message.getShort();
        message.getShort(); // Skip the class, which is always IN.
        return new ParsedQuery(id, name.toString(), type, message.position());
    }

    /** Builds a response that echoes the question and includes the address if it is known. */
    private byte[] buildResponse(ParsedQuery query, byte[] message) throws IOException {
        var registeredAddress = Optional.ofNullable(addresses.get(query.name()));
        Optional<InetAddress> address = query.type() == TYPE_A ? registeredAddress : Optional.empty();
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeShort(query.id());
        out.writeShort(registeredAddress.isPresent() ? SUCCESS_FLAGS : NXDOMAIN_FLAGS);
        out.writeShort(1);
        out.writeShort(address.isPresent() ? 1 : 0);
        out.writeInt(0);
        out.write(message, HEADER_BYTES, query.end() - HEADER_BYTES);
        if (address.isPresent()) {
            out.writeShort(NAME_POINTER);
            out.writeShort(TYPE_A);
            out.writeShort(CLASS_IN);
            out.writeInt(TTL_SECONDS);
            out.writeShort(address.get().getAddress().length);
            out.write(address.get().getAddress());
        }
        return bytes.toByteArray();
    }
}
