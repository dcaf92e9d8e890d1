package io.incumbent.process.cli;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that an invalid setting fails startup with a one-line error. Only one example of each kind of error is
 * tested here, because unit tests cover the individual messages.
 */
@NeedsProcesses
@Extended
class InvalidSettingsTest {

    private static InstanceCluster cluster;

    @BeforeAll
    static void open() throws IOException {
        cluster = InstanceCluster.of(InstanceCluster.unreachableStores());
    }

    @AfterAll
    static void close() throws IOException {
        cluster.close();
    }

    /**
     * The cases exercise different validation paths: two checks in bean constructors, a check in a background task,
     * and a check at the startup event.
     */
    @ParameterizedTest(name = "{0}={1}")
    @CsvSource({
        "INCUMBENT_POOL_INITIAL_SIZE, 18, incumbent.pool.max-size",
        "INCUMBENT_FENCE_LIMIT, 9s, incumbent.pool.statement-timeout",
        "INCUMBENT_SCHEDULES_REPORT_CRON, 0 25 * * *, incumbent.schedules.report.cron",
        "QUARKUS_HTTP_SSL_CERTIFICATE_FILES, tls.crt, quarkus.http.ssl.certificate"
    })
    void exitsWithOneLineError(String variable, String value, String key) throws Exception {
        assertThat(failedStartupOutput(Map.of(variable, value)))
                .singleElement(as(STRING))
                .contains(key);
    }

    @Test
    void suggestsCorrectionForUnknownVariable() throws Exception {
        exitsWithOneLineError("INCUMBENT_ELECTION_TLL", "5s", "INCUMBENT_ELECTION_TTL");
    }

    @Test
    void reportsPortThatIsAlreadyInUse() throws Exception {
        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var port = Integer.toString(occupied.getLocalPort());
            // The database setup runs while the ports are being opened and may also log, so keep only the startup
            // error.
            assertThat(failedStartupOutput(Map.of("QUARKUS_MANAGEMENT_PORT", port)))
                    .filteredOn(line -> line.startsWith("incumbent"))
                    .singleElement(as(STRING))
                    .contains(port, "quarkus.http.port", "quarkus.management.port");
        }
    }

    @Test
    void lastLineNamesCauseOfOtherFailure() throws Exception {
        assertThat(failedStartupOutput(Map.of("QUARKUS_TLS_TRUST_STORE_PEM_CERTS", "/missing/ca.crt")))
                .last(as(STRING))
                .startsWith("incumbent")
                .contains("/missing/ca.crt");
    }

    /** Starts an instance with the given environment, asserts that it exits with code 1, and returns its output. */
    private static List<String> failedStartupOutput(Map<String, String> environment) throws Exception {
        return cluster.execute(environment, 1).lines().toList();
    }
}
