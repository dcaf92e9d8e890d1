package io.incumbent.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** The instances of one test, in their own election group. Closing the cluster kills them and deletes their logs. */
public final class InstanceCluster implements AutoCloseable {

    /** The startup timeout. It is generous, because three instances normally start within a few seconds. */
    public static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    public static final Duration TTL = Duration.ofSeconds(3);

    /**
     * Short timings for an instance whose lease must expire. On a busy machine, that instance can lose leadership at
     * any time, which the test must tolerate.
     */
    public static final Map<String, String> FAST_TIMINGS = Map.of(
            "INCUMBENT_ELECTION_TTL", TTL.toString(),
            "INCUMBENT_ELECTION_RENEW_INTERVAL", "900ms",
            "INCUMBENT_ELECTION_MARGIN", "300ms",
            "INCUMBENT_ELECTION_CALL_TIMEOUT", "900ms",
            "INCUMBENT_ELECTION_DRAIN_TIMEOUT", "1s");

    /** The default timings with a longer call timeout. Leadership survives a stall of up to five seconds. */
    public static final Map<String, String> STALL_TOLERANT_TIMINGS = Map.of("INCUMBENT_ELECTION_CALL_TIMEOUT", "3s");

    /**
     * Timings under which leadership cannot lapse, because the TTL is longer than any wait in a test. Use them unless
     * the test needs this instance's lease to expire.
     */
    public static final Map<String, String> STABLE_TIMINGS = Map.of(
            "INCUMBENT_ELECTION_TTL", "10m",
            "INCUMBENT_ELECTION_RENEW_INTERVAL", "5s",
            "INCUMBENT_ELECTION_CALL_TIMEOUT", "5s",
            "INCUMBENT_FENCE_LIMIT", "8s",
            "INCUMBENT_QUERY_TIMEOUT", "8s");

    /**
     * Like {@link #STABLE_TIMINGS}, for tests that wait for renewals or retries. A single store call can time out on a
     * busy machine, so the TTL is long enough for many retries but lets a lease expire if its release fails.
     */
    public static final Map<String, String> FREQUENT_RENEWALS = withOverrides(
            STABLE_TIMINGS,
            Map.of(
                    "INCUMBENT_ELECTION_TTL",
                    "30s",
                    "INCUMBENT_ELECTION_RENEW_INTERVAL",
                    "1s",
                    "INCUMBENT_ELECTION_CALL_TIMEOUT",
                    "1s"));

    /** JDBC URL parameters for tests that must not fail because a single login is slow on a busy machine. */
    public static final String LONG_LOGIN_TIMEOUTS =
            "connectTimeout=30&socketTimeout=30&loginTimeout=30&sslResponseTimeout=30000";

    /** The variable that selects the lease store. */
    public static final String LEASE_STORE = "INCUMBENT_ELECTION_LEASE_STORE";

    /** The native binary if one is configured, and the JAR otherwise. */
    public static final Path PROGRAM = Path.of(System.getProperty(
            "incumbent.binary", System.getProperty("incumbent.jar", "target/quarkus-app/quarkus-run.jar")));

    public static final boolean ON_JVM = PROGRAM.toString().endsWith(".jar");

    private final ProcessGroup processes;
    private final Map<String, String> environment;
    private final List<InstanceProcess> instances = new CopyOnWriteArrayList<>();
    private final Map<InstanceProcess, Path> logs = new ConcurrentHashMap<>();
    private final LeadershipClient client = new LeadershipClient(Duration.ofSeconds(20));
    private final List<String> wrapper;
    private Path program = PROGRAM;

    private InstanceCluster(Map<String, String> environment, List<String> wrapper) throws IOException {
        this.environment = environment;
        this.wrapper = wrapper;
        this.processes = ProcessGroup.named("incumbent-cluster").open();
    }

    /** Creates a cluster with no instances. */
    public static InstanceCluster of(Map<String, String> environment) throws IOException {
        return of(environment, List.of());
    }

    /**
     * Creates a cluster with no instances.
     *
     * @param wrapper a command prefix, such as {@code unshare}, through which each process is started
     */
    public static InstanceCluster of(Map<String, String> environment, List<String> wrapper) throws IOException {
        var merged = new HashMap<>(environment);
        merged.putIfAbsent("INCUMBENT_ELECTION_GROUP", "g" + UUID.randomUUID());
        return new InstanceCluster(merged, wrapper);
    }

    /** Creates a cluster whose processes have a group only if their own settings or arguments name one. */
    public static InstanceCluster withoutGroup(Map<String, String> environment) throws IOException {
        return new InstanceCluster(environment, List.of());
    }

    /** Creates a cluster with the {@link #stableEnvironment} and its own migrated database on the shared server. */
    public static InstanceCluster stable(RedisServer redis, Map<String, String> settings, String... wrapper)
            throws IOException {
        var postgres = PostgresServer.shared();
        return of(
                withOverrides(stableEnvironment(postgres, migratedDatabase(postgres), redis), settings),
                List.of(wrapper));
    }

    /** Creates a database whose schema an instance recognizes as current, which saves it the migration. */
    public static String migratedDatabase(PostgresServer postgres) {
        var url = postgres.migratedDatabase();
        PostgresServer.execute(url, "ALTER TABLE IF EXISTS flyway_schema_history RENAME TO incumbent_schema_history");
        return url;
    }

    /** Returns the environment variables that point an instance at the given stores. */
    public static Map<String, String> storeEnvironment(PostgresServer postgres, String database, RedisServer redis) {
        return Map.of(
                "INCUMBENT_DATABASE_URL", database,
                "INCUMBENT_DATABASE_USERNAME", postgres.user(),
                "INCUMBENT_REDIS_HOSTS", redis.url());
    }

    /** Points an instance at closed ports, so that it cannot reach a developer's stores on the default ports. */
    public static Map<String, String> unreachableStores() {
        return Map.of(
                "INCUMBENT_DATABASE_URL",
                "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/incumbent",
                "INCUMBENT_REDIS_HOSTS",
                "redis://127.0.0.1:" + Ports.free());
    }

    /** Like {@link #storeEnvironment}, but with {@link #STABLE_TIMINGS} and {@link #LONG_LOGIN_TIMEOUTS}. */
    public static Map<String, String> stableEnvironment(PostgresServer postgres, String database, RedisServer redis) {
        return withOverrides(STABLE_TIMINGS, storeEnvironment(postgres, database + "?" + LONG_LOGIN_TIMEOUTS, redis));
    }

    public static Map<String, String> withOverrides(Map<String, String> base, Map<String, String> overrides) {
        var merged = new HashMap<>(base);
        merged.putAll(overrides);
        return Map.copyOf(merged);
    }

    /** Sets the executable for processes that are started from now on. */
    public void useProgram(Path executable) {
        program = executable;
    }

    public String group() {
        return setting("INCUMBENT_ELECTION_GROUP");
    }

    /** Returns the value of an environment variable that all instances share. */
    public String setting(String name) {
        return environment.getOrDefault(name, "");
    }

    public InstanceProcess start() throws IOException {
        return start(Map.of());
    }

    public InstanceProcess start(Map<String, String> overrides) throws IOException {
        return start(overrides, Ports.free());
    }

    public InstanceProcess start(Map<String, String> overrides, int httpPort) throws IOException {
        var instance = launch(overrides, httpPort, List.of());
        instances.add(instance);
        return instance;
    }

    /** Runs {@code incumbent <arguments>}. The process is not tracked as a member of the cluster. */
    public InstanceProcess run(Map<String, String> overrides, String... arguments) throws IOException {
        return launch(overrides, Ports.free(), List.of(arguments));
    }

    /** Runs a command to completion, asserts its exit code, and returns its output. */
    public String execute(Map<String, String> overrides, int exitCode, String... arguments) throws IOException {
        var command = run(overrides, arguments);
        assertThat(command.awaitExit()).as(() -> log(command)).isEqualTo(exitCode);
        return log(command);
    }

    /** Queries the cluster's database. The columns of each row are separated by spaces. */
    public List<String> rows(String query) {
        return LeadershipStoreFixture.rows(setting("INCUMBENT_DATABASE_URL"), query);
    }

    public void awaitRows(String query, String... expected) {
        Awaitility.await(query)
                .atMost(START_TIMEOUT)
                .untilAsserted(() -> assertThat(rows(query)).as(this::logs).containsExactly(expected));
    }

    /** Waits until the given number of standbys could take over. They need not serve HTTP. */
    public void awaitStandbys(int count) {
        awaitRows(
                "SELECT count(*) FROM instances WHERE may_take_over AND group_name = '" + group() + "'",
                Integer.toString(count));
    }

    public void awaitLeadership(InstanceProcess instance) {
        Awaitility.await("the instance is the leader")
                .atMost(START_TIMEOUT)
                .untilAsserted(() -> assertThat(isLeader(instance))
                        .as(() -> describe(instance) + "\n" + logs())
                        .isTrue());
    }

    /** The log of an instance that has died or is waiting shows nothing, so a failed wait also needs its state. */
    private String describe(InstanceProcess instance) {
        if (!instance.isAlive()) {
            return "The instance has exited with code " + instance.exit().join();
        }
        return client.getJson(instance.httpPort(), "/leadership")
                .map(view -> "The instance reports " + view)
                .orElse("The instance does not respond");
    }

    /** Waits until renewals have extended the leadership validity period the given number of times. */
    public void awaitRenewals(InstanceProcess leader, int count) {
        var previous = new AtomicReference<>(Double.MAX_VALUE);
        for (int i = 0; i < count; i++) {
            Awaitility.await("a renewal")
                    .atMost(START_TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> metric(leader, "incumbent_trust_seconds", ""), now -> now > previous.getAndSet(now));
        }
    }

    public double metric(InstanceProcess instance, String name, String label) {
        return client.metric(instance.managementPort(), name, label);
    }

    public String id(InstanceProcess instance) {
        return awaitView(instance).instance();
    }

    /** Sends SIGKILL to the instance and removes it from the cluster. */
    public void kill(InstanceProcess instance) {
        instances.remove(instance);
        instance.kill();
    }

    /** Replaces instances that have exited, grows the cluster to the given size, and returns its leader. */
    public InstanceProcess scaleAndAwaitLeader(int size) throws IOException {
        instances.removeIf(instance -> !instance.isAlive());
        while (instances.size() < size) {
            start();
        }
        return awaitLeader();
    }

    private InstanceProcess launch(Map<String, String> overrides, int httpPort, List<String> arguments)
            throws IOException {
        var log = processes.directory().resolve("process-" + logs.size() + ".log");
        var merged = withOverrides(environment, overrides);
        var launch = new InstanceProcess.Launch(program, httpPort, Ports.free(), merged, log, arguments, wrapper);
        var process = InstanceProcess.start(processes, launch);
        logs.put(process, log);
        return process;
    }

    /** Returns everything that the process has written to stdout and stderr. */
    public String log(InstanceProcess instance) {
        try {
            var log = Optional.ofNullable(logs.get(instance)).orElseThrow();
            // Decode leniently, because a killed process may stop in the middle of a character.
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the output of all processes, including those that have exited. */
    public String logs() {
        return logs.keySet().stream().map(this::log).collect(Collectors.joining("\n--\n"));
    }

    public LeadershipClient client() {
        return client;
    }

    public Optional<LeadershipView> view(InstanceProcess instance) {
        return instance.isPaused() ? Optional.empty() : client.leadership(instance.httpPort());
    }

    public boolean isLeader(InstanceProcess instance) {
        return view(instance).filter(LeadershipView::isLeader).isPresent();
    }

    /** Returns the instance's first response. A request is repeated only if it gets no response in time. */
    public LeadershipView awaitView(InstanceProcess instance) {
        return Awaitility.await("the instance responds")
                .atMost(START_TIMEOUT)
                .pollInSameThread()
                .until(() -> view(instance), Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the instance's term if it reports that it is the leader. */
    public Optional<Long> term(InstanceProcess instance) {
        return view(instance)
                .filter(LeadershipView::isLeader)
                .map(view -> view.term().orElseThrow());
    }

    /** Asserts that the instance is the leader, without waiting for it to become one, and returns its term. */
    public long leaderTerm(InstanceProcess instance) {
        var view = awaitView(instance);
        assertThat(view.isLeader()).as(() -> view + "\n" + instance.logTail(8)).isTrue();
        return view.term().orElseThrow();
    }

    public List<InstanceProcess> instances() {
        return List.copyOf(instances);
    }

    public List<InstanceProcess> leaders() {
        return instances.stream()
                .filter(InstanceProcess::isAlive)
                .filter(this::isLeader)
                .toList();
    }

    public List<InstanceProcess> others(InstanceProcess excluded) {
        return instances.stream().filter(instance -> instance != excluded).toList();
    }

    /** Waits until all instances are registered and exactly one is the leader, and returns that one. */
    public InstanceProcess awaitLeader() {
        var leader = new AtomicReference<InstanceProcess>();
        Awaitility.await("a leader and registered standbys")
                .atMost(START_TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> {
                    assertThat(instances)
                            .as(this::logTails)
                            .allMatch(instance ->
                                    client.status(instance.managementPort(), "/q/health/group/instance") == 200);
                    var leaders = leaders();
                    assertThat(leaders).as(this::logTails).hasSize(1);
                    leader.set(leaders.getFirst());
                });
        return requireNonNull(leader.get());
    }

    /**
     * Returns the latest terms, newest first. Retries until the instance returns the requested number of terms, because
     * a single query can time out on a busy machine.
     */
    public List<HistoryRow> awaitHistory(InstanceProcess instance, int terms) {
        return Awaitility.await("the history")
                .atMost(START_TIMEOUT)
                .pollInSameThread()
                .until(() -> client.history(instance.httpPort(), terms), history -> history.size() == terms);
    }

    public String logTails() {
        return instances.stream().map(instance -> instance.logTail(15)).collect(Collectors.joining("\n--\n"));
    }

    @Override
    public void close() throws IOException {
        for (var process : logs.keySet()) {
            if (process.isAlive()) {
                process.kill();
            }
        }
        client.close();
        processes.close();
    }
}
