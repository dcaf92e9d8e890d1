package io.incumbent.platform.database.driver;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.incumbent.Extended;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.PoolerCheck;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs in to a real server with each kind of URL, credential source and TLS file. */
@NeedsServers
@NeedsOpenssl
@Extended
class LoginDriverTest {

    private static final String JDBC = "jdbc:postgresql://HOST/postgres?";
    private static final String VERIFIED = JDBC + "sslmode=verify-full&sslrootcert=DIR/ca.crt&user=client&";

    private static TlsPostgres postgres;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startServer(@TempDir Path certificates) throws IOException, InterruptedException {
        postgres = TlsPostgres.start(certificates);
        PostgresServer.execute(
                postgres.server().url(),
                "CREATE ROLE \"me@example\" LOGIN PASSWORD 'a+b$c/d e%'",
                "CREATE DATABASE \"my db+\"",
                "CREATE ROLE first LOGIN PASSWORD 'one'",
                "CREATE ROLE second LOGIN PASSWORD 'two'");
    }

    @AfterAll
    static void closeServer() {
        postgres.close();
    }

    @Test
    void logsInWithEncodedUri() throws SQLException {
        var uri = "postgres://me%40example:a+b$c%2Fd%20e%25@HOST/my%20db+?application_name=app&sslmode=require"
                + "&channel_binding=require&options=-c%20work_mem%3D5MB&connect_timeout=60&pgbouncer=true";

        assertThat(query(
                        uri,
                        Map.of("user", "ignored", "password", "ignored"),
                        "concat_ws(',', user, current_database(), current_setting('application_name'),"
                                + " current_setting('work_mem'))"))
                .isEqualTo("me@example,my db+,app,5MB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres://first:one@HOST/postgres", JDBC + "user=first&sslmode=require&password=one"})
    void ignoresLoginInUrlOnRequest(String url) throws SQLException {
        var credentials = new DatabaseCredentials(TestConfig.of(
                DatabaseConfig.class,
                Map.of(
                        "incumbent.database.username", "second",
                        "incumbent.database.password", "two",
                        "incumbent.database.ignore-url-credentials", "true")));

        assertThat(query(url, credentials.getCredentials(""), "user")).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stringtype=unspecified", "preferQueryMode=simple", "prepareThreshold=-1"})
    void keepsRoundTripInOneTransactionDespiteUrl(String parameter) throws SQLException {
        var server = PostgresServer.shared();
        var both = SqlStatement.of("""
                SELECT set_config('incumbent.test', :value, true); SELECT current_setting('incumbent.test')
                """).with("value", "set");
        try (var connection =
                new LoginDriver().connect(server.url() + "?user=" + server.user() + "&" + parameter, null)) {
            PoolerCheck.enableNamedStatements(connection);
            for (int i = 0; i < 10; i++) {
                assertThat(both.query(connection, row -> row.getString(1))).containsExactly("set");
            }
        }
    }

    @Test
    void ignoresCertificateInUrlOnlyIfAnotherIsConfigured() throws SQLException {
        var url = VERIFIED + "sslcert=DIR/rsa.crt&sslkey=DIR/rsa.key";
        var serial = "client_serial FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
        var login = new HashMap<>(Map.of("user", "client", LoginSettings.IGNORE_URL_CREDENTIALS, "true"));
        assertThat(query(url, login, serial)).isEqualTo("3");

        login.put("sslcert", postgres.directory().resolve("ec.crt").toString());
        login.put("sslkey", postgres.directory().resolve("ec.key").toString());
        assertThat(query(url, login, serial)).isEqualTo("2");
    }

    @Test
    void connectionDoesNotRevealPassword() throws SQLException {
        var uri = postgres.expand("postgres://first:one@HOST/postgres?sslmode=require");
        try (var connection = new LoginDriver().connect(uri, new Properties())) {
            assertThat(connection.getMetaData().getURL()).contains("/postgres?").doesNotContain("first", "=one");
        }
    }

    /** The driver logs this URL at DEBUG level. */
    @Test
    void driverUrlOmitsRestOfPasswordWithAmpersand() throws SQLException {
        var url = "jdbc:postgresql://h/a?dbname=b&password=Tiger&Zebra&Koala=1&connectTimeout=5";
        assertThat(new LoginSettings(url, new Properties()).address())
                .contains("dbname=b&connectTimeout=5")
                .doesNotContain("Tiger", "Zebra", "Koala");
    }

    @ParameterizedTest
    @CsvSource({"second, one", "first, two"})
    void logsInThroughoutRotationOfBothFiles(String interimUser, String interimPassword) throws Exception {
        var user = Files.writeString(directory.resolve("user"), "first\n");
        var password = Files.writeString(directory.resolve("password"), "one\n");
        var credentials = new DatabaseCredentials(TestConfig.of(
                DatabaseConfig.class,
                Map.of(
                        DatabaseCredentials.USERNAME_FILE, user.toString(),
                        DatabaseCredentials.PASSWORD_FILE, password.toString())));
        assertThat(query(JDBC, credentials.getCredentials(""), "user")).isEqualTo("first");

        Files.writeString(user, interimUser);
        Files.writeString(password, interimPassword);
        assertThat(query(JDBC, credentials.getCredentials(""), "user")).isEqualTo("first");

        Files.writeString(user, "second");
        Files.writeString(password, "two");
        assertThat(query(JDBC, credentials.getCredentials(""), "user")).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sslcert=DIR/rsa.crt&sslkey=DIR/rsa.key",
                "sslcert=DIR/rsa.crt&sslkey=DIR/rsa-pkcs8.key",
                "sslcert=DIR/ec.crt&sslkey=DIR/ec.key",
                "sslcert=DIR/ec.crt&sslkey=DIR/ec-pkcs8.key",
                "sslcert=DIR/ec.crt&sslkey=DIR/ec.key&sslmode=require",
                "sslcert=DIR/bundle.crt&sslkey=DIR/ec.key",
                "sslkey=DIR/unnamed.p12&sslpassword=secret",
                "sslcert=DIR/rsa.crt&sslkey=DIR/rsa.pk8",
                "sslcert=DIR/rsa.crt&sslkey=DIR/rsa.pk8&sslrootcert=DIR/ca.der",
                "sslkey=DIR/rsa.p12&sslpassword=secret",
            })
    void logsInWithClientCertificate(String parameters) throws SQLException {
        assertThat(query(VERIFIED + parameters, Map.of(), "user")).isEqualTo("client");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sslmode=require",
                "sslmode=require&sslrootcert=DIR/ca.crt&host=localhost",
                "sslmode=verify-ca&sslrootcert=DIR/ca.crt&host=localhost",
                "sslmode=verify-full&sslfactory=org.postgresql.ssl.NonValidatingFactory",
            })
    void verifiesOnlyWhatJdbcUrlRequests(String parameters) throws SQLException {
        assertThat(query(JDBC + parameters, Map.of("user", "postgres"), "user")).isEqualTo("postgres");
    }

    /** The last two columns are driver properties, which the Helm chart sets. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres://HOST/postgres?sslmode=require                      | verify-full | DIR/other-ca.crt
            postgres://HOST/postgres?sslmode=require                      | verify-full | system
            postgres://HOST/postgres?ssl=true                             | verify-ca   | DIR/other-ca.crt
            postgres://HOST/postgres?sslmode=prefer                       | verify-ca   | DIR/other-ca.crt
            jdbc:postgresql://HOST/postgres?sslmode=allow                 | verify-ca   | DIR/other-ca.crt
            jdbc:postgresql://HOST/postgres?sslmode=require&host=localhost | verify-full | DIR/ca.crt
            jdbc:postgresql://HOST/postgres?sslmode=require&sslrootcert=DIR/other-ca.crt | |
            postgres://HOST/postgres?sslrootcert=DIR/other-ca.crt         |             |
            """)
    void verifiesServerAgainstConfiguredCa(String url, @Nullable String mode, @Nullable String ca) {
        var properties = mode == null || ca == null
                ? Map.of("user", "postgres")
                : Map.of("user", "postgres", "sslmode", mode, "sslrootcert", postgres.expand(ca));

        assertThatThrownBy(() -> query(url, properties, "user"))
                .satisfies(error ->
                        assertThat(PostgresFailure.of(error)).isEqualTo(PostgresFailure.CERTIFICATE_UNTRUSTED));
    }

    /** An Ed25519 signature has no hash function, so the certificate cannot be bound to the login. */
    @Test
    void enforcesChannelBindingWithEd25519Certificate() throws Exception {
        try (var server = TlsPostgres.start(directory, "ed25519")) {
            PostgresServer.execute(server.server().url(), "CREATE ROLE app LOGIN PASSWORD 'one'");
            var uri = server.expand("postgres://app:one@HOST/postgres?sslmode=require");

            assertThatThrownBy(() -> query(uri + "&channel_binding=require", Map.of(), "user"))
                    .satisfies(error -> assertThat(explain(uri, error)).contains("RSA or ECDSA"));
            assertThat(query(uri, Map.of(), "user")).isEqualTo("app");
        }
    }

    @Test
    void ignoresLineEndingOfUsername() throws SQLException {
        var credentials = new DatabaseCredentials(TestConfig.of(
                DatabaseConfig.class,
                Map.of("incumbent.database.username", "first\r", "incumbent.database.password", "one")));

        assertThat(query(JDBC, credentials.getCredentials(""), "user")).isEqualTo("first");
    }

    @Test
    void usesRotatedCertificateAndKeepsOldOneUntilItsKeyIsReplaced() throws Exception {
        var certificate = Files.copy(postgres.directory().resolve("ec.crt"), directory.resolve("tls.crt"));
        var key = Files.copy(postgres.directory().resolve("ec.key"), directory.resolve("tls.key"));
        var files = Map.of("sslcert", certificate.toString(), "sslkey", key.toString());
        var serial = "client_serial FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
        assertThat(query(VERIFIED, files, serial)).isEqualTo("2");

        Files.copy(postgres.directory().resolve("rsa.crt"), certificate, REPLACE_EXISTING);
        assertThat(query(VERIFIED, files, serial)).isEqualTo("2");

        Files.copy(postgres.directory().resolve("rsa.key"), key, REPLACE_EXISTING);
        assertThat(query(VERIFIED, files, serial)).isEqualTo("3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sslrootcert=DIR/other-ca.crt                    | CERTIFICATE_UNTRUSTED | Set sslrootcert
            sslrootcert=system                              | CERTIFICATE_UNTRUSTED | Set sslrootcert
            host=localhost                                  | CERTIFICATE_UNTRUSTED | hostname that matches
            sslrootcert=system&sslmode=verify-ca            | TLS_FAILED            | set sslmode=verify-full
            sslrootcert=DIR/missing.crt                     | TLS_FAILED            | missing.crt
            sslrootcert=DIR/hba                             | TLS_FAILED            | name valid files
            sslcert=DIR/ec.crt&sslkey=DIR/missing.key       | TLS_FAILED            | sslkey
            sslcert=DIR/missing.crt&sslkey=DIR/ec.key       | TLS_FAILED            | sslcert
            sslcert=DIR/ec.crt&sslkey=DIR/missing.pk8       | TLS_FAILED            | sslkey
            sslcert=DIR/ec.crt&sslkey=DIR/rsa.key           | TLS_FAILED            | does not belong
            sslcert=DIR/rsa.crt&sslkey=DIR/encrypted.key    | TLS_FAILED            | openssl pkey
            sslkey=DIR/rsa.p12&sslpassword=hunter2          | TLS_FAILED            | sslkey
            ApplicationName=no-certificate                  | TLS_FAILED            | Set sslcert and sslkey
            sslmode=disable                                 | USER_REFUSED          | if the server requires TLS
            sslmode=disable&channelBinding=require&user=first&password=hunter2 | TLS_FAILED | Channel binding
            sslmode=disable&channel_binding=require&user=first&password=one | TLS_FAILED | Channel binding
            require_auth=md5&user=first&password=one        | URL_REFUSED           | require_auth allows
            gssencmode=require&user=first&password=one      | URL_REFUSED           | Enable GSSAPI encryption
            gssEncMode=require&user=first&password=one      | URL_REFUSED           | Enable GSSAPI encryption
            sslmode=nonsense                                | URL_REFUSED           | Correct the URL
            targetServerType=nonsense                       | URL_REFUSED           | Correct the URL
            sslfactory=no.such.Factory                      | URL_REFUSED           | Correct the URL
            user=first&password=                            | PASSWORD_MISSING      | incumbent.database.password
            user=first&password=hunter2%0A                  | PASSWORD_REFUSED      | trailing whitespace
            """)
    void explainsLoginFailure(String parameters, PostgresFailure kind, String advice) {
        var error = catchThrowableOfType(SQLException.class, () -> query(VERIFIED + parameters, Map.of(), "user"));
        var message = explain(postgres.expand(VERIFIED + parameters), error);

        assertThat(PostgresFailure.of(error)).as(message).isEqualTo(kind);
        assertThat(message).contains(advice).doesNotContain("host and port", "hunter2");
    }

    @Test
    void namesUrlAsSourceOfRejectedPassword() {
        var uri = postgres.expand("postgres://first:hunter2 x@HOST/postgres");

        assertThatThrownBy(() -> query(uri, Map.of(), "user"))
                .satisfies(error -> assertThat(explain(uri, error))
                        .contains("authentication failed", "key=incumbent.database.url ")
                        .doesNotContain("hunter2", "whitespace"));
    }

    @ParameterizedTest
    @CsvSource({
        "SASL authentication failed, Check the password",
        "no such database: app, add it to the connection pooler",
        "no more connections allowed (max_client_conn), Increase max_client_conn",
        "SSL required, Set sslmode",
        "unsupported startup parameter: search_path, ignore_startup_parameters",
    })
    void explainsPgBouncerError(String message, String advice) {
        assertThat(explain("postgres://pooler/app", new SQLException("FATAL: " + message, "08P01")))
                .contains(advice);
    }

    private static String explain(String url, Throwable error) {
        return DatabaseErrorMessages.of(TestConfig.of(DatabaseConfig.class, Map.of("incumbent.database.url", url)))
                .explain(error)
                .text();
    }

    private static String query(String url, Map<String, String> defaults, String expression) throws SQLException {
        var properties = new Properties();
        properties.putAll(defaults);
        properties.setProperty("sslResponseTimeout", "60000");
        properties.setProperty("connectTimeout", "60");
        try (var connection = new LoginDriver().connect(postgres.expand(url), properties);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT " + expression)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
