package io.incumbent.process.routing;

import static io.incumbent.process.routing.StalledExchange.ABUSIVE;
import static io.incumbent.process.routing.StalledExchange.ORDINARY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.Slice;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.ProcessCpuTime;
import io.incumbent.process.ResidentMemory;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.SmallBufferNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fills the proxy to its request limit with connections that stall. The instances have the Helm chart's heap size for
 * their runtime, and exit if they run out of memory.
 */
@Extended
@NeedsProcesses
@NeedsRoot
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ProxyMemoryTest {

    private static final Pattern MAX_REQUESTS = Pattern.compile("maxRequests\\W+(\\d+)");

    enum Entry {
        LEADER,
        STANDBY
    }

    /** If there are both ordinary and abusive exchanges, the ordinary ones take half of the request limit. */
    record Round(String name, Entry entry, List<StalledExchange> exchanges) {

        @Override
        public String toString() {
            return name + " to the " + entry;
        }
    }

    private final List<InstanceProcess> instances = new ArrayList<>();
    private SmallBufferNetwork network;
    private StalledTraffic traffic;
    private InstanceCluster cluster;

    static List<Round> rounds() {
        // The JVM has twice the request limit and starts slowly, so all rounds would take too long there.
        if (!Slice.all() || InstanceCluster.ON_JVM) {
            return List.of(alone(StalledExchange.ROWS, Entry.LEADER), mixed(Entry.STANDBY));
        }
        var rounds = new ArrayList<Round>();
        for (var entry : Entry.values()) {
            rounds.add(mixed(entry));
            StalledExchange.ALL.forEach(exchange -> rounds.add(alone(exchange, entry)));
        }
        return List.copyOf(rounds);
    }

    private static Round alone(StalledExchange exchange, Entry entry) {
        return new Round(exchange.name(), entry, List.of(exchange));
    }

    private static Round mixed(Entry entry) {
        return new Round("mixed traffic", entry, StalledExchange.ALL);
    }

    @BeforeEach
    void createCluster() throws IOException {
        int applicationPort = Ports.free();
        network = new SmallBufferNetwork();
        traffic = new StalledTraffic(network, applicationPort);
        var postgres = PostgresServer.shared();
        var database = InstanceCluster.migratedDatabase(postgres)
                .replace(":" + postgres.port(), ":" + network.importPort(postgres.port()));
        // The lease can expire, so that long garbage collections would end the term.
        var environment = new HashMap<>(InstanceCluster.STALL_TOLERANT_TIMINGS);
        environment.put(InstanceCluster.LEASE_STORE, "postgresql");
        environment.put("INCUMBENT_DATABASE_URL", database + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS);
        environment.put("INCUMBENT_DATABASE_USERNAME", postgres.user());
        environment.put("INCUMBENT_PROXY_HOST", "127.0.0.1");
        environment.put("INCUMBENT_PROXY_TARGET", "http://127.0.0.1:" + applicationPort);
        environment.put("INCUMBENT_PROXY_WAIT_TIMEOUT", "2m");
        environment.put("JAVA_TOOL_OPTIONS", "-XX:+ExitOnOutOfMemoryError");
        cluster = InstanceCluster.of(environment, network.wrapper());
    }

    @AfterEach
    void close() throws IOException {
        try (var _ = network;
                var _ = traffic) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void stalledTrafficEndsNeitherProcessNorTerm(Round round) throws IOException {
        int leaderPort = startInstance();
        int port = round.entry() == Entry.LEADER ? leaderPort : startInstance();
        var leader = instances.getFirst();
        long term = cluster.leaderTerm(leader);

        fill(port, round.exchanges());

        for (var instance : instances) {
            System.out.printf(
                    "%s: the %s has %.0f open requests and a peak RSS of %.0f MiB (%.0f MiB in mapped files)%n",
                    round,
                    instance == leader ? "leader" : "standby",
                    openRequests(instance),
                    ResidentMemory.peakMegabytes(instance.pid()),
                    ResidentMemory.fileMegabytes(instance.pid()));
        }
        assertThat(traffic.evicted()).as("evicted ordinary transfers").isEmpty();
        assertThat(openRequests(leader)).isGreaterThanOrEqualTo(traffic.ordinaryRequests());
        awaitWhileAlive("all requests end").until(() -> {
            // A request that was still on its way opens a new connection to the application, which never responds.
            traffic.disconnect();
            return instances.stream().allMatch(it -> openRequests(it) == 0);
        });
        awaitStatus(port, 200);
        assertThat(cluster.leaderTerm(leader)).isEqualTo(term);
        assertThat(cluster.logs()).doesNotContain("OutOfDirectMemoryError", "java.lang.OutOfMemoryError", "LEAK:");
    }

    private void fill(int port, List<StalledExchange> exchanges) {
        int limit = requestLimit();
        var ordinary = exchanges.stream().filter(ORDINARY::contains).toList();
        var abusive = exchanges.stream().filter(ABUSIVE::contains).toList();
        int transfers = ordinary.isEmpty() ? 0 : abusive.isEmpty() ? limit : limit / 2;

        traffic.start(port, transfers, ordinary);
        awaitWhileAlive("the transfers begin")
                .until(() -> traffic.ordinaryRequests() == transfers
                        || !traffic.evicted().isEmpty());
        if (transfers < limit) {
            traffic.start(port, limit - transfers, abusive);
            awaitStall();
        } else if (traffic.evicted().isEmpty()) {
            awaitStatus(port, 503);
        }
        // The proxy accepts a quarter more connections than requests, and those take memory too.
        traffic.start(port, limit / 4, abusive.isEmpty() ? ABUSIVE : abusive);
        awaitStall();
    }

    private void awaitStall() {
        var previous = new AtomicLong(-1);
        awaitWhileAlive("all senders block")
                .during(Duration.ofMillis(300))
                .until(traffic::writes, writes -> previous.getAndSet(writes) == writes);
        var usage = new ArrayList<ProcessCpuTime>();
        awaitWhileAlive("the instances have processed their input")
                .pollInterval(Duration.ofMillis(200))
                .until(() -> {
                    boolean idle = !usage.isEmpty() && usage.stream().allMatch(it -> it.percent() < 5);
                    usage.clear();
                    instances.forEach(it -> usage.add(new ProcessCpuTime(it.pid())));
                    return idle;
                });
    }

    /** Returns the port of the instance's proxy, once it serves requests. */
    private int startInstance() throws IOException {
        int port = Ports.free();
        var settings = Map.of("INCUMBENT_PROXY_PORT", String.valueOf(port));
        var instance = InstanceCluster.ON_JVM ? cluster.run(settings) : cluster.run(settings, "-Xmx64m");
        instances.add(instance);
        network.exportPort(instance.httpPort());
        network.exportPort(instance.managementPort());
        instance.awaitLog("proxy listening");
        awaitStatus(port, 200);
        return port;
    }

    private int requestLimit() {
        return Integer.parseInt(MAX_REQUESTS
                .matcher(cluster.logs())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    private double openRequests(InstanceProcess instance) {
        return cluster.metric(instance, "incumbent_proxy_requests_open", "");
    }

    private void awaitStatus(int port, int status) {
        awaitWhileAlive("a short request gets " + status)
                .untilAsserted(() -> assertThat(traffic.probe(port)).startsWith("HTTP/1.1 " + status));
    }

    private ConditionFactory awaitWhileAlive(String condition) {
        return await(condition)
                .atMost(InstanceCluster.START_TIMEOUT)
                .failFast(() -> instances.forEach(
                        it -> assertThat(it.isAlive()).as(() -> it.logTail(5)).isTrue()));
    }
}
