package io.incumbent.platform.database.driver;

import io.incumbent.platform.config.DataSourceUrl;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.quarkus.agroal.runtime.DataSourcesJdbcRuntimeConfig;
import io.quarkus.datasource.common.runtime.DataSourceUtil;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.postgresql.PGProperty;

/** Warns about PostgreSQL connection settings that have no effect, or that weaken another setting. */
@Singleton
class LoginWarnings {

    private static final Log LOG = Log.of(LoginWarnings.class);

    private static final String URL_KEY = DataSourceUrl.MAIN_KEY;

    /** The variables with which libpq secures a connection. The driver does not read them. */
    private static final Map<String, PGProperty> LIBPQ_VARIABLES = new TreeMap<>(Map.of(
            "PGSSLMODE", PGProperty.SSL_MODE,
            "PGSSLROOTCERT", PGProperty.SSL_ROOT_CERT,
            "PGSSLCERT", PGProperty.SSL_CERT,
            "PGSSLKEY", PGProperty.SSL_KEY,
            "PGCHANNELBINDING", PGProperty.CHANNEL_BINDING,
            "PGREQUIREAUTH", PGProperty.REQUIRE_AUTH));

    /** The settings of one data source. {@code urlKey} names the setting that contains the URL. */
    record Source(String urlKey, String url, Map<String, String> driverProperties) {

        private LoginSettings settings() throws SQLException {
            var properties = new Properties();
            properties.putAll(driverProperties);
            return new LoginSettings(url, properties);
        }
    }

    /** The main URL with the default data source's properties. Every data source is compared with it. */
    private final Source main;

    private final List<Source> dataSources = new ArrayList<>();

    LoginWarnings(DatabaseConfig database, DataSourcesJdbcRuntimeConfig jdbc, Config config) {
        new TreeMap<>(jdbc.dataSources()).forEach((name, dataSource) -> {
            var url = DataSourceUrl.of(config, name);
            dataSources.add(new Source(url.key(), url.value(), dataSource.jdbc().additionalJdbcProperties()));
        });
        var defaultSource = jdbc.dataSources().get(DataSourceUtil.DEFAULT_DATASOURCE_NAME);
        this.main = new Source(
                URL_KEY,
                database.url(),
                defaultSource == null ? Map.of() : defaultSource.jdbc().additionalJdbcProperties());
    }

    void log() {
        find(main, dataSources, System.getenv()).forEach(LOG::warn);
    }

    /** Returns the warnings without duplicates, which arise because data sources normally share their settings. */
    static List<LogMessage> find(Source main, List<Source> dataSources, Map<String, String> environment) {
        var warnings = new LinkedHashSet<LogMessage>();
        try {
            var expected = main.settings();
            warnings.addAll(ignoredVariables(expected, environment));
            for (var source : dataSources) {
                var actual = source.settings();
                actual.conflicts(source.urlKey()).forEach(text -> warnings.add(LogMessage.of(text)));
                weakerThanExpected(source, actual, expected).ifPresent(warnings::add);
                var ignored = PostgresUri.ignoredParameters(source.url());
                if (!ignored.isEmpty()) {
                    warnings.add(LogMessage.of("ignoring unknown parameters in " + source.urlKey() + hint(ignored))
                            .with("parameters", String.join(",", ignored)));
                }
            }
        } catch (SQLException _) {
            // The login fails with the same error, and reports it.
        }
        return List.copyOf(warnings);
    }

    /** Names the driver properties that differ from the ignored parameters only in case or underscores. */
    private static String hint(List<String> ignored) {
        var similar = Stream.of(PGProperty.values())
                .map(PGProperty::getName)
                .filter(name -> ignored.stream().anyMatch(other -> name.equalsIgnoreCase(other.replace("_", ""))))
                .toList();
        return similar.isEmpty() ? "" : ". Did you mean " + String.join(" and ", similar) + "?";
    }

    private static List<LogMessage> ignoredVariables(LoginSettings settings, Map<String, String> environment) {
        return LIBPQ_VARIABLES.entrySet().stream()
                // Skip a variable that is empty or whose value does not require any protection.
                .filter(entry -> !environment.getOrDefault(entry.getKey(), "").matches("|disable|allow|prefer"))
                .filter(entry -> !settings.isSet(entry.getValue()))
                .map(entry -> LogMessage.of("%s has no effect on Incumbent's connections. Set the parameter %s in %s."
                        .formatted(entry.getKey(), entry.getValue().getName(), URL_KEY)))
                .toList();
    }

    /** All data sources normally send the same password, so each needs the protections that the main one has. */
    private static Optional<LogMessage> weakerThanExpected(
            Source source, LoginSettings actual, LoginSettings expected) {
        var missing = new ArrayList<String>();
        if (expected.effectiveMode().requireEncryption()
                && actual.effectiveMode().compareTo(expected.effectiveMode()) < 0) {
            missing.add("sslmode=" + expected.effectiveMode().value);
        }
        if (requiresChannelBinding(expected) && !requiresChannelBinding(actual)) {
            missing.add("channelBinding=require");
        }
        if (expected.isSet(PGProperty.REQUIRE_AUTH) && !actual.isSet(PGProperty.REQUIRE_AUTH)) {
            missing.add("requireAuth");
        }
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        var names = String.join(" and ", missing);
        return Optional.of(LogMessage.of(
                source.urlKey().equals(URL_KEY)
                        ? "the driver properties set %s for only some data sources. Move the settings into %s."
                                .formatted(names, URL_KEY)
                        : "%s does not inherit %s from %s. Add the same security parameters to both URLs."
                                .formatted(source.urlKey(), names, URL_KEY)));
    }

    private static boolean requiresChannelBinding(LoginSettings settings) {
        return "require".equals(PGProperty.CHANNEL_BINDING.getOrDefault(settings.properties()));
    }
}
