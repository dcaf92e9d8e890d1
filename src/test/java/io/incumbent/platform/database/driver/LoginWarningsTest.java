package io.incumbent.platform.database.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.database.driver.LoginWarnings.Source;
import io.incumbent.platform.logging.LogMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.SslMode;

class LoginWarningsTest {

    private static final String URL_KEY = "incumbent.database.url";

    /** The driver properties that the Helm chart sets. */
    private static final Map<String, String> CHART = Map.of("sslmode", "verify-full", "sslrootcert", "/chart/ca.crt");

    @ParameterizedTest
    @ValueSource(strings = {"", "?sslmode=require", "?sslmode=prefer", "?sslmode=verify-full"})
    void acceptsUrlThatLeavesVerificationToChart(String query) {
        assertThat(warnings("postgres://h/db" + query, CHART, Map.of("PGSSLMODE", "require")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sslmode=disable                                    | sslmode=disable overrides sslrootcert
            sslmode=verify-ca                                  | overrides the driver property sslmode=verify-full
            sslrootcert=/other.crt                             | overrides the driver property sslrootcert=/chart/ca.crt
            sslfactory=org.postgresql.ssl.NonValidatingFactory | sslfactory overrides sslrootcert, sslmode=verify-full
            sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory | sslfactory overrides sslrootcert for
            """)
    void namesBothSettingsIfUrlWeakensChart(String query, String expected) {
        assertThat(warnings("postgres://h/db?" + query, CHART, Map.of()))
                .anySatisfy(warning -> assertThat(warning).contains(expected, URL_KEY));
    }

    @Test
    void reportsSecurityParametersThatDriverIgnoresInJdbcUrl() {
        var url = "jdbc:postgresql://h/db?sslMode=verify-full&channel_binding=require&ssl=true&password=a&hunter2";

        assertThat(warnings(url, Map.of(), Map.of()))
                .singleElement()
                .asString()
                .endsWith("Did you mean sslmode? parameters=sslMode");
    }

    @Test
    void reportsLibpqNameThatDriverNameOverrides() {
        var url = "jdbc:postgresql://h/db?channelBinding=require&channel_binding=disable";
        assertThat(warnings(url, Map.of(), Map.of())).singleElement().asString().endsWith("=channel_binding");
    }

    @Test
    void doesNotNameParameterThatMayBePartOfPassword() {
        assertThat(warnings("postgres://h/db?schema=a&password=Tiger&Zebra=1", Map.of(), Map.of()))
                .singleElement()
                .asString()
                .endsWith("parameters=schema,***");
    }

    @Test
    void reportsLibpqVariablesThatWouldSecureConnection() {
        var environment = Map.of("PGSSLMODE", "verify-full", "PGCHANNELBINDING", "prefer");

        assertThat(warnings("postgres://h/db", Map.of(), environment))
                .singleElement()
                .asString()
                .contains("PGSSLMODE", "sslmode in " + URL_KEY);
    }

    @Test
    void reportsDataSourcesThatAreWeakerThanMainOne() {
        var main = new Source(URL_KEY, "postgres://h/db?channel_binding=require", CHART);
        var direct = new Source("incumbent.schema.direct-url", "postgres://direct/db", CHART);
        var withoutProperties = new Source(URL_KEY, main.url(), Map.of());

        assertThat(LoginWarnings.find(main, List.of(main, direct, withoutProperties), Map.of()))
                .map(LogMessage::text)
                .satisfiesExactly(
                        first -> assertThat(first).contains("direct-url does not inherit channelBinding=require"),
                        second -> assertThat(second).contains("sslmode=verify-full for only some data sources"));
    }

    @Test
    void requireInUriVerifiesAgainstDefaultCaFileAsLibpqDoes(@TempDir Path directory) throws Exception {
        var ca = directory.resolve("root.crt");
        var uri = "postgres://h/db?sslmode=require";
        assertThat(new LoginSettings(uri, new Properties(), ca).effectiveMode()).isEqualTo(SslMode.REQUIRE);

        Files.createFile(ca);

        assertThat(new LoginSettings(uri, new Properties(), ca).effectiveMode()).isEqualTo(SslMode.VERIFY_CA);
    }

    private static List<String> warnings(String url, Map<String, String> properties, Map<String, String> environment) {
        var source = new Source(URL_KEY, url, properties);
        return LoginWarnings.find(source, List.of(source, source), environment).stream()
                .map(LogMessage::text)
                .toList();
    }
}
