package io.incumbent.platform.database.connection;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.database.driver.LoginDriver;
import io.incumbent.stores.DriverSocketFactory;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a multi-host JDBC URL whose first host accepts connections but never responds. Every pool must fail over to the
 * second host.
 */
@NeedsServers
@Extended
class SilentHostTest {

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @CsvSource({
        "'', ''",
        "coordination., ''",
        "verify., ''",
        "setup., ''",
        "'', ?sslmode=disable", // without TLS, the driver waits for a different response
        "coordination., ?sslmode=disable",
        "verify., ?sslmode=disable",
        "setup., ?sslmode=disable",
        "verify., ?socketTimeout=30",
    })
    void failsOverToNextHost(String pool, String parameters) throws IOException, SQLException {
        var server = PostgresServer.shared();
        try (var unresponsiveHost = new TcpProxy(server.port())) {
            unresponsiveHost.setBlackhole(true);
            var url = server.url().replace("//", "//127.0.0.1:" + unresponsiveHost.port() + ",") + parameters;
            try (var connection = new LoginDriver().connect(url, loadDriverProperties(pool))) {
                assertThat(connection.isValid(1)).isTrue();
            }
            assertThat(unresponsiveHost.blackholedConnections()).isPositive();
        }
    }

    @Test
    void returnsToPrimaryAfterFailedLogin() throws IOException, SQLException {
        var properties = loadDriverProperties("verify.");
        int firstPort = Ports.free();
        try (var primary = proxy(Ports.free())) {
            var url = urlWithLongTimeouts(firstPort, primary.port());
            new LoginDriver().connect(url, properties).close();
            try (var silent = proxy(firstPort)) {
                silent.setBlackhole(true);
                assertThatThrownBy(() -> new LoginDriver().connect(url + "&user=unknown", properties))
                        .isInstanceOf(SQLException.class);

                new LoginDriver().connect(url, properties).close();

                assertThat(silent.blackholedConnections()).isZero();
            }
        }
    }

    /** The election interrupts a login after the call timeout, which is before the host's own timeout. */
    @Test
    void triesNextHostAfterAbandonedLogin() throws Exception {
        var properties = loadDriverProperties("verify.");
        try (var silent = proxy(Ports.free());
                var primary = proxy(Ports.free())) {
            silent.setBlackhole(true);
            var url = urlWithLongTimeouts(silent.port(), primary.port());
            var login = Thread.startVirtualThread(() -> {
                var _ = catchThrowable(() -> new LoginDriver().connect(url, properties));
            });
            await().until(() -> silent.blackholedConnections() == 1);
            login.interrupt();
            login.join();

            new LoginDriver().connect(url, properties).close();

            assertThat(silent.blackholedConnections()).isOne();
        }
    }

    /** The outcome of a login is remembered for the whole JVM, so the port must not have been used before. */
    private static TcpProxy proxy(int port) {
        return new TcpProxy(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                PostgresServer.shared().port());
    }

    private static String urlWithLongTimeouts(int firstPort, int secondPort) {
        return "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres".formatted(firstPort, secondPort)
                + "?sslmode=disable&connectTimeout=30&socketTimeout=30&loginTimeout=30";
    }

    /** The driver alone would leave the second host one millisecond to accept the connection. */
    @Test
    void givesEachHostItsOwnConnectTimeout() throws IOException, SQLException {
        var url = PostgresServer.shared().url().replace("//", "//127.0.0.1:" + DistantNetwork.DEAD_PORT + ",")
                + "?sslmode=disable&socketFactory=" + DistantNetwork.class.getName();

        for (int login = 0; login < 2; login++) {
            new LoginDriver().connect(url, loadDriverProperties("verify.")).close();
        }

        assertThat(DistantNetwork.LOST_ATTEMPTS).as("a failed host is skipped").hasValue(1);
    }

    /** Simulates a network on which connecting takes time, and on which all packets to one port are lost. */
    public static final class DistantNetwork extends DriverSocketFactory {

        /** No other test may use this port, because the driver remembers failed hosts for the whole JVM. */
        static final int DEAD_PORT = Ports.free();

        static final AtomicInteger LOST_ATTEMPTS = new AtomicInteger();

        private static final int ROUND_TRIP_MILLIS = 5;

        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public void connect(SocketAddress address, int timeoutMillis) throws IOException {
                    if (((InetSocketAddress) address).getPort() == DEAD_PORT) {
                        LOST_ATTEMPTS.incrementAndGet();
                        await().pollDelay(timeoutMillis, MILLISECONDS).until(() -> true);
                    } else if (timeoutMillis > ROUND_TRIP_MILLIS) {
                        super.connect(address, timeoutMillis);
                        return;
                    }
                    throw new SocketTimeoutException("Connect timed out");
                }
            };
        }
    }

    private static Properties loadDriverProperties(String pool) throws IOException {
        var applicationProperties = new Properties();
        try (var file = Files.newBufferedReader(Path.of("src/main/resources/application.properties"))) {
            applicationProperties.load(file);
        }
        var prefix = "quarkus.datasource." + pool + "jdbc.additional-jdbc-properties.";
        var driverProperties = new Properties();
        applicationProperties.stringPropertyNames().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> driverProperties.setProperty(
                        key.substring(prefix.length()), applicationProperties.getProperty(key)));
        driverProperties.setProperty("user", PostgresServer.USER);
        return driverProperties;
    }
}
