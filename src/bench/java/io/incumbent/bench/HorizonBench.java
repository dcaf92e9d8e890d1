package io.incumbent.bench;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static java.util.stream.Collectors.toMap;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.load.HttpConnection;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.operations.QueueClient;
import io.incumbent.webhook.operations.SignalChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Compares the performance of a loaded queue with that of an empty queue on the same durable server. There are three
 * scenarios: a backlog on a single ordering key, many processed signals while an old snapshot blocks vacuum, and many
 * retained signals after the snapshot is released.
 */
final class HorizonBench {

    private static final int ROUNDS = 5;
    private static final int CLAIM_COUNT = 10_000;
    private static final int DISPATCH_COUNT = 20_000;
    private static final int RETRY_COUNT = 20_000;
    private static final int BATCH_SIZE = 100_000;

    private static final List<String> LIST_PATHS =
            List.of("/signals", "/signals?status=QUEUED", "/signals?status=PROCESSING", "/signals?source=quiet");

    /** Simulates processing all queued signals, which leaves the same dead index entries as real deliveries. */
    private static final String[] PROCESS_ALL_QUEUED = {
        "UPDATE deliveries SET status = 'PROCESSING', attempt = 1, due_at = clock_timestamp() WHERE status = 'QUEUED'",
        "UPDATE deliveries SET status = 'COMPLETED', finished_at = now() WHERE status = 'PROCESSING'"
    };

    private static final String INSERT_FINISHED = """
            WITH stored AS (
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
                SELECT id, '%s', 'shop', id::text, sha256('x'), '{}', 'bench'
                FROM (SELECT uuidv7() AS id FROM generate_series(1, %d)) AS n
                RETURNING id, group_name, source)
            INSERT INTO deliveries (signal, group_name, source, status, attempt, finished_at)
            SELECT *, 'COMPLETED', 1, now() FROM stored
            """.formatted(LeadershipStoreFixture.GROUP, BATCH_SIZE);

    private record QueueUnderTest(QueueDatabase queue, Worker worker, Map<String, List<Double>> samples) {

        static QueueUnderTest of(QueueDatabase queue) {
            queue.execute(
                    // An instance expects this table name.
                    "ALTER TABLE flyway_schema_history RENAME TO incumbent_schema_history");
            var worker = queue.worker("leader", LEADER);
            worker.fenced().acquireLeadership();
            return new QueueUnderTest(queue, worker, new LinkedHashMap<>());
        }

        void addSample(String metric, double sample) {
            samples.computeIfAbsent(metric, _ -> new ArrayList<>()).add(sample);
        }
    }

    private HorizonBench() {}

    public static void main(String[] arguments) throws Exception {
        Logger.getLogger("").setLevel(Level.WARNING);
        int snapshotSignals = Integer.getInteger("signals", 1_000_000);
        int retained = Math.max(snapshotSignals, Integer.getInteger("kept", 0));
        try (var server = PostgresServer.startDurable();
                var emptyQueue = new QueueDatabase(server);
                var fullQueue = new QueueDatabase(server)) {
            var empty = QueueUnderTest.of(emptyQueue);
            var full = QueueUnderTest.of(fullQueue);
            measureHotKey(empty, full);
            print("%,d retries on one ordering key".formatted(RETRY_COUNT), empty, full);
            try (var snapshotHolder = PostgresServer.connect(fullQueue.url)) {
                snapshotHolder.createStatement().execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
                for (int i = 0; i < snapshotSignals; i += BATCH_SIZE) {
                    fullQueue.insertSignals(BATCH_SIZE);
                    fullQueue.execute(PROCESS_ALL_QUEUED);
                }
                measureAlternately(empty, full);
                print("%,d signals, old snapshot open".formatted(snapshotSignals), empty, full);
            }
            for (int i = snapshotSignals; i < retained; i += BATCH_SIZE) {
                fullQueue.execute(INSERT_FINISHED);
            }
            fullQueue.execute("VACUUM ANALYZE");
            measureAlternately(empty, full);
            measureOverHttp(server, empty, full);
            print("%,d finished signals retained".formatted(retained), empty, full);
        }
    }

    private static void measureHotKey(QueueUnderTest empty, QueueUnderTest full) throws Exception {
        full.queue().insertSignals(RETRY_COUNT);
        full.queue()
                .execute("UPDATE deliveries SET ordering_key = 'k', status = 'DEAD', attempt = 1, finished_at = now()");
        new QueueClient(full.queue(), full.worker()).run(SignalChange.RETRY, "status=DEAD");
        measureClaims(List.of(empty, full), 10);
        full.queue().execute("TRUNCATE signals, deliveries");
    }

    /**
     * Measures both queues alternately. They are not vacuumed between rounds, so that the results include the cost of
     * dead index entries, which every queue has between vacuums.
     */
    private static void measureAlternately(QueueUnderTest empty, QueueUnderTest full) throws Exception {
        empty.queue().execute("TRUNCATE signals, deliveries");
        for (int round = 0; round <= ROUNDS; round++) {
            measureClaims(List.of(empty, full), 100);
            for (var subject : List.of(empty, full)) {
                var run = DispatcherRun.measure(subject.queue(), subject.worker(), DISPATCH_COUNT);
                subject.addSample("dispatched/s", run.rate());
                subject.addSample("WAL bytes/signal", run.walBytesPerSignal());
                if (round == 0) { // The first round is a warm-up.
                    subject.samples().clear();
                }
            }
        }
    }

    private static void measureClaims(List<QueueUnderTest> subjects, int size) throws Exception {
        subjects.forEach(subject -> subject.queue().insertSignals(CLAIM_COUNT));
        for (int i = 0; i < CLAIM_COUNT / size; i++) {
            for (var subject : subjects) {
                var claims = subject.worker().claims();
                long start = System.nanoTime();
                var result = claims.claim("bench", size, SourceSelection.ALL, Duration.ofSeconds(15));
                subject.addSample("claim of " + size + ", ms", (System.nanoTime() - start) / 1e6);
                var signals = ((ClaimResult.Claimed) result).signals();
                claims.settle(
                        signals.stream().collect(toMap(ClaimedSignal::handle, _ -> new Outcome.Completed("done"))));
                claims.release(signals);
            }
        }
    }

    /** Runs both instances at once and alternates between them, so that a temporary slowdown affects both equally. */
    private static void measureOverHttp(PostgresServer server, QueueUnderTest empty, QueueUnderTest full)
            throws Exception {
        empty.queue().execute("TRUNCATE signals, deliveries");
        for (var subject : List.of(empty, full)) {
            subject.queue().insertSignals(100);
            subject.queue().execute("VACUUM ANALYZE", "CHECKPOINT", "UPDATE leadership SET expires_at = now()");
        }
        try (var redis = RedisServer.start();
                var otherRedis = RedisServer.start();
                var processes = ProcessGroup.named("incumbent-bench").open()) {
            for (int round = 0; round < ROUNDS; round++) {
                start(processes, server, redis, empty).close();
                start(processes, server, otherRedis, full).close();
            }
            try (var emptyInstance = start(processes, server, redis, empty);
                    var fullInstance = start(processes, server, otherRedis, full)) {
                for (int i = 0; i < 500; i++) {
                    measureLists(empty, emptyInstance);
                    measureLists(full, fullInstance);
                }
                for (int round = 0; round < 2 * ROUNDS; round++) {
                    measureIngestion(empty, emptyInstance);
                    measureIngestion(full, fullInstance);
                }
            }
        }
    }

    private static BenchInstance start(
            ProcessGroup processes, PostgresServer server, RedisServer redis, QueueUnderTest subject) throws Exception {
        var environment = Map.of(
                "INCUMBENT_DATABASE_URL",
                subject.queue().url,
                "INCUMBENT_DATABASE_USERNAME",
                server.user(),
                "INCUMBENT_REDIS_HOSTS",
                redis.url(),
                "INCUMBENT_ELECTION_GROUP",
                LeadershipStoreFixture.GROUP,
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "none",
                "INCUMBENT_DISPATCH_AUTHENTICATION",
                "none");
        var program = BenchInstance.jvmCommand(System.getProperty("incumbent.jar"), "-XX:TieredStopAtLevel=1");
        long start = System.nanoTime();
        var instance = BenchInstance.start(processes, environment, program);
        subject.addSample("startup to leadership, ms", (System.nanoTime() - start) / 1e6);
        return instance;
    }

    private static void measureLists(QueueUnderTest subject, BenchInstance instance) throws Exception {
        try (var http = new HttpConnection(instance.port())) {
            for (var path : LIST_PATHS) {
                long start = System.nanoTime();
                if (!http.get(path).contains("\"signals\"")) {
                    throw new IllegalStateException("no signal list in the response to GET " + path);
                }
                subject.addSample(path + ", ms", (System.nanoTime() - start) / 1e6);
            }
        }
    }

    private static void measureIngestion(QueueUnderTest subject, BenchInstance instance) throws Exception {
        subject.addSample(
                "stored/s",
                new SignalLoad(instance.port(), Optional.empty()).run(32, 2).perSecond());
    }

    private static void print(String title, QueueUnderTest empty, QueueUnderTest full) {
        System.out.printf("%-40s %9s %9s %7s %9s%n", title, "empty p50", "p50", "ratio", "max");
        full.samples().forEach((metric, values) -> {
            double baseline = median(empty.samples().getOrDefault(metric, List.of()));
            double max = values.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
            System.out.printf(
                    "  %-38s %9.1f %9.1f %6.2fx %9.1f%n",
                    metric, baseline, median(values), median(values) / baseline, max);
        });
        empty.samples().clear();
        full.samples().clear();
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
