package io.incumbent.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;

import io.incumbent.stores.Acceptor;
import io.incumbent.stores.DistantNetwork;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Measures one upload and one download through the leader's proxy over a long distance, alone and beside idle
 * connections. The instance sees the Helm chart's memory limit, and sizes its socket buffers for it, but the limit is
 * not enforced. It requires root and Python.
 */
public final class TransferBench {

    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final Duration ROUND_TRIP = Duration.ofMillis(30);
    private static final int IDLE_CONNECTIONS = 300;
    private static final int TRANSFER_BYTES = 4_000_000;
    private static final int PAGE_BYTES = 100_000;

    /** Long enough for the proxy to consider a keep-alive connection idle. */
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private static final int PROXY_PORT = 8081;
    private static final int APPLICATION_PORT = 3000;
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n";

    /** Runs in a private mount namespace. */
    private static final String WITH_MEMORY_LIMIT =
            "mount -t tmpfs none /sys/fs/cgroup && echo $((224 << 20)) >/sys/fs/cgroup/memory.max && exec \"$@\"";

    private enum Neighbors {
        NONE,
        WEBSOCKETS,
        /** Each of these connections has downloaded a page. */
        KEEP_ALIVE
    }

    private record Speeds(double upload, double download) {}

    private final DistantNetwork network;

    private TransferBench(DistantNetwork network) {
        this.network = network;
    }

    public static void main(String[] arguments) throws Exception {
        if (ROUNDS < 1 || !"root".equals(System.getProperty("user.name"))) {
            throw new IllegalArgumentException("This benchmark requires root, and ROUNDS must be at least 1");
        }
        try (var postgres = PostgresServer.startDurable();
                var network = new DistantNetwork(ROUND_TRIP);
                var _ = new Acceptor(
                        network.listen(APPLICATION_PORT), it -> Thread.startVirtualThread(() -> serve(it)));
                var processes = ProcessGroup.named("incumbent-bench").open()) {
            var database =
                    postgres.newDatabase().replace(":" + postgres.port(), ":" + network.importPort(postgres.port()));
            var environment = Map.of(
                    "INCUMBENT_DATABASE_URL",
                    database,
                    "INCUMBENT_DATABASE_USERNAME",
                    postgres.user(),
                    "INCUMBENT_ELECTION_LEASE_STORE",
                    "postgresql",
                    "INCUMBENT_ELECTION_GROUP",
                    "transfer",
                    "INCUMBENT_PROXY_PORT",
                    Integer.toString(PROXY_PORT),
                    "INCUMBENT_PROXY_ADVERTISED_ADDRESS",
                    "127.0.0.1",
                    "INCUMBENT_PROXY_TARGET",
                    "http://127.0.0.1:" + APPLICATION_PORT);
            var limit = List.of("unshare", "--mount", "sh", "-c", WITH_MEMORY_LIMIT, "sh");
            var command = Stream.of(network.wrapper(), limit, BenchInstance.chartCommand())
                    .flatMap(List::stream)
                    .toList();
            processes.start(command, environment, processes.directory().resolve("instance.log"));
            new TransferBench(network).compare();
        }
    }

    private void compare() throws Exception {
        await("the proxy serves requests")
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> measure(Neighbors.NONE) != null);
        var results = new EnumMap<Neighbors, List<Speeds>>(Neighbors.class);
        for (int round = 0; round < ROUNDS; round++) {
            for (var neighbors : Neighbors.values()) {
                results.computeIfAbsent(neighbors, _ -> new ArrayList<>()).add(measure(neighbors));
            }
        }
        System.out.printf("MB/s with a round trip of %d ms, median of %d rounds%n", ROUND_TRIP.toMillis(), ROUNDS);
        System.out.printf("%-20s %8s %8s %10s %8s%n", "idle connections", "upload", "ratio", "download", "ratio");
        var alone = median(Objects.requireNonNull(results.get(Neighbors.NONE)));
        results.forEach((neighbors, rounds) -> {
            var speeds = median(rounds);
            System.out.printf(
                    "%-20s %8.2f %8.2f %10.2f %8.2f%n",
                    neighbors,
                    speeds.upload(),
                    speeds.upload() / alone.upload(),
                    speeds.download(),
                    speeds.download() / alone.download());
        });
    }

    private Speeds measure(Neighbors neighbors) throws Exception {
        var idle = new ArrayList<Socket>();
        try (var executor = Executors.newFixedThreadPool(10)) {
            var tasks = Stream.<Callable<Socket>>generate(() -> () -> openIdle(neighbors))
                    .limit(neighbors == Neighbors.NONE ? 0 : IDLE_CONNECTIONS);
            for (var opened : executor.invokeAll(tasks.toList())) {
                idle.add(opened.get());
            }
            Thread.sleep(neighbors == Neighbors.KEEP_ALIVE ? PAUSE : Duration.ZERO);
            return new Speeds(megabytesPerSecond(TRANSFER_BYTES, 0), megabytesPerSecond(0, TRANSFER_BYTES));
        } finally {
            for (var socket : idle) {
                socket.close();
            }
        }
    }

    private Socket openIdle(Neighbors neighbors) throws IOException {
        var socket = network.connect(PROXY_PORT);
        if (neighbors == Neighbors.WEBSOCKETS) {
            write(socket, "GET / HTTP/1.1\r\nHost: bench\r\n" + UPGRADE, 0);
            requireStatus(socket, 101);
        } else {
            exchange(socket, 0, PAGE_BYTES);
        }
        return socket;
    }

    private double megabytesPerSecond(int upload, int download) throws IOException {
        try (var socket = network.connect(PROXY_PORT)) {
            long start = System.nanoTime();
            exchange(socket, upload, download);
            return (upload + download) * 1000.0 / (System.nanoTime() - start);
        }
    }

    /** The path tells the application the sizes of both bodies. */
    private static void exchange(Socket socket, int upload, int download) throws IOException {
        var head = "POST /%d/%d/ HTTP/1.1\r\nHost: bench\r\nContent-Length: %d\r\n\r\n";
        write(socket, head.formatted(upload, download, upload), upload);
        requireStatus(socket, 200);
        socket.getInputStream().skipNBytes(download);
    }

    private static void serve(Socket socket) {
        try (socket) {
            while (true) {
                var head = readHead(socket);
                if (head.startsWith("GET")) {
                    write(socket, "HTTP/1.1 101 Switching Protocols\r\n" + UPGRADE, 0);
                } else {
                    var path = head.split("/", 4);
                    socket.getInputStream().skipNBytes(Integer.parseInt(path[1]));
                    write(
                            socket,
                            "HTTP/1.1 200 OK\r\nContent-Length: " + path[2] + "\r\n\r\n",
                            Integer.parseInt(path[2]));
                }
            }
        } catch (IOException _) {
            // The proxy has closed the connection.
        }
    }

    private static void write(Socket socket, String head, int bodyBytes) throws IOException {
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write(head.getBytes(US_ASCII));
        socket.getOutputStream().write(new byte[bodyBytes]);
    }

    private static void requireStatus(Socket socket, int status) throws IOException {
        var head = readHead(socket);
        if (!head.startsWith("HTTP/1.1 " + status)) {
            throw new IOException("unexpected response: " + head);
        }
    }

    private static String readHead(Socket socket) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static Speeds median(List<Speeds> rounds) {
        var uploads = rounds.stream().mapToDouble(Speeds::upload).sorted().toArray();
        var downloads = rounds.stream().mapToDouble(Speeds::download).sorted().toArray();
        return new Speeds(median(uploads), median(downloads));
    }

    private static double median(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
