package io.incumbent.platform.database.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.config.DataSourceUrl;
import io.incumbent.platform.database.driver.PostgresUri;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that select the tables of an installation. An instance publishes their fingerprint, so that a CLI
 * command can check, without connecting to the database, that its own settings match the instance's. Different settings
 * can still lead to the same tables, for example through a pooler.
 *
 * @param user matters because each role can have its own search path
 */
public record DatabaseLocation(Optional<String> url, Optional<String> schema, Optional<String> user) {

    /** Enough to tell installations apart. The fingerprint is public, so it should reveal as little as possible. */
    private static final int DIGEST_BYTES = 4;

    private static final Pattern LOCATION_PARAMETER =
            Pattern.compile("(?i)(user|currentSchema|options|service|(pg)?(host|port|dbname))=.*");

    public static DatabaseLocation of(Function<String, Optional<String>> settings) {
        return new DatabaseLocation(
                settings.apply("quarkus.datasource.jdbc.url")
                        .or(() -> settings.apply(DataSourceUrl.MAIN_KEY))
                        .map(String::strip),
                settings.apply("incumbent.schema.name"),
                settings.apply("incumbent.database.username-file")
                        .or(() -> settings.apply("incumbent.database.username")));
    }

    /** Returns digests of the settings, salted with the instance ID. No password contributes to them. */
    public String fingerprint(String instance) {
        var digests = digests(instance);
        return String.join("-", digests.url(), digests.schema(), digests.user());
    }

    /** Returns whether every setting that is specified here is known to have the same value on the instance. */
    public boolean matches(String instance, String fingerprint) {
        var own = digests(instance);
        var other = Digests.parse(fingerprint);
        boolean schemaSpecified = url.isPresent() || schema.isPresent(); // A URL alone implies the default schema.
        return (url.isEmpty() || own.url().equals(other.url()))
                && (!schemaSpecified || own.schema().equals(other.schema()))
                && (user.isEmpty() || own.user().equals(other.user()));
    }

    private record Digests(String url, String schema, String user) {
        static Digests parse(String fingerprint) {
            var parts = (fingerprint + "--").split("-", -1); // A missing part is empty, and matches no digest.
            return new Digests(parts[0], parts[1], parts[2]);
        }
    }

    private Digests digests(String instance) {
        return new Digests(
                digest(instance, url.map(DatabaseLocation::locationOf)),
                digest(instance, schema),
                digest(instance, user));
    }

    private static String digest(String instance, Optional<String> value) {
        var hash = Sha256.of((instance + " " + value.orElse("")).getBytes(UTF_8));
        return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
    }

    private static String locationOf(String url) {
        try {
            var parts = PostgresUri.toJdbcUrl(url).split("[?&]", -1);
            return Stream.of(parts)
                    .skip(1)
                    .filter(LOCATION_PARAMETER.asMatchPredicate())
                    .collect(Collectors.joining("&", parts[0] + "?", ""));
        } catch (IllegalArgumentException _) {
            return ""; // No instance starts with an invalid URL, so this matches none.
        }
    }

    /** Omits the values, because the URL can contain a password. */
    @Override
    public String toString() {
        return "DatabaseLocation";
    }
}
