package io.incumbent.bench;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.HttpReceiver.Request;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.TestDispatcher;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/**
 * Measures how signals that always fail affect the latency of healthy signals, from their commit to their arrival at
 * the target. Healthy signals arrive at a steady rate, while the failing ones are queued in advance and retried
 * throughout the run. The benchmark uses default settings, a real HTTP target and a durable PostgreSQL server.
 */
public final class PoisonBench {

    private static final int[] POISON_COUNTS = {0, 10, 1_000};
    private static final int SIGNALS_PER_SECOND = 20;
    private static final int WARM_UP_SECONDS = 5;
    private static final int MAX_IN_FLIGHT = 32;

    private final PostgresServer server;
    private final int seconds;

    private PoisonBench(PostgresServer server, int seconds) {
        this.server = server;
        this.seconds = seconds;
    }

    /**
     * The latencies of one run, in milliseconds.
     *
     * @param failed the number of delivery attempts that failed during the run
     */
    private record Result(double p50, double p99, double max, long failed) {}

    public static void main(String[] arguments) throws Exception {
        Logger.getLogger("").setLevel(Level.WARNING);
        try (var server = PostgresServer.startDurable()) {
            int seconds = Integer.getInteger("seconds", 60);
            new PoisonBench(server, WARM_UP_SECONDS).run(10);
            new PoisonBench(server, seconds).runAll();
        }
    }

    private void runAll() throws Exception {
        System.out.printf(
                "%d CPUs, JDK %s, %s, %d healthy signals/s for %d s, default settings, fsync on%n"
                        + "%-14s %9s %9s %9s %9s %9s %9s%n",
                Runtime.getRuntime().availableProcessors(),
                Runtime.version().feature(),
                LocalDate.now(ZoneOffset.UTC),
                SIGNALS_PER_SECOND,
                seconds,
                "poison signals",
                "p50 ms",
                "p99 ms",
                "max ms",
                "p50 ratio",
                "p99 ratio",
                "failures");
        Result baseline = null;
        for (int poisonCount : POISON_COUNTS) {
            var result = run(poisonCount);
            baseline = baseline == null ? result : baseline;
            System.out.printf(
                    "%-14d %9.1f %9.1f %9.1f %8.2fx %8.2fx %9d%n",
                    poisonCount,
                    result.p50(),
                    result.p99(),
                    result.max(),
                    result.p50() / baseline.p50(),
                    result.p99() / baseline.p99(),
                    result.failed());
        }
    }

    private Result run(int poisonCount) throws Exception {
        try (var queue = new QueueDatabase(server);
                var target = HttpReceiver.start()) {
            target.respondWith(request -> Reply.status(isHealthy(request) ? 200 : 500));
            queue.insertSignals(poisonCount, "failing");
            var worker = queue.worker("leader", LEADER);
            worker.fenced().acquireLeadership();
            var delivery =
                    TestDelivery.newHttpDelivery(target.url(), MAX_IN_FLIGHT, Map.of(), new SimpleMeterRegistry());
            var storedAt = new HashMap<String, Long>();
            try (var dispatcher = TestDispatcher.with(worker, Map.of(), delivery)) {
                send(queue, dispatcher, WARM_UP_SECONDS * SIGNALS_PER_SECOND, new HashMap<>());
                long before = failures(target);
                send(queue, dispatcher, seconds * SIGNALS_PER_SECOND, storedAt);
                awaitDeliveries(target, storedAt);
                return summarize(target, storedAt, failures(target) - before);
            }
        }
    }

    /** Sends signals at a fixed rate, regardless of how long each one takes. */
    private static void send(QueueDatabase queue, TestDispatcher dispatcher, int count, Map<String, Long> storedAt) {
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long sendAt = start + Duration.ofSeconds(1).toNanos() / SIGNALS_PER_SECOND * i;
            for (long remaining = sendAt - System.nanoTime(); remaining > 0; remaining = sendAt - System.nanoTime()) {
                LockSupport.parkNanos(remaining);
            }
            var id = queue.insertSignals(1, "healthy").getFirst();
            storedAt.put(id.toString(), System.nanoTime());
            dispatcher.wake();
        }
    }

    private static void awaitDeliveries(HttpReceiver target, Map<String, Long> storedAt) throws InterruptedException {
        long start = System.nanoTime();
        while (!arrivalTimes(target).keySet().containsAll(storedAt.keySet())) {
            if (System.nanoTime() - start > Duration.ofMinutes(2).toNanos()) {
                throw new IllegalStateException("healthy signals were not delivered within two minutes");
            }
            Thread.sleep(50);
        }
    }

    private static Map<String, Long> arrivalTimes(HttpReceiver target) {
        return target.requests().stream()
                .filter(PoisonBench::isHealthy)
                .collect(Collectors.toMap(
                        request -> request.header("idempotency-key").orElseThrow(), Request::receivedAt, Math::min));
    }

    private static Result summarize(HttpReceiver target, Map<String, Long> storedAt, long failed) {
        var arrived = arrivalTimes(target);
        double[] millis = storedAt.entrySet().stream()
                .mapToDouble(entry ->
                        Math.max(0, (requireNonNull(arrived.get(entry.getKey())) - entry.getValue()) / 1e6))
                .sorted()
                .toArray();
        return new Result(
                millis[millis.length / 2], millis[millis.length * 99 / 100], millis[millis.length - 1], failed);
    }

    private static long failures(HttpReceiver target) {
        return target.requests().stream().filter(request -> !isHealthy(request)).count();
    }

    private static boolean isHealthy(Request request) {
        return new String(request.body().bytes(), UTF_8).contains("healthy");
    }
}
