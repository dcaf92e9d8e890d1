package io.incumbent.process.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code incumbent smoke-test settings}, with one socket that stands in for every server. */
@NeedsProcesses
@Extended
class SettingsTestCommandTest {

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private final String address = "127.0.0.1:" + server.getLocalPort();

    @AutoClose
    private final InstanceCluster cluster = InstanceCluster.of(Map.of(
            "INCUMBENT_DATABASE_URL", "jdbc:postgresql://" + address + "/incumbent",
            "INCUMBENT_REDIS_HOSTS", "redis://" + address,
            "INCUMBENT_DISPATCH_URL", "http://" + address));

    SettingsTestCommandTest() throws IOException {}

    @Test
    void passesWithoutOpeningAConnection() throws Exception {
        var output = cluster.execute(Map.of("INCUMBENT_POOL_INITIAL_SIZE", "2"), 0, "smoke-test", "settings");

        assertThat(output).contains("passed: settings: all settings are valid");
        server.setSoTimeout(1); // The process has exited, so any connection would be in the backlog.
        assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
    }

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource({
        "INCUMBENT_ELECTION_TLL, 5s, INCUMBENT_ELECTION_TTL",
        "INCUMBENT_ELECTION_TTL, 1ms, incumbent.election.ttl",
        "INCUMBENT_SOURCES_SHOP_SCHEME, stripe, incumbent.sources.shop.secret",
        "INCUMBENT_ACCESS_OPERATORS_FILE, /mistyped/token, incumbent.access.operators-file",
        "QUARKUS_HTTP_SSL_CERTIFICATE_FILES, tls.crt, quarkus.http.ssl.certificate"
    })
    void failsIfAnInstanceWouldNotStart(String variable, String value, String key) throws Exception {
        var settings = Map.of(variable, value, "SMOKE_TEST_OPTIONAL", "INCUMBENT_DATABASE_URL,/mist");

        assertThat(cluster.execute(settings, 1, "smoke-test", "settings")).contains(key);
    }

    @Test
    void passesIfTheUpgradeMayStillProvideAnInput() throws Exception {
        var settings = Map.of(
                "INCUMBENT_ACCESS_OPERATORS_FILE", "/operators/token",
                "INCUMBENT_SOURCES_SHOP_SCHEME", "stripe",
                "SMOKE_TEST_OPTIONAL", "INCUMBENT_SOURCES_SHOP_SECRET,/operators,/unused");

        assertThat(cluster.execute(settings, 0, "smoke-test", "settings"))
                .contains("before the upgrade: /operators/token, INCUMBENT_SOURCES_SHOP_SECRET");
    }
}
