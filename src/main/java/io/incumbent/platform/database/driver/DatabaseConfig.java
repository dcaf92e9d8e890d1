package io.incumbent.platform.database.driver;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.Converter;

/** Connection settings that all PostgreSQL pools share. See docs/operations/postgresql.md. */
@ConfigMapping(prefix = "incumbent.database")
public interface DatabaseConfig {

    /**
     * The connection URI or JDBC URL of the database. Each unresponsive host delays a new connection by 1 to 3 s.
     * Parameters in the URL take precedence over the parameters that Incumbent sets.
     */
    @WithDefault("jdbc:postgresql://localhost:5432/incumbent")
    @WithConverter(UrlConverter.class)
    String url();

    /**
     * The PostgreSQL user. It needs the privilege to create tables in its schema, unless {@code incumbent.schema.mode}
     * is {@code external}.
     */
    @WithDefault("incumbent")
    String username();

    /** A file that contains the PostgreSQL user. */
    Optional<String> usernameFile();

    /** The PostgreSQL password. */
    Optional<String> password();

    /** A file that contains the PostgreSQL password. */
    Optional<String> passwordFile();

    /**
     * Whether to ignore the user and password in {@code incumbent.database.url} and
     * {@code incumbent.schema.direct-url}. Set this to run {@code incumbent migrate} as the owner of the tables with a
     * URL that contains another login.
     */
    @WithDefault("false")
    boolean ignoreUrlCredentials();

    /**
     * Rejects a malformed PostgreSQL URL at startup. The pools would accept any string and then wait forever for a
     * database that cannot be reached.
     */
    final class UrlConverter implements Converter<String> {

        private static final String HOST = "([\\w.-]+|\\[[0-9A-Fa-f:.%]+])(:\\d{1,5})?";
        private static final Pattern JDBC_URL =
                Pattern.compile("jdbc:postgresql:(//" + HOST + "(," + HOST + ")*/[^/?]*|[\\w.-]+)(\\?\\S*)?");

        @Override
        public String convert(String value) {
            var url = value.strip();
            if (PostgresUri.isUri(url)) {
                PostgresUri.parse(url);
            } else if (JDBC_URL.matcher(url).matches()) {
                PostgresUri.requireValidEscapes(url.replaceFirst("//[^/]*", ""));
            } else if (url.matches("jdbc:postgresql://[^?]*@.*")) {
                throw new IllegalArgumentException(
                        "a JDBC URL cannot have a user or password before the host. Remove the prefix jdbc:");
            } else if (url.contains("${")) {
                throw new IllegalArgumentException("it refers to an environment variable that is not set");
            } else {
                throw new IllegalArgumentException("expected a PostgreSQL URL such as"
                        + " postgresql://user:password@host:5432/incumbent or jdbc:postgresql://host:5432/incumbent");
            }
            return url;
        }
    }
}
