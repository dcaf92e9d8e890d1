package io.incumbent.process.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.cli.TestCli;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Runs the example in the help of {@code incumbent observe}, with free ports in place of its fixed ones. */
@NeedsProcesses
@Extended
class ObserverExampleTest {

    private static final Pattern EXAMPLE = Pattern.compile("(?m)^ +((?:\\w+=\\S+ )*)incumbent (observe .*)$");
    private static final Pattern PORT = Pattern.compile("\\d+");

    @Test
    void startsWhileThePortsOfAnInstanceAreInUse() throws Exception {
        var example = EXAMPLE.matcher(TestCli.capture("observe", "--help").out())
                .results()
                .findFirst()
                .orElseThrow();
        assertThat(example.group()).doesNotContain("8080", "9000");
        var loopback = InetAddress.ofLiteral("127.0.0.1");
        try (var http = new ServerSocket(0, 1, loopback);
                var management = new ServerSocket(0, 1, loopback);
                var cluster = InstanceCluster.of(InstanceCluster.unreachableStores())) {
            var environment = new HashMap<String, String>();
            environment.put("QUARKUS_HTTP_PORT", Integer.toString(http.getLocalPort()));
            environment.put("QUARKUS_MANAGEMENT_PORT", Integer.toString(management.getLocalPort()));
            Pattern.compile("(\\w+)=(\\S+)")
                    .matcher(withFreePorts(example.group(1)))
                    .results()
                    .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
            var arguments = withFreePorts(example.group(2)).split(" ", -1);
            int pagePort = Integer.parseInt(arguments[arguments.length - 1]);
            int metricsPort = Integer.parseInt(environment.get("QUARKUS_MANAGEMENT_PORT"));
            assertThat(metricsPort).isNotEqualTo(management.getLocalPort());

            var observer = cluster.run(environment, arguments);

            Awaitility.await()
                    .atMost(InstanceCluster.START_TIMEOUT)
                    .untilAsserted(() -> assertThat(List.of(
                                    cluster.client().status(pagePort, "/access"),
                                    cluster.client().status(metricsPort, "/q/health/live")))
                            .as(() -> cluster.log(observer))
                            .containsOnly(200));
        }
    }

    private static String withFreePorts(String text) {
        return PORT.matcher(text).replaceAll(_ -> Integer.toString(Ports.free()));
    }
}
