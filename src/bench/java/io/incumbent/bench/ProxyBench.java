package io.incumbent.bench;

import io.incumbent.bench.ProxyBaselines.Server;
import io.incumbent.process.ResidentMemory;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Compares the application proxy with HAProxy, Caddy and direct requests to the same backend. Each round measures every
 * route, and the report shows the median of the comparisons within a round, because the machine's speed varies. Latency
 * is measured on one connection, so that it includes no queuing. CPU time is that of all proxies on the route, or of
 * the backend for direct requests.
 */
public final class ProxyBench {

    private static final int CONNECTIONS = 32;
    private static final int ROUNDS = Integer.getInteger("rounds", 6);
    private static final int SECONDS = Integer.getInteger("seconds", 3);
    private static final int WARM_UP_SECONDS = 2;
    private static final boolean NATIVE = System.getProperty("incumbent.binary") != null;

    /** One way to reach the backend, and its results by round. */
    private static final class Route {

        private final String name;
        private final List<Server> hops;
        private final List<SignalLoad.Result> sequential = new ArrayList<>();
        private final List<SignalLoad.Result> concurrent = new ArrayList<>();
        private final List<Double> cpuMicros = new ArrayList<>();
        private long errors;

        Route(String name, Server... hops) {
            this.name = name;
            this.hops = List.of(hops);
        }

        void measureRound() throws IOException {
            sequential.add(run(1, Math.ceilDiv(SECONDS, 2)));
            var before = cpuTime();
            var result = run(CONNECTIONS, SECONDS);
            concurrent.add(result);
            cpuMicros.add(CpuTime.micros(cpuTime().minus(before), result.accepted()));
        }

        Duration cpuTime() {
            return hops.stream()
                    .map(hop -> CpuTime.of(hop.process().toHandle()))
                    .reduce(Duration.ZERO, Duration::plus);
        }

        SignalLoad.Result run(int connections, int seconds) throws IOException {
            var result = new SignalLoad(hops.getFirst().port(), Optional.empty()).run(connections, seconds);
            errors += result.micros().getTotalCount() - result.accepted();
            return result;
        }

        double latencyMillis(int round, double percentile) {
            return sequential.get(round).micros().getValueAtPercentile(percentile) / 1000.0;
        }

        double perSecond(int round) {
            return concurrent.get(round).perSecond();
        }

        void print(Route direct, Route haproxy, Route caddy) throws IOException {
            System.out.printf(
                    "%-18s %7.3f %7.3f %9.3f %9.3f | %10.0f %9.2fx %7.2fx %14.0f | %6d %12.0f%n",
                    name,
                    median(round -> latencyMillis(round, 50)),
                    median(round -> latencyMillis(round, 99)),
                    median(round -> latencyMillis(round, 50) - direct.latencyMillis(round, 50)),
                    median(round -> latencyMillis(round, 99) - direct.latencyMillis(round, 99)),
                    median(this::perSecond),
                    median(round -> perSecond(round) / haproxy.perSecond(round)),
                    median(round -> perSecond(round) / caddy.perSecond(round)),
                    median(cpuMicros::get),
                    errors,
                    ResidentMemory.peakMegabytes(hops.getFirst().process().pid()));
        }
    }

    private ProxyBench() {}

    public static void main(String[] arguments) throws Exception {
        if (ROUNDS < 1 || SECONDS < 1) {
            throw new IllegalArgumentException("ROUNDS and SECONDS must be at least 1");
        }
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start();
                var processes = ProcessGroup.named("incumbent-bench").open()) {
            var backend = ProxyBaselines.startBackend(processes);
            var haproxy = ProxyBaselines.startHaproxy(processes, backend);
            var caddy = ProxyBaselines.startCaddy(processes, backend);
            var environment = new HashMap<>(Map.of(
                    "INCUMBENT_DATABASE_URL", postgres.newDatabase(),
                    "INCUMBENT_DATABASE_USERNAME", postgres.user(),
                    "INCUMBENT_REDIS_HOSTS", redis.url()));
            environment.put("INCUMBENT_ELECTION_GROUP", "proxy");
            environment.put("INCUMBENT_PROXY_HOST", "127.0.0.1");
            environment.put("INCUMBENT_PROXY_ADVERTISED_ADDRESS", "127.0.0.1");
            environment.put("INCUMBENT_PROXY_TARGET", "http://127.0.0.1:" + backend.port());
            int leaderPort = Ports.free();
            int standbyPort = Ports.free();
            try (var leader = BenchInstance.start(
                            processes, withPort(environment, leaderPort), BenchInstance.chartCommand());
                    var standby = BenchInstance.startStandby(
                            processes, withPort(environment, standbyPort), BenchInstance.chartCommand())) {
                var leaderProxy = new Server(leader.process(), leaderPort);
                compare(
                        new Route("direct", backend),
                        new Route("HAProxy", haproxy),
                        new Route("Caddy", caddy),
                        new Route("leader's proxy", leaderProxy),
                        new Route("through a standby", new Server(standby.process(), standbyPort), leaderProxy));
            }
        }
    }

    private static Map<String, String> withPort(Map<String, String> environment, int port) {
        var variables = new HashMap<>(environment);
        variables.put("INCUMBENT_PROXY_PORT", Integer.toString(port));
        return variables;
    }

    private static void compare(Route direct, Route haproxy, Route caddy, Route leader, Route standby)
            throws IOException {
        System.out.printf(
                "%d CPUs, %s, median of %d rounds%nLatency in ms on 1 connection, throughput and CPU time on %d%n",
                Runtime.getRuntime().availableProcessors(),
                NATIVE ? "native binary with a 64 MiB heap" : "JVM without C2 and with a 128 MiB heap",
                ROUNDS,
                CONNECTIONS);
        var routes = List.of(direct, haproxy, caddy, leader, standby);
        for (var route : routes) {
            route.run(CONNECTIONS, WARM_UP_SECONDS);
        }
        for (int round = 0; round < ROUNDS; round++) {
            for (var route : round % 2 == 0 ? routes : routes.reversed()) {
                route.measureRound();
            }
        }
        System.out.printf(
                "%-18s %7s %7s %9s %9s | %10s %10s %8s %14s | %6s %12s%n",
                "",
                "p50",
                "p99",
                "added p50",
                "added p99",
                "requests/s",
                "of HAProxy",
                "of Caddy",
                "CPU µs/request",
                "errors",
                "peak RSS MiB");
        for (var route : routes) {
            route.print(direct, haproxy, caddy);
        }
    }

    private static double median(IntToDoubleFunction valueOfRound) {
        var values =
                IntStream.range(0, ROUNDS).mapToDouble(valueOfRound).sorted().toArray();
        return (values[(ROUNDS - 1) / 2] + values[ROUNDS / 2]) / 2;
    }
}
