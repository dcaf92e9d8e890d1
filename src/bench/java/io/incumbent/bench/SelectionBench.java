package io.incumbent.bench;

import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TestConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Times the commands that find, retry and delete signals, with a small queue and with one that is ten times as large.
 * The signals span ten days, and every tenth is a dead letter. Each body has about 800 bytes.
 */
public final class SelectionBench {

    private static final int LARGE = Integer.getInteger("signals", 1_000_000);

    private static final String FILL = """
            WITH input AS MATERIALIZED (
                SELECT n, at, (lpad(to_hex((1000 * extract(epoch FROM at))::bigint), 12, '0') || '70008'
                               || left(md5(n::text), 15))::uuid AS id
                  FROM generate_series(1, %1$d) AS n,
                       LATERAL (SELECT now() - (%1$d - n + 1) * interval '10 days' / %1$d) AS t (at)),
            stored AS (
                INSERT INTO signals (id, group_name, source, key, body_digest, received_at, received_by, headers, body)
                SELECT id, 'bench', 'shop', lpad(n::text, 9, '0'), '', at, 'bench',
                       E'X-Event: e' || n %% 50000 || E'\\n',
                       convert_to(format('{"type":"invoice.paid","data":{"object":{"customer":"cus_%%s","amount":%%s,'
                           '"lines":[%%s{}]}}}', lpad((n %% 50000)::text, 5, '0'), n %% 50000,
                           repeat('{"id":"il_' || md5(n::text) || '","quantity":1,"paid":true},', 10)), 'UTF8')
                  FROM input)
            INSERT INTO deliveries (signal, group_name, source, status, attempt, finished_at, detail)
            SELECT id, 'bench', 'shop', CASE n %% 10 WHEN 0 THEN 'DEAD' ELSE 'COMPLETED' END, 1, at,
                   CASE n %% 10 WHEN 0 THEN '500: request ' || n ELSE '200' END
              FROM input""";

    private static final String PLAIN_SQL =
            "SELECT count(*) FROM signals WHERE convert_from(nullif(body, ''), 'UTF8')::jsonb #> '{%s}' = '%s'";

    private static final String FULL_PLAIN_SQL = PLAIN_SQL.formatted("type", "\"invoice.paid\"");

    /** Unlike the others, this query gives the same result as the command, even if a body is not valid. */
    private static final String EQUIVALENT_SQL = """
            SELECT count(*) FROM signals s JOIN deliveries d ON d.signal = s.id
             WHERE CASE WHEN s.json AND pg_input_is_valid(convert_from(body, 'UTF8'), 'jsonb')
                        THEN convert_from(body, 'UTF8')::jsonb -> 'type' = '"invoice.paid"' END
             GROUP BY d.status ORDER BY 1""";

    private static final String STRING_SEARCH = "signals --count --where /data/object/customer=cus_00007";
    private static final String NUMBER_SEARCH = "signals --count --where /data/object/amount=7";

    /** Every body matches, so each has to be parsed. */
    private static final String FULL_SEARCH = "signals --count --where /type=invoice.paid";

    private static final List<String> COMMANDS = List.of(
            "signals",
            "signals --key 000000007",
            "signals --where /type=invoice.paid",
            "signals --count",
            "signals --count --error request",
            "signals --count --header X-Event=e7",
            STRING_SEARCH,
            NUMBER_SEARCH,
            FULL_SEARCH,
            NUMBER_SEARCH + " --received-after 1d",
            "signals --count --received-after 1h",
            "retry --status dead --dry-run",
            "retry --status dead --received-after 1d",
            "retry --status completed --received-after 1d",
            "queue delete --status dead --yes");

    private final ProcessGroup processes;
    private final Path tokens;

    /** The measurements by name, first for the small queue and then for the large one. */
    private final Map<String, List<Double>> results = new LinkedHashMap<>();

    private SelectionBench(ProcessGroup processes) throws IOException {
        this.processes = processes;
        this.tokens = Files.writeString(processes.directory().resolve("operators"), "token-of-an-operator");
    }

    public static void main(String[] arguments) throws Exception {
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start();
                var processes = ProcessGroup.named("bench").open()) {
            var bench = new SelectionBench(processes);
            for (int signals : List.of(LARGE / 10, LARGE)) {
                bench.measure(postgres, redis, signals);
            }
            System.out.printf("%n%-72s %,10d %,10d%n", "signals", LARGE / 10, LARGE);
            bench.results.forEach((name, values) -> System.out.printf(
                    "%-72s %10.2f %10.2f %5.1fx%n",
                    name, values.getFirst(), values.getLast(), values.getLast() / values.getFirst()));
        }
    }

    private void measure(PostgresServer postgres, RedisServer redis, int signals) throws Exception {
        var url = postgres.newDatabase();
        var environment = new HashMap<>(InstanceCluster.storeEnvironment(postgres, url, redis));
        environment.put("INCUMBENT_ELECTION_GROUP", "bench");
        environment.put("INCUMBENT_SIGNALS_AUTHENTICATION", "none");
        environment.put("INCUMBENT_SIGNALS_RETENTION", "30d");
        environment.put("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString());
        try (var instance = BenchInstance.start(processes, environment, BenchInstance.chartCommand())) {
            PostgresServer.execute(url, FILL.formatted(signals), "VACUUM ANALYZE", "CHECKPOINT");
            time(
                    "plain SQL for the customer",
                    () -> query(url, PLAIN_SQL.formatted("data,object,customer", "\"cus_00007\"")));
            time("plain SQL for the amount", () -> query(url, PLAIN_SQL.formatted("data,object,amount", "7")));
            time("plain SQL for the type", () -> query(url, FULL_PLAIN_SQL));
            time("plain SQL for the type, by status and skipping invalid bodies", () -> query(url, EQUIVALENT_SQL));
            var withoutWorkers = url + "?options=-c%20max_parallel_workers_per_gather=0";
            time("plain SQL for the type, in one process", () -> query(withoutWorkers, FULL_PLAIN_SQL));
            for (var command : COMMANDS) {
                time(command, () -> run(instance, command));
            }
            record("peak RSS of the instance (MB)", peakMegabytes(instance.process()));
            // The changes would otherwise be vacuumed and written during the next measurements.
            PostgresServer.execute(url, "VACUUM", "CHECKPOINT");
            record("p99 of ingestion (ms)", ingestionMillis(instance));
            measureIngestion(instance, "a search", () -> run(instance, FULL_SEARCH));
            measureIngestion(instance, "plain SQL", () -> query(url, FULL_PLAIN_SQL));
            record("terms", Double.parseDouble(query(url, "SELECT count(*) FROM leadership_history")));
        }
    }

    /** Measures the latency of one sender during a search that has to parse every body. */
    private void measureIngestion(BenchInstance instance, String name, Callable<String> search) throws Exception {
        var ingestion = CompletableFuture.supplyAsync(() -> ingestionMillis(instance));
        while (!ingestion.isDone()) {
            search.call();
        }
        record("p99 of ingestion during " + name + " (ms)", ingestion.join());
    }

    private static double ingestionMillis(BenchInstance instance) {
        try {
            var result = new SignalLoad(instance.port(), Optional.empty()).run(1, 5);
            return result.micros().getValueAtPercentile(99) / 1000.0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command, and returns the last line of its output. */
    private String run(BenchInstance instance, String line) throws IOException, InterruptedException {
        var command = new ArrayList<>(BenchInstance.chartCommand());
        command.addAll(List.of(line.split(" ")));
        command.addAll(List.of("--url=127.0.0.1:" + instance.port(), "--token-file=" + tokens));
        var log = Files.createTempFile(processes.directory(), "command", ".log");
        if (processes.start(command, Map.of(), log).waitFor() != 0) {
            throw new IllegalStateException(line + ": " + Files.readString(log));
        }
        return Files.readAllLines(log).getLast();
    }

    private static String query(String url, String sql) {
        return TestConnections.query(url, sql, row -> String.valueOf(row.getString(1)))
                .getFirst();
    }

    private static double peakMegabytes(Process process) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0)
                .sum();
    }

    private void time(String name, Callable<String> work) throws Exception {
        long start = System.nanoTime();
        var outcome = work.call();
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf("%6.2f s  %s: %s%n", seconds, name, outcome);
        record(name + " (s)", seconds);
    }

    private void record(String name, double value) {
        results.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }
}
