package io.incumbent.platform.database.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.postgresql.PGProperty.CHANNEL_BINDING;
import static org.postgresql.PGProperty.PREPARE_THRESHOLD;
import static org.postgresql.PGProperty.REQUIRE_AUTH;
import static org.postgresql.PGProperty.SSL_CERT;
import static org.postgresql.PGProperty.SSL_FACTORY;
import static org.postgresql.PGProperty.SSL_KEY;
import static org.postgresql.PGProperty.SSL_MODE;
import static org.postgresql.PGProperty.SSL_ROOT_CERT;

import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.jdbc.SslMode;

/**
 * The result of merging a URL with the driver properties of a data source, which the Helm chart uses for TLS.
 *
 * <p>The URL takes precedence, with one exception. Platforms put {@code sslmode=require} or {@code prefer} into URLs
 * that users cannot edit, so these modes are raised to what a CA or the driver properties call for. An explicit
 * opt-out, such as {@code sslmode=disable}, is respected and reported by {@link #conflicts}.
 */
final class LoginSettings {

    static final String INVALID_URL = "invalid PostgreSQL URL";

    /** The driver property that is present if {@code incumbent.database.ignore-url-credentials} is set. */
    static final String IGNORE_URL_CREDENTIALS = "incumbent.ignoreUrlCredentials";

    /**
     * Incumbent sends several statements in one round trip, and relies on them running as one durable transaction.
     * With other values of these parameters, the driver would split the round trip, so they override the URL.
     */
    private static final String REQUIRED_PARAMETERS = "stringtype=varchar&preferQueryMode=extended";

    private final String jdbcUrl;
    private final Properties defaults; // The driver properties of the data source, before the merge.
    private final Properties properties;
    private final SslMode mode; // The mode that the driver is given. See effectiveMode().

    /** @throws SQLException if the URL or the TLS mode is invalid */
    LoginSettings(String url, Properties defaults) throws SQLException {
        this(url, defaults, PostgresSslFactory.defaultFile("root.crt"));
    }

    /** @param defaultCa the file that libpq reads if {@code sslrootcert} is not set */
    LoginSettings(String url, Properties defaults, Path defaultCa) throws SQLException {
        try {
            this.jdbcUrl = withoutIgnoredCredentials(PostgresUri.toJdbcUrl(url), defaults);
        } catch (IllegalArgumentException e) {
            throw new SQLException(INVALID_URL + ": " + e.getMessage(), SqlStates.UNABLE_TO_CONNECT, e);
        }
        var merged = Driver.parseURL(jdbcUrl, defaults);
        if (merged == null) {
            throw new SQLException(INVALID_URL, SqlStates.UNABLE_TO_CONNECT);
        }
        this.defaults = defaults;
        this.properties = merged;
        var requested = SslMode.of(merged);
        // As in libpq, sslmode=require in a URI verifies the server if the default CA file exists.
        boolean usesDefaultCa = requested == SslMode.REQUIRE && PostgresUri.isUri(url) && Files.exists(defaultCa);
        this.mode = raise(requested, usesDefaultCa);
        if (mode != requested) {
            SSL_MODE.set(properties, mode.value);
        }
    }

    /**
     * Removes the user and the password if {@link #IGNORE_URL_CREDENTIALS} is set. The client certificate is removed
     * only if the properties provide another, because a server can require a certificate that all users share.
     */
    private static String withoutIgnoredCredentials(String jdbcUrl, Properties defaults) {
        if (defaults.getProperty(IGNORE_URL_CREDENTIALS) == null) {
            return jdbcUrl;
        }
        var names = SSL_KEY.isPresent(defaults) ? "user|password|sslcert|sslkey|sslpassword" : "user|password";
        return jdbcUrl.replaceAll("(?<=[?&])(" + names + ")=[^&]*&?", "");
    }

    /** Returns the strictest of the modes that the URL, the driver properties and a configured CA call for. */
    private SslMode raise(SslMode requested, boolean usesDefaultCa) throws SQLException {
        if (requested == SslMode.DISABLE || requested.verifyCertificate() || hasCustomFactory()) {
            return requested;
        }
        var modes = new ArrayList<>(List.of(requested));
        if (SSL_MODE.isPresent(defaults)) {
            modes.add(SslMode.of(defaults));
        }
        if (isSet(SSL_ROOT_CERT) || usesDefaultCa) {
            boolean usesSystemCas = value(SSL_ROOT_CERT).equals(PostgresSslFactory.SYSTEM_CAS);
            modes.add(usesSystemCas ? SslMode.VERIFY_FULL : SslMode.VERIFY_CA);
        }
        return Collections.max(modes); // The constants are declared from weakest to strictest.
    }

    /** Returns all driver properties, including the credentials. */
    Properties properties() {
        return properties;
    }

    /** Returns the protection that results. It is weaker than the driver's mode if the factory skips verification. */
    SslMode effectiveMode() {
        return mode.verifyCertificate() && acceptsAnyCertificate() ? SslMode.REQUIRE : mode;
    }

    /**
     * Returns the URL for the driver. It has no credentials, because libraries may log it. It has the TLS settings that
     * are in effect, because the driver prefers the URL to the properties, and reports only the URL in its metadata.
     */
    String address() throws SQLException {
        var parts = jdbcUrl.split("\\?", 2);
        var location = parts[0];
        var parameters = parts.length > 1 ? parts[1].split("&") : new String[0];
        var kept = Stream.of(parameters).filter(LoginSettings::isPassedToDriver);
        var tls = Stream.of(SSL_MODE, SSL_FACTORY)
                .filter(this::isSet)
                .map(property -> property.getName() + "=" + URLEncoder.encode(value(property), UTF_8));
        var query = String.join("&", Stream.concat(kept, tls).toList());
        return location + "?" + query + "&" + REQUIRED_PARAMETERS + "&" + prepareThresholdParameters();
    }

    /**
     * Disables named prepared statements, which a pooler may not support. The configured threshold is passed in a
     * separate parameter, and {@code PoolerCheck} restores it if it finds no pooler.
     */
    private String prepareThresholdParameters() throws SQLException {
        // A threshold of -1 (always prepare) would split round trips. Its absolute value prepares almost as early.
        int thresholdWithoutPooler = Math.abs(PREPARE_THRESHOLD.getInt(properties));
        return "prepareThreshold=0&" + LoginDriver.DIRECT_THRESHOLD + "=" + thresholdWithoutPooler;
    }

    /** Drops credentials and the parameters that {@link #address} adds itself. */
    private static boolean isPassedToDriver(String parameter) {
        var name = parameter.split("=", 2)[0];
        // An unknown parameter may be the rest of a password that contains an ampersand.
        boolean isKnown = PGProperty.forName(name) != null || name.matches("(?i)host|port|dbname");
        return isKnown && !parameter.matches("(user|password|sslpassword|sslmode|sslfactory|prepareThreshold)=.*");
    }

    /** Returns a warning for each security setting that another one overrides. {@code urlKey} names the URL. */
    List<String> conflicts(String urlKey) throws SQLException {
        var warnings = new ArrayList<String>();
        if (SSL_MODE.isPresent(defaults) && mode.compareTo(SslMode.of(defaults)) < 0) {
            warnings.add(("sslmode=%s in %s overrides the driver property sslmode=%s (in the Helm chart,"
                            + " stores.tls.database.mode). Remove sslmode from the URL.")
                    .formatted(mode.value, urlKey, SslMode.of(defaults).value));
        }
        for (var property : List.of(SSL_ROOT_CERT, SSL_CERT, SSL_KEY, CHANNEL_BINDING, REQUIRE_AUTH)) {
            if (property.isPresent(defaults) && !value(property).equals(property.getOrDefault(defaults))) {
                warnings.add("%s in %s overrides the driver property %s=%s. Set it in only one place."
                        .formatted(property.getName(), urlKey, property.getName(), property.getOrDefault(defaults)));
            }
        }
        warningAboutIgnoredTlsSettings(urlKey).ifPresent(warnings::add);
        return warnings;
    }

    /** The driver ignores the certificate files without TLS, and also with a custom socket factory. */
    private Optional<String> warningAboutIgnoredTlsSettings(String urlKey) throws SQLException {
        if (mode != SslMode.DISABLE && !hasCustomFactory()) {
            return Optional.empty();
        }
        var ignored = new ArrayList<String>();
        Stream.of(SSL_ROOT_CERT, SSL_CERT, SSL_KEY).filter(this::isSet).forEach(file -> ignored.add(file.getName()));
        if (mode != effectiveMode()) { // The socket factory skips the verification that the mode calls for.
            ignored.add("sslmode=" + mode.value);
        }
        var cause = mode == SslMode.DISABLE ? "sslmode=disable" : "sslfactory";
        var warning = "%s overrides %s for %s. Remove %1$s to verify the server.";
        return ignored.isEmpty()
                ? Optional.empty()
                : Optional.of(warning.formatted(cause, String.join(", ", ignored), urlKey));
    }

    boolean isSet(PGProperty property) {
        return !value(property).isEmpty();
    }

    private String value(PGProperty property) {
        return properties.getProperty(property.getName(), "");
    }

    /** Returns whether the user chose a socket factory that does not read the certificate files. */
    private boolean hasCustomFactory() {
        return isSet(SSL_FACTORY) && !value(SSL_FACTORY).endsWith(".LibPQFactory");
    }

    private boolean acceptsAnyCertificate() {
        return value(SSL_FACTORY).endsWith(".NonValidatingFactory");
    }
}
