package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.NeedsServers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
class ServiceMonitorTest {

    private static final String SELECTOR = "'app': 'orders', 'incumbent.io/service': 'leader'";
    private static final String PORT = "'name': 'http', 'targetPort': 3000";
    private static final String CONTROLLER = "endpointslice-controller.k8s.io";

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestApiServer api;

    private final LogCapture log = new LogCapture(ServiceMonitor.class);
    private final PausableLeadership leadership = new PausableLeadership(5);
    private long now;

    @BeforeEach
    void start() throws Exception {
        api = TestApiServer.start(directory);
        api.put("pods", "a", """
                {'metadata': {'labels': {'app': 'orders'}},
                 'spec': {'containers': [{'ports': [{'name': 'http', 'containerPort': 8080}]}],
                          'initContainers': [{'restartPolicy': 'Always', 'ports': [
                            {'name': 'http', 'containerPort': 3000}, {'name': 'web', 'containerPort': 3001}]}]}}""");
    }

    @AfterEach
    void stop() {
        log.close();
        api.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ENDPOINTSLICE | 'name': 'http', 'targetPort': 8080    |
            ENDPOINTSLICE | 'port': 80                            | port <unnamed>/TCP has no endpoint
            ENDPOINTSLICE | 'name': 'http', 'protocol': 'UDP'     | publishes only http/TCP, admin/TCP
            ENDPOINTSLICE | 'name': 'admin'                       | exposes Incumbent's management port 9000
            LABEL         | 'targetPort': 'web'                   |
            LABEL         | 'targetPort': 8080, 'protocol': 'UDP' |
            LABEL         | 'targetPort': 'http'                  | exposes Incumbent's API port 8080
            LABEL         | 'targetPort': 'grpc'                  | no container port grpc/TCP
            """)
    void checksPorts(Mode mode, String port, @Nullable String warning) throws Exception {
        putService(SELECTOR, port);

        assertWarning(monitor(mode), warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ENDPOINTSLICE | ""              | orders-leader-ipv4 |
            ENDPOINTSLICE | 'app': 'none'   | orders-leader-ipv4 |
            ENDPOINTSLICE | ""              | orders-x7k2p       | EndpointSlice orders-x7k2p sends traffic
            ENDPOINTSLICE | 'app': 'orders' | orders-x7k2p       | its selector also sends traffic to standbys
            LABEL         | 'app': 'orders' | orders-x7k2p       | Add incumbent.io/service=leader to its selector
            LABEL | 'app': 'x', 'incumbent.io/service': 'leader' | orders-x7k2p | this pod, which lacks app=x.
            """)
    void checksSelector(Mode mode, String selector, String slice, @Nullable String warning) throws Exception {
        putService(selector, PORT);
        putSlice(slice, CONTROLLER);

        assertWarning(monitor(mode), warning);
    }

    @ParameterizedTest
    @CsvSource({
        "ENDPOINTSLICE, orders-x7k2p, " + CONTROLLER + ", matches a pod that is not the leader",
        "LABEL, orders-leader-ipv4, incumbent.io, Delete the slice"
    })
    void toleratesEndpointOfAnotherModeDuringRollout(Mode mode, String slice, String manager, String warning)
            throws Exception {
        putService(SELECTOR, PORT);
        putSlice(slice, manager);
        var monitor = monitor(mode);
        leadership.becomeStandby();
        assertWarning(monitor, null);
        now += ServiceProblem.ROLLOUT_GRACE.toNanos();
        leadership.becomeLeader(6);
        assertWarning(monitor, null);

        now += ServiceProblem.ROLLOUT_GRACE.toNanos();

        assertWarning(monitor, warning);
    }

    @Test
    void repeatsWarningOnlyAfterProblemWasFixed() throws Exception {
        var monitor = monitor(Mode.ENDPOINTSLICE);
        assertWarning(monitor, "Create it, or correct incumbent.kubernetes.application-service");
        api.injectFaults(TestApiServer.status(500, "etcdserver: leader changed"));
        assertWarning(monitor, null);
        putService(SELECTOR, PORT);
        assertWarning(monitor, null);

        api.delete("services", "orders");

        assertWarning(monitor, "does not exist");
    }

    @Test
    void skipsChecksThatTheRoleDoesNotAllow() throws Exception {
        putService(SELECTOR, "'name': 'web'");
        api.injectPermanentFault("endpointslices", TestApiServer.status(403, "forbidden"));
        assertWarning(monitor(Mode.ENDPOINTSLICE), "has no endpoint");

        api.injectPermanentFault("services/orders", TestApiServer.status(403, "forbidden"));
        var monitor = monitor(Mode.ENDPOINTSLICE);

        assertWarning(monitor, null);
        assertThat(monitor.inspectAll()).isEqualTo(ServiceMonitor.FORBIDDEN_INTERVAL);
    }

    /** Runs three inspections, and expects exactly one new warning, or none for null. */
    private void assertWarning(ServiceMonitor monitor, @Nullable String expected) throws InterruptedException {
        int before = log.lines().size();
        for (int i = 0; i < 3; i++) {
            now += monitor.inspectAll().toNanos();
        }
        var lines = log.lines().stream()
                .skip(before)
                .filter(line -> !line.startsWith("DEBUG"))
                .toList();
        if (expected == null) {
            assertThat(lines).isEmpty();
        } else {
            assertThat(lines).singleElement().asString().contains("WARN", "service=orders", expected);
        }
    }

    private ServiceMonitor monitor(Mode mode) {
        var service = new RoutedService("orders", true, SlicePort.parseAll("", List.of("http=3000", "admin=9000")));
        var inspector = new ServiceInspector(
                api.client(),
                mode,
                new PodIdentity("shop", "a", "a"),
                service,
                Map.of(8080, "API", 9000, "management"));
        var loop = new Loops(() -> now, new SimpleMeterRegistry()).create("service-monitor", Work.CALLS_STORES);
        return new ServiceMonitor(List.of(inspector), leadership, loop, () -> now);
    }

    private void putService(String selector, String port) throws IOException {
        api.put("services", "orders", "{'spec': {'selector': {%s}, 'ports': [{%s}]}}".formatted(selector, port));
    }

    private void putSlice(String name, String manager) throws IOException {
        api.put("endpointslices", name, """
                {'metadata': {'labels': {'kubernetes.io/service-name': 'orders',
                                         'endpointslice.kubernetes.io/managed-by': '%s'}},
                 'endpoints': [{'targetRef': {'uid': 'b'}}]}""".formatted(manager));
    }
}
