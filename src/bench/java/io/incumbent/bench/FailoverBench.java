package io.incumbent.bench;

import io.incumbent.load.HttpConnection;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * Measures the time without a leader during a handover and after a crash. Incumbent is compared with a Redisson lock
 * and with Curator's LeaderLatch on ZooKeeper. Each implementation runs as three processes against local stores and is
 * queried over HTTP. The rounds alternate between the implementations.
 *
 * <p>The second table is about applications: the same small Java program uses an Incumbent session, Redisson, Curator
 * or a PostgreSQL advisory lock. Its crash column includes any wait for the TTL.
 */
public final class FailoverBench {

    private static final int ROUNDS = Integer.getInteger("rounds", 12);
    private static final int PROCESSES = 3;
    private static final long TTL_MILLIS = 2_000;

    /** The delay before each round. It spans several renewals, so that the leader discovers all new instances. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    private static final Path PROGRAM = Path.of(System.getProperty(
            "incumbent.binary", System.getProperty("incumbent.jar", "target/quarkus-app/quarkus-run.jar")));
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /** The JVM options for Redisson, Curator and ZooKeeper. Apart from library settings, they match Incumbent's. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dsun.net.httpserver.nodelay=true",
            "-Dzookeeper.admin.enableServer=false",
            "-cp",
            System.getProperty("peers", ""));

    /**
     * One election implementation and its results. All results are in milliseconds.
     *
     * @param leaseExpiry maps the time of the last request to a killed leader to the time when its lease expires
     * @param handovers the time without a leader in each handover
     * @param crashes the time without a leader after each crash, measured from the expiry of the lease
     * @param totalCrashes the time without a leader after each crash, measured from the SIGKILL
     * @param acquisitions the time from the bid to verified leadership, as measured by the instance
     */
    private record Election(
            String name,
            BenchGroup group,
            LongUnaryOperator leaseExpiry,
            List<Double> handovers,
            List<Double> crashes,
            List<Double> totalCrashes,
            List<Double> acquisitions) {

        Election(String name, BenchGroup group, LongUnaryOperator leaseExpiry) {
            this(name, group, leaseExpiry, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        void runRound(boolean crash) throws IOException {
            var leader = group.awaitLeader();
            group.remove(leader);
            var nextLeaderAt = watchForNextLeader();
            long gapStart;
            if (crash) {
                // ZooKeeper does not expose the remaining session time, so renew the session at a known moment.
                group.query(leader.httpPort(), "/renew");
                long killedAt = System.nanoTime();
                leader.kill();
                leader.exit().join();
                gapStart = leaseExpiry.applyAsLong(killedAt);
                totalCrashes.add((nextLeaderAt.join() - killedAt) / 1e6);
            } else {
                leader.stop();
                do {
                    gapStart = System.nanoTime();
                    BenchGroup.sleepForPollInterval();
                } while (group.isLeader(leader));
            }
            (crash ? crashes : handovers).add((nextLeaderAt.join() - gapStart) / 1e6);
            if (!crash) {
                acquisitions.addAll(acquisitionMillis(group.awaitLeader()));
            }
            leader.exit().join();
        }

        /**
         * Returns a future that completes when a remaining process reports on its event stream that it is the leader.
         * Event streams are used because polling would slow down the takeover.
         */
        private CompletableFuture<Long> watchForNextLeader() throws IOException {
            var electedAt = new CompletableFuture<Long>();
            for (var instance : group.running()) {
                var events = new HttpConnection(instance.httpPort());
                events.subscribeToEvents();
                Thread.ofPlatform().daemon().start(() -> {
                    try (events) {
                        while (!events.readLine().contains("\"role\":\"leader\"")) {
                            // Skip all other events.
                        }
                        electedAt.complete(System.nanoTime());
                    } catch (IOException closed) {
                        // The stream closes when its process exits.
                    }
                });
            }
            return electedAt;
        }

        private List<Double> acquisitionMillis(InstanceProcess leader) {
            return group.query(leader.managementPort(), "/q/metrics").stream()
                    .flatMap(String::lines)
                    .filter(line -> line.startsWith("incumbent_leadership_gain_seconds_sum"))
                    .map(line -> 1e3 * Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .toList();
        }
    }

    private FailoverBench() {}

    public static void main(String[] arguments) throws Exception {
        try (var processes = ProcessGroup.named("incumbent-bench").open();
                var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start()) {
            var ttl = Long.toString(TTL_MILLIS);
            var redisson = createPeerGroup(processes, "redisson", redis.url(), ttl);
            var curator = createPeerGroup(processes, "curator", startZooKeeper(processes), ttl);
            var libraries = List.of(
                    new Election("Redisson", redisson, _ -> leaseExpiry(redis, "leader")),
                    new Election("Curator", curator, renewed -> renewed + TTL_MILLIS * 1_000_000));
            var elections = new ArrayList<>(List.of(
                    newElection("Incumbent", PROGRAM, processes, postgres, redis),
                    newElectionWithoutRedis(processes, postgres)));
            elections.addAll(libraries);
            Optional.ofNullable(System.getProperty("other.jar"))
                    .ifPresent(jar -> elections.add(newElection("other", Path.of(jar), processes, postgres, redis)));
            var sockets = startSessionInstances(processes, postgres, redis);
            var lockUrl = postgres.newDatabase() + "?user=" + postgres.user();
            var applications = new ArrayList<>(List.of(
                    new Election("Incumbent session", createPeerGroup(processes, "session", sockets, ttl), at -> at),
                    new Election("Advisory lock", createPeerGroup(processes, "advisory", lockUrl, ttl), at -> at)));
            run(Stream.concat(elections.stream(), applications.stream()).toList());
            applications.addAll(libraries);
            printElections(elections);
            printApplications(applications);
        }
    }

    /** Starts one instance for each application, and returns the directory of their sockets. */
    private static String startSessionInstances(ProcessGroup processes, PostgresServer postgres, RedisServer redis)
            throws IOException {
        var directory = Files.createDirectory(processes.directory().resolve("sockets"));
        var group =
                createGroup(processes, PROGRAM, BenchGroup.storeEnvironment(postgres, postgres.newDatabase(), redis));
        for (int i = 0; i < PROCESSES; i++) {
            group.start(Map.of(
                    "INCUMBENT_APPLICATION_SOCKET",
                    directory.resolve(i + ".sock").toString()));
        }
        return directory.toString();
    }

    private static Election newElection(
            String name, Path program, ProcessGroup processes, PostgresServer postgres, RedisServer redis) {
        var group =
                createGroup(processes, program, BenchGroup.storeEnvironment(postgres, postgres.newDatabase(), redis));
        return new Election(name, group, _ -> leaseExpiry(redis, "incumbent:{" + group.name() + "}:lease"));
    }

    private static Election newElectionWithoutRedis(ProcessGroup processes, PostgresServer postgres) {
        var database = postgres.newDatabase();
        var stores = Map.of(
                "INCUMBENT_DATABASE_URL",
                database,
                "INCUMBENT_DATABASE_USERNAME",
                postgres.user(),
                "INCUMBENT_ELECTION_LEASE_STORE",
                "postgresql");
        return new Election("Incumbent, no Redis", createGroup(processes, PROGRAM, stores), _ -> leaseExpiry(database));
    }

    private static BenchGroup createGroup(ProcessGroup processes, Path program, Map<String, String> stores) {
        var environment = new HashMap<>(stores);
        environment.putAll(Map.of(
                "INCUMBENT_ELECTION_TTL", TTL_MILLIS + "ms",
                "INCUMBENT_ELECTION_RENEW_INTERVAL", "600ms",
                "INCUMBENT_ELECTION_CALL_TIMEOUT", "600ms",
                "INCUMBENT_ELECTION_MARGIN", "300ms",
                "INCUMBENT_ELECTION_DRAIN_TIMEOUT", "1s"));
        return new BenchGroup(processes, program, List.of(), environment);
    }

    /** Converts the expiry to the monotonic clock, which is possible because the server runs on this machine. */
    private static long leaseExpiry(String database) {
        try (var connection = PostgresServer.connect(database)) {
            var expiry = Sql.queryOne(
                    connection,
                    "SELECT expires_at FROM leadership_lease",
                    row -> Sql.optionalInstant(row, "expires_at").orElseThrow());
            return System.nanoTime() + Duration.between(Instant.now(), expiry).toNanos();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static BenchGroup createPeerGroup(ProcessGroup processes, String... arguments) {
        var command = new ArrayList<>(JVM_OPTIONS);
        command.add("Peer");
        command.addAll(List.of(arguments));
        return new BenchGroup(processes, JAVA, command, Map.of());
    }

    private static long leaseExpiry(RedisServer redis, String key) {
        return System.nanoTime() + 1_000_000 * redis.<Long>withClient(client -> client.pttl(key));
    }

    /** Starts ZooKeeper and returns its address. The tick time is short, because sessions expire only on a tick. */
    private static String startZooKeeper(ProcessGroup processes) throws IOException {
        var dataDirectory = processes.directory().resolve("zookeeper");
        int port = Ports.free();
        var settings = "tickTime=20\nmaxSessionTimeout=%d\nclientPortAddress=127.0.0.1\nclientPort=%d\ndataDir=%s\n"
                .formatted(TTL_MILLIS, port, dataDirectory);
        var file = Files.writeString(processes.directory().resolve("zoo.cfg"), settings);
        var command = new ArrayList<>(List.of(JAVA.toString()));
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("org.apache.zookeeper.server.ZooKeeperServerMain", file.toString()));
        processes.start(command, Map.of(), processes.directory().resolve("zookeeper.log"));
        return "127.0.0.1:" + port;
    }

    private static void run(List<Election> elections) throws IOException, InterruptedException {
        var order = new ArrayList<>(elections);
        for (int round = 0; round < 2 * ROUNDS; round++) {
            for (var election : elections) {
                election.group.start(PROCESSES - election.group.running().size());
            }
            for (var election : elections) {
                election.group.scaleTo(PROCESSES);
            }
            Thread.sleep(SETTLE_TIME);
            // Rotate the order, because the implementation that runs first competes for CPU with newly started
            // processes.
            Collections.rotate(order, round % 2);
            for (var election : order) {
                election.runRound(round % 2 == 1);
            }
        }
    }

    private static void printApplications(List<Election> applications) {
        System.out.printf("%nFrom application to application, in ms (p50, p95)%n%n");
        System.out.printf("%-20s %16s %24s%n", "", "graceful stop", "crash, from SIGKILL");
        for (var election : applications) {
            System.out.printf(
                    "%-20s %16s %24s%n",
                    election.name, formatPercentiles(election.handovers), formatPercentiles(election.totalCrashes));
        }
    }

    private static void printElections(List<Election> elections) {
        System.out.printf(
                "%nTime without a leader in ms (p50, p95), %d rounds, TTL %d ms, %s, %d CPUs, %s%n%n",
                ROUNDS,
                TTL_MILLIS,
                PROGRAM.getFileName(),
                Runtime.getRuntime().availableProcessors(),
                LocalDate.now(ZoneOffset.UTC));
        System.out.printf("%-20s %16s %24s %24s%n", "", "handover", "of which acquisition", "crash, after TTL expiry");
        for (var election : elections) {
            System.out.printf(
                    "%-20s %16s %24s %24s%n",
                    election.name,
                    formatPercentiles(election.handovers),
                    formatPercentiles(election.acquisitions),
                    formatPercentiles(election.crashes));
        }
    }

    private static String formatPercentiles(List<Double> values) {
        var sorted = values.stream().sorted().toList();
        return sorted.isEmpty()
                ? "-"
                : "%.1f, %.1f"
                        .formatted(
                                sorted.get(sorted.size() / 2), sorted.get((int) Math.ceil(0.95 * sorted.size()) - 1));
    }
}
