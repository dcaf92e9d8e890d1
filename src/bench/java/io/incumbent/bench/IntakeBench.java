package io.incumbent.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Measures ingestion throughput over HTTP with 32 senders. The baseline is {@link Pgbench} on the same durable server,
 * run immediately before and after each round. The senders, the instance and the server share one machine. The C1-only
 * run approximates the performance of a native image. Other kinds of sender are compared with those that have a key.
 */
public final class IntakeBench {

    private static final int SENDERS = 32;
    private static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

    private static final int WARM_UP_SECONDS = 10;

    /** Long enough for C2 compilation to finish, which would otherwise dominate CPU usage. */
    private static final int C2_WARM_UP_SECONDS = 55;

    private static final byte[] SECRET = "bench-secret-of-thirty-two-bytes".getBytes(US_ASCII);

    /**
     * The number of rounds. The median is reported, because JIT compilation, checkpoints and other processes cause
     * outliers.
     */
    private static final int ROUNDS = 5;

    /**
     * The result of one round.
     *
     * @param baseline the mean of the baseline's rates immediately before and after the round
     */
    private record Round(SignalLoad.Result result, double baseline, String cpuTime) {

        double ratio() {
            return result.perSecond() / baseline;
        }

        void print(String name) {
            System.out.printf(
                    "%-30s %9.0f %9.0f %5.2fx | %7.2f %7.2f %7.2f %7.1f%n",
                    name,
                    baseline,
                    result.perSecond(),
                    ratio(),
                    result.micros().getValueAtPercentile(50) / 1000.0,
                    result.micros().getValueAtPercentile(99) / 1000.0,
                    result.micros().getValueAtPercentile(99.9) / 1000.0,
                    result.micros().getMaxValue() / 1000.0);
        }
    }

    private final PostgresServer postgres;
    private final RedisServer redis;
    private final ProcessGroup processes;
    private final int seconds;

    private IntakeBench(PostgresServer postgres, RedisServer redis, ProcessGroup processes, int seconds) {
        this.postgres = postgres;
        this.redis = redis;
        this.processes = processes;
        this.seconds = seconds;
    }

    public static void main(String[] arguments) throws Exception {
        int seconds = Integer.getInteger("seconds", 4);
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start();
                var processes = ProcessGroup.named("incumbent-bench").open()) {
            var bench = new IntakeBench(postgres, redis, processes, seconds);
            System.out.println(bench.describeSetup());
            var otherBinary = System.getProperty("other.binary");
            if (otherBinary != null) {
                var binary = requireNonNull(System.getProperty("incumbent.binary"), "OTHER_BINARY requires BINARY.");
                bench.compareBinaries(binary, otherBinary);
                return;
            }
            var pgbench = new Pgbench(postgres.migratedDatabase());
            System.out.printf(
                    "%-30s %9s %9s %6s | %7s %7s %7s %7s%n",
                    "", "pgbench/s", "signals/s", "ratio", "p50 ms", "p99", "p99.9", "max");
            for (var program : selectPrograms().entrySet()) {
                bench.measure(program.getKey(), program.getValue(), Optional.empty(), pgbench);
                bench.measure(
                        program.getKey() + ", signed",
                        program.getValue(),
                        Optional.of(IntakeBench::signature),
                        pgbench);
            }
        }
    }

    /** Returns the commands to measure, by name. */
    private static Map<String, List<String>> selectPrograms() {
        var programs = new LinkedHashMap<String, List<String>>();
        var jar = System.getProperty("incumbent.jar");
        programs.put("JVM", BenchInstance.jvmCommand(jar));
        programs.put("JVM, C1 only", BenchInstance.jvmCommand(jar, C1_ONLY));
        Optional.ofNullable(System.getProperty("other.jar")).ifPresent(other -> {
            programs.put("other JVM, C1 only", BenchInstance.jvmCommand(other, C1_ONLY));
            programs.put("other JVM", BenchInstance.jvmCommand(other));
        });
        Optional.ofNullable(System.getProperty("incumbent.binary"))
                .ifPresent(binary -> programs.put("native", List.of(binary)));
        return programs;
    }

    private void measure(String name, List<String> program, Optional<SignalLoad.Signer> signer, Pgbench pgbench)
            throws Exception {
        var url = postgres.newDatabase(); // Use a new database, because another version may have a different schema.
        var server = CpuTime.findPostmaster(url);
        try (var instance = BenchInstance.start(processes, environment(url, signer.isPresent()), program)) {
            var load = new SignalLoad(instance.port(), signer);
            boolean usesC2 = name.contains("JVM") && !program.contains(C1_ONLY);
            long accepted = load.run(SENDERS, usesC2 ? C2_WARM_UP_SECONDS : WARM_UP_SECONDS)
                    .accepted();
            var rounds = new ArrayList<Round>();
            double rateBefore = pgbench.run(seconds);
            for (int i = 0; i < ROUNDS; i++) {
                var cpuBefore = CpuTime.sample(instance.process(), server);
                var result = load.run(SENDERS, seconds);
                var cpuTime = CpuTime.sample(instance.process(), server).since(cpuBefore);
                double rateAfter = pgbench.run(seconds);
                rounds.add(new Round(result, (rateBefore + rateAfter) / 2, cpuTime.formatPerSignal(result.accepted())));
                accepted += result.accepted();
                rateBefore = rateAfter;
            }
            rounds.sort(Comparator.comparingDouble(Round::ratio));
            var median = rounds.get(ROUNDS / 2);
            median.print(name);
            System.out.printf("  %s%n", median.cpuTime());
            var singleSender = load.run(1, 3);
            new Round(singleSender, rateBefore, "").print(name + ", 1 sender");
            accepted += singleSender.accepted();
            if (signer.isEmpty()) {
                for (var kind : EnumSet.complementOf(EnumSet.of(SignalLoad.Kind.KEY))) {
                    accepted += compare(
                            load,
                            "with a key",
                            new SignalLoad(instance.port(), signer, kind),
                            kind.description,
                            () -> CpuTime.sample(instance.process(), server));
                }
            }
            long stored = countStored(url);
            if (stored != accepted) {
                throw new IllegalStateException(accepted + " signals were accepted, but " + stored + " were stored");
            }
        }
    }

    /** Runs both binaries at once and alternates between them, so that changes in the machine's speed affect both. */
    private void compareBinaries(String binary, String otherBinary) throws Exception {
        var url = postgres.newDatabase();
        var server = CpuTime.findPostmaster(url);
        var otherEnvironment = new HashMap<>(environment(postgres.newDatabase(), /* signed= */ false));
        otherEnvironment.put("INCUMBENT_GROUP", "other");
        try (var instance = BenchInstance.start(processes, environment(url, /* signed= */ false), List.of(binary));
                var other = BenchInstance.start(processes, otherEnvironment, List.of(otherBinary))) {
            for (var kind : SignalLoad.Kind.values()) {
                var baseline = new SignalLoad(other.port(), Optional.empty(), kind);
                baseline.run(SENDERS, WARM_UP_SECONDS);
                compare(
                        baseline,
                        "of the other binary",
                        new SignalLoad(instance.port(), Optional.empty(), kind),
                        kind.description,
                        () -> CpuTime.sample(instance.process(), server));
            }
        }
    }

    /** Alternates between two loads, and returns the number of accepted signals. */
    private long compare(SignalLoad baseline, String baselineName, SignalLoad other, String name, Callable<CpuTime> cpu)
            throws Exception {
        long accepted = other.run(SENDERS, WARM_UP_SECONDS).accepted();
        var rounds = new ArrayList<Round>();
        var before = baseline.run(SENDERS, seconds);
        accepted += before.accepted();
        for (int i = 0; i < ROUNDS; i++) {
            var cpuBefore = cpu.call();
            var result = other.run(SENDERS, seconds);
            var cpuTime = cpu.call().since(cpuBefore);
            var after = baseline.run(SENDERS, seconds);
            rounds.add(new Round(
                    result, (before.perSecond() + after.perSecond()) / 2, cpuTime.formatPerSignal(result.accepted())));
            accepted += result.accepted() + after.accepted();
            before = after;
        }
        rounds.sort(Comparator.comparingDouble(Round::ratio));
        var median = rounds.get(ROUNDS / 2);
        System.out.printf(
                "  %s: %.0f/s, %.2fx the rate %s (%.0f/s)%n    %s%n",
                name, median.result().perSecond(), median.ratio(), baselineName, median.baseline(), median.cpuTime());
        return accepted;
    }

    private static long countStored(String url) throws SQLException {
        try (var connection = PostgresServer.connect(url);
                var row = connection
                        .createStatement()
                        .executeQuery("SELECT count(*) FROM signals JOIN deliveries ON signal = id")) {
            row.next();
            return row.getLong(1);
        }
    }

    private Map<String, String> environment(String url, boolean signed) {
        return Map.of(
                "INCUMBENT_DATABASE_URL",
                url,
                "INCUMBENT_DATABASE_USERNAME",
                postgres.user(),
                "INCUMBENT_REDIS_HOSTS",
                redis.url(),
                "INCUMBENT_SOURCES_CUSTOM_SCHEME",
                "none",
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                signed ? "standard-webhooks" : "none",
                "INCUMBENT_SIGNALS_SECRETS",
                signed ? "whsec_" + Base64.getEncoder().encodeToString(SECRET) : "");
    }

    private static String signature(String id, long timestamp, String body) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(SECRET, "HmacSHA256"));
            var signed = mac.doFinal((id + "." + timestamp + "." + body).getBytes(US_ASCII));
            return "v1," + Base64.getEncoder().encodeToString(signed);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private String describeSetup() throws SQLException {
        try (var connection = PostgresServer.connect(postgres.url())) {
            return "%d CPUs, JDK %s, PostgreSQL %s with fsync and synchronous_commit on, %s"
                    .formatted(
                            Runtime.getRuntime().availableProcessors(),
                            Runtime.version(),
                            connection.getMetaData().getDatabaseProductVersion(),
                            LocalDate.now(ZoneOffset.UTC));
        }
    }
}
