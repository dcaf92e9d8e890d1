package io.incumbent.platform.database.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.agroal.api.configuration.AgroalDataSourceConfiguration.DataSourceImplementation;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that a database error is explained in one line that contains the configuration key, its value, the server's
 * message and the fix.
 */
@NeedsServers
class DatabaseErrorMessageTest {

    private static final String PASSWORD = "hunter2";

    private static PostgresServer server;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.start();
    }

    @AfterAll
    static void closeServer() {
        server.close();
    }

    @Test
    void namesUrlOfFailedLoginOrElseAllUrlsInUse() {
        var main = "jdbc:postgresql://main/db";
        var invalid = "postgres://app:hunter2/x@other/db";
        var settings = Map.of(
                "incumbent.database.url", main,
                "quarkus.datasource.jdbc.url", main,
                "quarkus.datasource.coordination.jdbc.url", main,
                "quarkus.datasource.verify.jdbc.url", invalid);
        var messages = new DatabaseErrorMessage(
                TestConfig.of(DatabaseConfig.class, settings),
                new SmallRyeConfigBuilder().withDefaultValues(settings).build());

        var failedLogin =
                catchThrowable(() -> new LoginDriver().connect(invalid, null).close());
        assertThat(messages.explain(failedLogin).text())
                .contains("key=quarkus.datasource.verify.jdbc.url value=(invalid) ")
                .doesNotContain("hunter2");
        assertThat(messages.explain(new TimeoutException()).text())
                .contains("key=incumbent.database.url,quarkus.datasource.verify.jdbc.url ");
    }

    @Test
    void explainsEachErrorWithKeyValueAndFix() {
        PostgresServer.execute(server.url(), "CREATE ROLE poor LOGIN");
        var url = server.newDatabase();

        assertThat(provokeError(server.url("missing"), "postgres").text())
                .startsWith("The database does not exist; retrying. Create it, or correct its name in the URL.")
                .contains(" key=incumbent.database.url value=" + server.url("missing") + " error=");
        assertThat(provokeError(url, "poor").text())
                .startsWith("The database user lacks required privileges")
                .contains(" key=incumbent.database.username value=poor error=");
        assertThat(provokeError(url, "nobody").text())
                .startsWith("PostgreSQL rejected the user")
                .contains(" key=incumbent.database.username value=nobody");
        assertThat(provokeError("jdbc:postgresql://no.such.host.invalid/x", "postgres"))
                .satisfies(explanation ->
                        assertThat(explanation.text()).startsWith("The PostgreSQL hostname cannot be resolved"))
                .returns(true, Explanation::isTransient);
    }

    @Test
    void omitsPasswordInUrlFromMessage() {
        var unreachable = provokeError("jdbc:postgresql://127.0.0.1:1/x?password=" + PASSWORD, "postgres");
        var invalidSslMode = provokeError(server.url() + "?password=" + PASSWORD + "&sslmode=nonsense", "postgres");

        assertThat(unreachable.text())
                .startsWith("PostgreSQL is unreachable; retrying. Check the host and port.")
                .contains(" key=incumbent.database.url value=jdbc:postgresql://127.0.0.1:1/x error=");
        assertThat(invalidSslMode.text()).contains("nonsense");
        assertThat(unreachable.text() + invalidSslMode.text()).doesNotContain(PASSWORD);
    }

    @Test
    void reportsWrongPasswordWithoutRevealingIt() {
        var explanation = explainState("28P01");

        assertThat(explanation.text())
                .isEqualTo("PostgreSQL authentication failed; retrying. Check the password and"
                        + " incumbent.database.username. A password in the URL takes precedence."
                        + " key=incumbent.database.password value=(hidden) error=\"no\" state=28P01");
    }

    @Test
    void redactedMessageOmitsConnectionDetails() {
        assertThat(explainState("08006").diagnosis().publicText())
                .isEqualTo("PostgreSQL is unreachable; retrying. Check the host and port (state=08006)");
        assertThat(explainState(null).diagnosis().publicText())
                .isEqualTo("PostgreSQL is unreachable; retrying. Check the host and port");
    }

    @Test
    void withoutRetryRemovesRetryNoticeFromMessage() {
        assertThat(explainState("08006").diagnosis().withoutRetry().text())
                .startsWith("PostgreSQL is unreachable. Check the host and port. key=");
    }

    @Test
    void reportsStandbyServerAsTransientError() {
        var standby = server.standby();
        var url = standby.url(server.url());

        for (var standbyUrl : List.of(url, url + "?targetServerType=primary")) {
            await().untilAsserted(() -> assertThat(provokeError(standbyUrl, "postgres"))
                    .returns(true, Explanation::isTransient)
                    .satisfies(explanation -> assertThat(explanation.text())
                            .startsWith("PostgreSQL is a standby or is read-only")
                            .contains(" key=incumbent.database.url")
                            .contains("Point the URL at the primary")));
        }
    }

    @Test
    void reportsClientTimeoutAsSlowResponse() {
        var url = "jdbc:postgresql://db/x";
        var timeouts = Stream.of(
                new IllegalStateException(new TimeoutException("no answer within 900 ms")),
                new SQLException("An I/O error occurred", "08006", new SocketTimeoutException("Read timed out")));

        assertThat(explain(url, "me", new IllegalStateException(new TimeoutException("ledger renewal timed out")))
                        .text())
                .contains("error=\"ledger renewal timed out\"")
                .doesNotContain("TimeoutException");
        assertThat(timeouts.map(timeout -> explain(url, "me", timeout))).allSatisfy(explanation -> {
            assertThat(explanation.text())
                    .startsWith("PostgreSQL did not respond in time")
                    .contains("a table may be locked");
            assertThat(explanation.isTransient()).isTrue();
        });
        assertThat(explain(
                                url,
                                "me",
                                new SQLException(
                                        "The connection attempt failed.", "08001", new SocketTimeoutException()))
                        .text())
                .startsWith("PostgreSQL is unreachable");
    }

    /**
     * When a connection attempt is interrupted, the driver reports only "something unusual has occurred" and asks for a
     * bug report.
     */
    @Test
    void reportsInterruptedConnectAsTimeout() throws Exception {
        try (var unresponsiveServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var url = "jdbc:postgresql://127.0.0.1:%d/x?loginTimeout=60".formatted(unresponsiveServer.getLocalPort());
            var connectTask = new FutureTask<>(() -> DriverManager.getConnection(url, "me", ""));
            var thread = Thread.ofVirtual().start(connectTask);
            try (var _ = unresponsiveServer.accept()) {
                thread.interrupt();

                assertThatThrownBy(connectTask::get)
                        .satisfies(error -> assertThat(
                                        explain(url, "me", (Exception) error).text())
                                .startsWith("PostgreSQL did not respond in time")
                                .contains("Interrupted while attempting to connect")
                                .doesNotContain("unusual"));
            }
        }
    }

    /** Server error messages can contain untrusted input, such as the value that caused the error. */
    @Test
    void sanitizesAndTruncatesServerMessage() {
        var explanation =
                explain("jdbc:postgresql://db/x", "me", new SQLException("no \r\u001b[1m" + "x".repeat(9000), "22P02"));

        assertThat(explanation.text()).hasSizeLessThan(1000).doesNotContain("\r", "\u001b");
    }

    @ParameterizedTest
    @CsvSource({
        "08006, true, unreachable",
        "57P03, true, starting up or shutting down",
        "57P01, true, starting up or shutting down",
        "53300, true, reached its connection limit",
        "55P03, true, did not respond in time",
        "57014, true, did not respond in time",
        "57P05, true, idle session",
        "25P03, true, idle session",
        "25P04, true, did not respond in time",
        "28P01, false, authentication failed",
        "28000, false, rejected the user",
        "3D000, false, does not exist",
        "3F000, false, cannot access any schema",
        "42501, false, lacks required privileges",
        "42P01, false, cannot find",
        "08P01, true, URL was rejected",
        "42P07, false, rejected a statement",
        "54000, false, rejected a statement",
        ", true, unreachable",
    })
    void distinguishesTransientFromPermanentErrors(
            @Nullable String state, boolean isTransient, String expectedMessage) {
        assertThat(explainState(state))
                .returns(isTransient, Explanation::isTransient)
                .satisfies(explanation -> assertThat(explanation.text()).contains(expectedMessage));
    }

    /** PostgreSQL does this if the client certificate has expired. */
    @Test
    void reportsConnectionThatIsClosedDuringHandshakeAsTlsFailure() {
        var error = new SQLException("SSL error: Broken pipe", "08006", new SocketException("Broken pipe"));

        assertThat(PostgresFailure.of(error)).isEqualTo(PostgresFailure.TLS_FAILED);
        assertThat(explain("jdbc:postgresql://db/x", "me", error))
                .returns(true, Explanation::isTransient)
                .satisfies(explanation -> assertThat(explanation.text()).contains("sslcert"));
    }

    @Test
    void explainsHowToRepairTermThatIsTooLarge() {
        var violation = new SQLException(
                "new row for relation \"leadership\" violates check constraint \"leadership_term_is_not_too_large\"",
                "23514");

        assertThat(explain("jdbc:postgresql://db/x", "me", violation).text())
                .contains("The next term would be too large", "DELETE FROM leadership_history", "DEL incumbent:");
    }

    @Test
    void doesNotReportPoolTimeoutAsNetworkError() throws SQLException {
        try (var pool = TestCoordinator.pool(server.url(), DataSourceImplementation.AGROAL, 1);
                var _ = pool.getConnection()) {
            assertThatThrownBy(pool::getConnection)
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(explain(server.url(), "postgres", e).text())
                                    .startsWith("Timed out waiting for a PostgreSQL connection")
                                    .contains(" key=incumbent.database.url"));
        }
    }

    @Test
    void doesNotReportNonSqlExceptionAsNetworkError() {
        assertThat(explain("jdbc:postgresql://db/x", "me", new IllegalStateException("two files for version 2")))
                .satisfies(explanation -> assertThat(explanation.text()).contains("cannot be used", "two files"))
                .returns(false, Explanation::isTransient);
    }

    private static Explanation explainState(@Nullable String state) {
        return explain("jdbc:postgresql://db/x", "me", new IllegalStateException(new SQLException("no", state)));
    }

    /** Connects, tries to create a table, and returns the explanation of the resulting error. */
    private static Explanation provokeError(String url, String user) {
        try (var connection = DriverManager.getConnection(url, user, "");
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE mine ()");
            throw new AssertionError("expected an SQLException");
        } catch (SQLException e) {
            return explain(url, user, e);
        }
    }

    private static Explanation explain(String url, String user, Exception error) {
        var errorMessage = errorMessageFor(url, user);
        return new Explanation(errorMessage.explain(error), errorMessage.isTransient(error));
    }

    private record Explanation(Diagnosis diagnosis, boolean isTransient) {
        String text() {
            return diagnosis.text();
        }
    }

    private static DatabaseErrorMessage errorMessageFor(String url, String user) {
        return DatabaseErrorMessages.of(TestConfig.of(
                DatabaseConfig.class,
                Map.of(
                        "incumbent.database.url",
                        url,
                        "incumbent.database.username",
                        user,
                        "incumbent.database.password",
                        PASSWORD)));
    }
}
