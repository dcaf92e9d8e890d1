package io.incumbent.bench;

import io.incumbent.load.AcceptedSignals;
import io.incumbent.load.HttpConnection;
import io.incumbent.load.Load;
import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.process.ResidentMemory;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Checks whether a leader keeps its leadership under abusive requests from unauthenticated clients. Each load runs
 * against a newly elected instance with a 256 MB heap and default settings. The clients, the stores and the
 * measurements run on the same machine as the instance.
 */
public final class LoadBench {

    private static final Duration DURATION = Duration.ofSeconds(Integer.getInteger("seconds", 60));
    private static final List<Load> LOADS = EnumProperty.of("loads", Load.class);

    /** The number of history entries to insert, so that history responses are large. */
    private static final int HISTORY_SIZE = 2_000;

    private static final String INSERT_HISTORY = """
            INSERT INTO leadership_history
                   (group_name, term, bid, instance, hostname, gained_at, gained_reason, lost_at, lost_reason)
            SELECT ?, 1000 + n, 'web-0-1c9e04ab/' || n, 'web-0-1c9e04ab', 'web-0',
                at, 'elected', at + interval '1 s', 'expired'
              FROM generate_series(1, ?) n, LATERAL (SELECT now() - n * interval '1 min' AS at) times
            """;

    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    private static final StandardWebhooks SIGNER = StandardWebhooks.of("the secret", List.of(SECRET));

    private static final String SMALL_BODY = "{}";

    /** A signal body just below the size limit. */
    private static final String LARGE_BODY = "[\"" + "x".repeat(1024 * 1024 - 10) + "\"]";

    private static final int SENDERS = 20;

    private static final Duration SEND_INTERVAL = Duration.ofMillis(20);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ProcessGroup processes;
    private final PostgresServer postgres;
    private final RedisServer redis;

    private LoadBench(ProcessGroup processes, PostgresServer postgres, RedisServer redis) {
        this.processes = processes;
        this.postgres = postgres;
        this.redis = redis;
    }

    public static void main(String[] arguments) throws Exception {
        try (var processes = ProcessGroup.named("incumbent-load").open();
                var redis = RedisServer.start();
                var postgres = PostgresServer.startDurable()) {
            System.out.printf(
                    "%d CPUs, JDK %s, %s, %d s each%n%n",
                    Runtime.getRuntime().availableProcessors(),
                    Runtime.version().feature(),
                    LocalDate.now(ZoneOffset.UTC),
                    DURATION.toSeconds());
            new LoadBench(processes, postgres, redis).run();
        }
    }

    private void run() throws Exception {
        System.out.println(
                "| load | connections | leadership losses | max renewal age | `/q/health/group/leader` (p50, max) "
                        + "| RSS | recovery time | signals accepted | signals stored |");
        System.out.println("|---|---|---|---|---|---|---|---|---|");
        measure("none", 0, "none", SMALL_BODY, 1, _ -> Thread.sleep(DURATION));
        measure("valid 1 MB signals", SENDERS, "none", LARGE_BODY, SENDERS, _ -> Thread.sleep(DURATION));
        for (var load : LOADS) {
            measure(
                    load.description(),
                    load.connections(),
                    load == Load.INVALID_SIGNATURES ? "standard-webhooks" : "none",
                    SMALL_BODY,
                    1,
                    instance -> load.run(
                            load.targetsManagementPort() ? instance.managementPort() : instance.port(), DURATION));
        }
        measureIngestionUnderListLoad();
    }

    @FunctionalInterface
    private interface LoadGenerator {
        void generateLoad(BenchInstance instance) throws InterruptedException;
    }

    /**
     * Runs one load and prints its row of the results.
     *
     * @param body the body of the signals that are sent during the load, over {@code senders} connections
     */
    private void measure(
            String load, int connections, String authentication, String body, int senders, LoadGenerator generator)
            throws Exception {
        var url = postgres.newDatabase();
        try (var instance = start(authentication, url);
                var database = DriverManager.getConnection(url, postgres.user(), "")) {
            var probes = new ConcurrentHistogram(3);
            var renewals = new ConcurrentHistogram(3);
            var finished = new AtomicBoolean();
            var watcher = Thread.ofPlatform().start(() -> monitor(instance, finished, probes, renewals));
            var accepted = new AcceptedSignals(body);
            var senderThread = Thread.ofPlatform()
                    .start(() -> accepted.send(instance.port(), senders, DURATION, () -> signatureHeaders(body)));
            generator.generateLoad(instance);
            double residentMegabytes =
                    ResidentMemory.megabytes(instance.process().pid());
            var recoveryTime = measureRecovery(instance);
            senderThread.join();
            finished.set(true);
            watcher.join();
            System.out.printf(
                    "| %s | %d | %s | %.1f s | %d ms, %d ms | %.0f MB | %s | %d | %d |%n",
                    load,
                    connections,
                    leadershipLosses(instance),
                    renewals.getMaxValue() / 1e3,
                    probes.getValueAtPercentile(50),
                    probes.getMaxValue(),
                    residentMegabytes,
                    recoveryTime,
                    accepted.count(),
                    accepted.countStored(database));
        }
    }

    private BenchInstance start(String authentication, String database) throws Exception {
        var environment = new HashMap<>(BenchGroup.storeEnvironment(postgres, database, redis));
        environment.put("INCUMBENT_SIGNALS_AUTHENTICATION", authentication);
        if (!authentication.equals("none")) {
            environment.put("INCUMBENT_SIGNALS_SECRETS", SECRET);
        }
        environment.put("INCUMBENT_DISPATCH_AUTHENTICATION", "bearer");
        environment.put("INCUMBENT_DISPATCH_BEARER_TOKENS", "a-token-of-the-benchmark");
        var instance = BenchInstance.start(processes, environment);
        fillHistory(database, postgres.user(), instance.group());
        return instance;
    }

    /** Measures how much list queries slow down ingestion, because both use the same connection pool. */
    private void measureIngestionUnderListLoad() throws Exception {
        try (var instance = start("none", postgres.newDatabase())) {
            measureMedianLatency(instance); // Warm up.
            double withoutLoad = measureMedianLatency(instance);
            var listLoad = Thread.ofPlatform().start(() -> {
                try {
                    Load.HISTORY_QUERIES.run(instance.port(), DURATION);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            });
            double underLoad = measureMedianLatency(instance);
            listLoad.join();
            System.out.printf(
                    "%nIngestion latency (p50): %.1f ms without load, %.1f ms with %d connections requesting lists"
                            + " (%.1fx).%n",
                    withoutLoad, underLoad, Load.HISTORY_QUERIES.connections(), underLoad / withoutLoad);
        }
    }

    private static double measureMedianLatency(BenchInstance instance) throws IOException {
        var micros = new ConcurrentHistogram(3);
        long deadline = System.nanoTime() + DURATION.toNanos() / 2;
        try (var sender = new HttpConnection(instance.port())) {
            while (System.nanoTime() - deadline < 0) {
                long start = System.nanoTime();
                sender.post("/signals", signatureHeaders(SMALL_BODY), SMALL_BODY);
                micros.recordValue((System.nanoTime() - start) / 1_000);
                LockSupport.parkNanos(SEND_INTERVAL.toNanos());
            }
        }
        return micros.getValueAtPercentile(50) / 1e3;
    }

    private static String signatureHeaders(String body) {
        var id = UUID.randomUUID().toString();
        var now = Instant.now();
        return "webhook-id: %s\r\nwebhook-timestamp: %d\r\nwebhook-signature: %s\r\n"
                .formatted(id, now.getEpochSecond(), SIGNER.sign(id, now, body.getBytes(StandardCharsets.US_ASCII)));
    }

    private static void monitor(BenchInstance instance, AtomicBoolean finished, Histogram probes, Histogram renewals) {
        while (!finished.get()) {
            long start = System.nanoTime();
            try (var probe = new HttpConnection(instance.managementPort())) {
                probe.get("/q/health/group/leader");
                probes.recordValue((System.nanoTime() - start) / 1_000_000);
                probe.get("/q/metrics")
                        .lines()
                        .filter(line -> line.startsWith("incumbent_beat_last_granted_timestamp_seconds{"))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .filter(timestamp -> !Double.isNaN(timestamp))
                        .forEach(timestamp -> renewals.recordValue(
                                Math.max(0, Math.round(System.currentTimeMillis() - timestamp * 1000))));
            } catch (IOException e) {
                // Record a failed probe as the client's full timeout.
                probes.recordValue(Duration.ofSeconds(30).toMillis());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static String measureRecovery(BenchInstance instance) {
        long start = System.nanoTime();
        var timeout = Duration.ofSeconds(60);
        while (System.nanoTime() - start < timeout.toNanos()) {
            try (var sender = new HttpConnection(instance.port())) {
                if (sender.post("/signals", signatureHeaders(SMALL_BODY), SMALL_BODY)
                        .contains("\"status\":\"")) {
                    return "%.1f s".formatted((System.nanoTime() - start) / 1e9);
                }
            } catch (IOException e) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
        return "never";
    }

    private static String leadershipLosses(BenchInstance instance) {
        if (!instance.process().isAlive()) {
            return "the process died";
        }
        try (var connection = new HttpConnection(instance.port())) {
            return Long.toString(
                    new JsonObject(connection.get("/coordinator/metrics")).getLong("leadershipChanges") - 1);
        } catch (IOException e) {
            return "no response";
        }
    }

    private static void fillHistory(String url, String user, String group) throws SQLException {
        try (var connection = DriverManager.getConnection(url, user, "");
                var statement = connection.prepareStatement(INSERT_HISTORY)) {
            statement.setString(1, group);
            statement.setInt(2, HISTORY_SIZE);
            statement.execute();
        }
    }
}
