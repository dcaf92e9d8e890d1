package io.incumbent.bench;

import io.incumbent.bench.DeliveryScenarios.Sample;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Measures the way from a sender's request to the delivery at the target, and compares it with a relay on River. All
 * relays use one durable PostgreSQL server, and take turns within each round. A ratio is the median of the comparisons
 * within a round, because the machine's speed varies.
 */
public final class DeliveryBench {

    private static final int ROUNDS = Integer.getInteger("rounds", 5);
    private static final int SECONDS = Integer.getInteger("seconds", 5);
    private static final int BACKLOG_SIZE = Integer.getInteger("signals", 100_000);

    private enum Load {
        LATENCY,
        SENDERS,
        BACKLOG,
        ORDERED
    }

    private DeliveryBench() {}

    public static void main(String[] arguments) throws Exception {
        if (ROUNDS < 1 || SECONDS < 1 || BACKLOG_SIZE < 1) {
            throw new IllegalArgumentException("ROUNDS, SECONDS and SIGNALS must be at least 1");
        }
        var loads = EnumProperty.of("loads", Load.class);
        var relays = selectRelays();
        try (var postgres = PostgresServer.startDurable();
                var processes = ProcessGroup.named("incumbent-bench").open()) {
            printSetup(postgres);
            var scenarios = new DeliveryScenarios(postgres, processes, SECONDS, BACKLOG_SIZE);
            for (var load : loads) {
                measure(scenarios, load, relays).forEach(DeliveryBench::print);
            }
        }
    }

    /** Returns the relays, starting with the one that the others are compared with. */
    private static List<Relay> selectRelays() {
        var relays = new ArrayList<Relay>();
        var name = System.getProperty("incumbent.binary") == null ? "Incumbent on the JVM" : "Incumbent";
        relays.add(new Relay.Incumbent(name, BenchInstance.chartCommand(), Map.of()));
        Optional.ofNullable(System.getProperty("other.binary"))
                .map(binary -> new Relay.Incumbent("other binary", BenchInstance.chartCommand(binary), Map.of()))
                .ifPresent(relays::add);
        relays.add(new Relay.River(System.getProperty("river")));
        return relays;
    }

    /** Returns the result of each round, by row and relay. */
    private static Map<String, Map<String, List<Double>>> measure(
            DeliveryScenarios scenarios, Load load, List<Relay> relays) throws Exception {
        var rows = new LinkedHashMap<String, Map<String, List<Double>>>();
        var order = new ArrayList<>(relays);
        for (int round = 0; round < ROUNDS; round++) {
            for (var relay : order) {
                for (var sample : runRound(scenarios, load, relay)) {
                    rows.computeIfAbsent(sample.row(), _ -> new LinkedHashMap<>())
                            .computeIfAbsent(relay.name(), _ -> new ArrayList<>())
                            .add(sample.value());
                }
            }
            Collections.rotate(order, 1);
        }
        return rows;
    }

    private static List<Sample> runRound(DeliveryScenarios scenarios, Load load, Relay relay) throws Exception {
        return switch (load) {
            case LATENCY -> scenarios.latency(relay);
            case SENDERS -> scenarios.senders(relay);
            case BACKLOG -> scenarios.backlog(relay);
            // River has no ordering keys.
            case ORDERED -> relay instanceof Relay.Incumbent incumbent ? scenarios.ordered(incumbent) : List.of();
        };
    }

    private static void print(String row, Map<String, List<Double>> resultsByRelay) {
        var incumbent = resultsByRelay.values().iterator().next();
        System.out.println(row);
        resultsByRelay.forEach((relay, results) -> System.out.printf(
                "  %-22s %9s %17.2fx   %s%n",
                relay,
                format(median(results)),
                median(IntStream.range(0, ROUNDS)
                        .mapToObj(round -> incumbent.get(round) / results.get(round))
                        .toList()),
                results.stream().map(DeliveryBench::format).toList()));
    }

    private static String format(double value) {
        return value < 100 ? "%.2f".formatted(value) : "%.0f".formatted(value);
    }

    private static double median(List<Double> values) {
        var sorted = values.stream().sorted().toList();
        return (sorted.get(sorted.size() / 2) + sorted.get((sorted.size() - 1) / 2)) / 2;
    }

    private static void printSetup(PostgresServer postgres) throws SQLException {
        try (var connection = PostgresServer.connect(postgres.url())) {
            System.out.printf(
                    "%d CPUs, PostgreSQL %s with fsync and synchronous_commit on, backlog of %,d, %d rounds%n",
                    Runtime.getRuntime().availableProcessors(),
                    connection.getMetaData().getDatabaseProductVersion(),
                    BACKLOG_SIZE,
                    ROUNDS);
        }
        System.out.printf("  %-22s %9s %18s   %s%n", "", "median", "Incumbent's ratio", "rounds");
    }
}
