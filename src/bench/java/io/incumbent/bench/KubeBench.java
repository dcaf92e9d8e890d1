package io.incumbent.bench;

import io.incumbent.kubernetes.Disruption;
import io.incumbent.kubernetes.FaultRun;
import io.incumbent.kubernetes.LeaderFault;
import io.incumbent.kubernetes.ReleaseChange;
import io.incumbent.kubernetes.RoutedRelease;
import io.incumbent.kubernetes.RoutingChange;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures downtime on a real Kubernetes cluster. Three instances run behind a Service with the chart's default
 * timings, and a client in the cluster sends 20 signals per second. The benchmark reports how long no signal is
 * accepted when the leader fails and when the routing mode changes.
 */
public final class KubeBench {

    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final List<String> ROUTING_MODES = List.of(
            System.getProperty("routing", "readiness,label,endpointslice").split(","));
    private static final List<LeaderFault> FAULTS =
            "none".equals(System.getProperty("faults")) ? List.of() : EnumProperty.of("faults", LeaderFault.class);

    /** The value of {@code incumbent.signals.standby-policy}. */
    private static final String STANDBY_POLICY = System.getProperty("policy", "retry");

    /** The entry point to which the client sends its requests. */
    private static final RoutedRelease.EntryPoint ENTRY_POINT = RoutedRelease.EntryPoint.valueOf(
            System.getProperty("entry", "service").toUpperCase(Locale.ROOT));

    /** One row of the results: a scenario under a routing mode. */
    private record ResultKey(String routing, String disruption) {}

    /** Whether to measure configuration changes in addition to faults. */
    private static final boolean INCLUDE_CHANGES = Boolean.parseBoolean(System.getProperty("changes", "true"));

    private final Map<ResultKey, List<FaultRun>> runs = new LinkedHashMap<>();
    private final RoutedRelease routed;

    private KubeBench(RoutedRelease routed) {
        this.routed = routed;
    }

    public static void main(String[] arguments) {
        try (var routed = RoutedRelease.install(
                ENTRY_POINT, ROUTING_MODES.getFirst(), "--set", "incumbent.signals.standby-policy=" + STANDBY_POLICY)) {
            var bench = new KubeBench(routed);
            try {
                bench.run();
            } finally {
                bench.print();
            }
        }
    }

    private void run() {
        var routing = ROUTING_MODES.getFirst();
        runScenarios(routing);
        for (var next : ROUTING_MODES.subList(1, ROUTING_MODES.size())) {
            run("from " + routing, new RoutingChange(routing, next));
            routing = next;
            runScenarios(routing);
        }
    }

    private void runScenarios(String routing) {
        for (var fault : FAULTS) {
            if (fault.requiresNodeAccess() && !routed.namespace().cluster().hasNodeAccess()) {
                System.out.printf("%s: skipped because KUBE_TOOL is not set.%n", fault.description());
                continue;
            }
            for (int round = 0; round < ROUNDS; round++) {
                run(routing, fault);
            }
        }
        if (INCLUDE_CHANGES) {
            ReleaseChange.all(routed.stores()).forEach(change -> run(routing, change));
        }
    }

    private void run(String routing, Disruption disruption) {
        var run = FaultRun.of(disruption, routed.namespace(), routed.release(), routed.caller());
        System.out.printf(
                "%s, %s: %.1f s%n",
                routing, disruption.description(), run.calls().longestGapMillis() / 1000.0);
        run.calls().describeFailures().forEach(failures -> System.out.println("  failed: " + failures));
        runs.computeIfAbsent(new ResultKey(routing, disruption.description()), _ -> new ArrayList<>())
                .add(run);
    }

    private void print() {
        System.out.printf(
                "%n%d CPUs, %s, standby-policy %s, through %s%n%n",
                Runtime.getRuntime().availableProcessors(),
                LocalDate.now(ZoneOffset.UTC),
                STANDBY_POLICY,
                ENTRY_POINT.name().toLowerCase(Locale.ROOT));
        System.out.println("| routing | scenario | runs | longest gap between accepted signals (p50, max) "
                + "| failed requests (p50, max) | max ready endpoints | two leaders |");
        System.out.println("|---|---|---|---|---|---|---|");
        runs.forEach((row, results) -> {
            var gaps = sorted(results.stream().map(run -> run.calls().longestGapMillis()));
            var failed = sorted(results.stream().map(run -> run.calls().failedCount()));
            System.out.printf(
                    "| %s | %s | %d | %.1f s, %.1f s | %d, %d | %d | %s |%n",
                    row.routing(),
                    row.disruption(),
                    results.size(),
                    median(gaps) / 1000.0,
                    gaps.getLast() / 1000.0,
                    median(failed),
                    failed.getLast(),
                    results.stream().mapToInt(FaultRun::maxReadyPods).max().orElse(0),
                    results.stream()
                            .flatMap(run -> Stream.concat(
                                    run.calls().findSplitBrain().stream(),
                                    run.calls().findStaleTermViolation().stream()))
                            .findFirst()
                            .orElse("never"));
        });
    }

    private static List<Long> sorted(Stream<Long> values) {
        return values.sorted().toList();
    }

    private static long median(List<Long> sorted) {
        return sorted.get(sorted.size() / 2);
    }
}
