package io.incumbent.platform.database.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.config.DataSourceUrl;
import io.incumbent.platform.database.driver.PostgresUri;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that select the tables of an installation. An instance publishes their fingerprint, so that a command
 * can tell without a database connection that it has the same settings. Different settings can still lead to the same
 * tables, for example through a pooler.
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
        return String.join("-", digests(instance));
    }

    /** Returns whether every setting that is specified here is known to have the same value on the instance. */
    public boolean matches(String instance, String fingerprint) {
        var own = digests(instance);
        var other = Arrays.copyOf(fingerprint.split("-", -1), own.size());
        boolean namesSchema = url.isPresent() || schema.isPresent(); // A URL alone means the default schema.
        return (url.isEmpty() || own.get(0).equals(other[0]))
                && (!namesSchema || own.get(1).equals(other[1]))
                && (user.isEmpty() || own.get(2).equals(other[2]));
    }

    private List<String> digests(String instance) {
        return Stream.of(url.map(DatabaseLocation::locationOf), schema, user)
                .map(value -> Sha256.of((instance + " " + value.orElse("")).getBytes(UTF_8)))
                .map(digest -> HexFormat.of().formatHex(digest, 0, DIGEST_BYTES))
                .toList();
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
