package io.incumbent.bench;

import io.incumbent.bench.DeliveryTarget.Arrival;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/** Runs one round of a {@link DeliveryBench} scenario, with a new process and a new database. */
final class DeliveryScenarios {

    private static final int SENDERS = 32;
    private static final int WARM_UP_SIGNALS = 200;
    private static final int ORDERED_SIGNALS = 2_000;
    private static final Duration LOW_RATE_INTERVAL = Duration.ofMillis(50);

    /** One result of a round, for the row with this title. */
    record Sample(String row, double value) {}

    @FunctionalInterface
    private interface Measurement {
        List<Sample> run(Relay.Running relay, DeliveryTarget target) throws Exception;
    }

    private final PostgresServer postgres;
    private final ProcessGroup processes;
    private final int seconds;
    private final int backlogSize;
    private final Map<Relay, String> backlogs = new HashMap<>();

    DeliveryScenarios(PostgresServer postgres, ProcessGroup processes, int seconds, int backlogSize) {
        this.postgres = postgres;
        this.processes = processes;
        this.seconds = seconds;
        this.backlogSize = backlogSize;
    }

    /** Measures the time from the sender's request to its arrival at the target, with one signal at a time. */
    List<Sample> latency(Relay relay) throws Exception {
        return measure(relay, postgres.newDatabase(), (running, target) -> {
            long sent = warmUp(running, target);
            var micros = new Histogram(3);
            try (var sender = new SignalLoad(running.port(), Optional.empty()).connect()) {
                for (long i = Duration.ofSeconds(seconds).dividedBy(LOW_RATE_INTERVAL); i > 0; i--) {
                    Thread.sleep(LOW_RATE_INTERVAL);
                    long sentAt = sender.sendAndAwaitResponse();
                    micros.recordValue((target.await(++sent).nanos() - sentAt) / 1000);
                }
            }
            return List.of(
                    new Sample("latency at 20/s, p50, ms", micros.getValueAtPercentile(50) / 1000.0),
                    new Sample("latency at 20/s, p95, ms", micros.getValueAtPercentile(95) / 1000.0));
        });
    }

    /** Measures from the first request to the last delivery, so a relay gains nothing by building up a backlog. */
    List<Sample> senders(Relay relay) throws Exception {
        return measure(relay, postgres.newDatabase(), (running, target) -> {
            long earlier = warmUp(running, target);
            long start = System.nanoTime();
            long accepted = new SignalLoad(running.port(), Optional.empty())
                    .run(SENDERS, seconds)
                    .accepted();
            return List.of(
                    new Sample("32 senders, signals/s", rate(accepted, start, target.await(earlier + accepted))));
        });
    }

    /** Measures from the first delivery after the relay has started to the last one. */
    List<Sample> backlog(Relay relay) throws Exception {
        var url = postgres.copyDatabase(backlogOf(relay));
        var postmaster = CpuTime.findPostmaster(url);
        return measure(relay, url, (running, target) -> {
            target.await(1);
            long start = System.nanoTime();
            int remaining = backlogSize - target.arrivals().size();
            if (remaining < backlogSize / 2) {
                throw new IllegalStateException("the backlog is too small to measure; increase SIGNALS");
            }
            var before = CpuTime.sample(running.process(), postmaster);
            var last = target.await(backlogSize);
            var cpu = CpuTime.sample(running.process(), postmaster).since(before);
            return List.of(
                    new Sample("backlog, signals/s", rate(remaining, start, last)),
                    new Sample("backlog, process CPU, µs", CpuTime.micros(cpu.instance(), remaining)),
                    new Sample("backlog, PostgreSQL CPU, µs", CpuTime.micros(cpu.server(), remaining)));
        });
    }

    /** Returns a database in which the relay has stored a backlog. Each round drains a copy of it. */
    private String backlogOf(Relay relay) throws Exception {
        if (!backlogs.containsKey(relay)) {
            var url = postgres.newDatabase();
            try (var running = relay.start(processes, url, Optional.empty())) {
                new SignalLoad(running.port(), Optional.empty()).send(SENDERS, backlogSize);
            }
            try (var connection = PostgresServer.connect(url)) {
                connection.createStatement().execute("VACUUM ANALYZE");
            }
            backlogs.put(relay, url);
        }
        return backlogs.get(relay);
    }

    /** Measures from the first request of a single sender to the last delivery, and verifies the order. */
    List<Sample> ordered(Relay.Incumbent relay) throws Exception {
        var withKey = relay.with("INCUMBENT_SIGNALS_ORDERING_POINTER", "/order");
        return measure(withKey, postgres.newDatabase(), (running, target) -> {
            long start = System.nanoTime();
            new SignalLoad(running.port(), Optional.empty()).send(1, ORDERED_SIGNALS);
            var last = target.await(ORDERED_SIGNALS);
            var numbers = target.arrivals().stream().map(Arrival::number).toList();
            if (!numbers.equals(numbers.stream().sorted().toList())) {
                throw new IllegalStateException("the signals were delivered out of order: " + numbers);
            }
            return List.of(new Sample("one ordering key, signals/s", rate(ORDERED_SIGNALS, start, last)));
        });
    }

    /** Opens the relay's connections and prepares its statements. Returns the number of signals that this took. */
    private static long warmUp(Relay.Running relay, DeliveryTarget target) throws Exception {
        new SignalLoad(relay.port(), Optional.empty()).send(1, WARM_UP_SIGNALS);
        target.await(WARM_UP_SIGNALS);
        return WARM_UP_SIGNALS;
    }

    private List<Sample> measure(Relay relay, String databaseUrl, Measurement measurement) throws Exception {
        try (var connection = PostgresServer.connect(databaseUrl)) {
            connection.createStatement().execute("CHECKPOINT");
        }
        try (var target = new DeliveryTarget();
                var running = relay.start(processes, databaseUrl, Optional.of(target.url()))) {
            return measurement.run(running, target);
        } finally {
            postgres.dropDatabase(databaseUrl); // Autovacuum would otherwise slow down the next round.
        }
    }

    private static double rate(long signals, long startNanos, Arrival last) {
        return signals / ((last.nanos() - startNanos) / 1e9);
    }
}
