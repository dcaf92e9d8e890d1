package io.incumbent.platform.database.connection;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Connection settings that all PostgreSQL pools share. See docs/database.md. */
@ConfigMapping(prefix = "incumbent.database")
public interface DatabaseConfig {

    /**
     * The URL of the PostgreSQL database: a {@code postgresql://} or {@code postgres://} URI, or a JDBC URL. Each
     * unresponsive host delays a new connection by 1 to 3 s. Parameters in the URL take precedence over the parameters
     * that Incumbent sets, except that a configured CA is used with every {@code sslmode} but {@code disable}.
     */
    @WithDefault("jdbc:postgresql://localhost:5432/incumbent")
    @WithConverter(DatabaseUrlConverter.class)
    String url();

    /**
     * The PostgreSQL user. It needs the privilege to create tables in its schema, unless {@code incumbent.schema.mode}
     * is {@code external}.
     */
    @WithDefault("incumbent")
    String username();

    /** A file that contains the PostgreSQL user. It is read for every new connection. */
    Optional<String> usernameFile();

    /** The PostgreSQL password. */
    Optional<String> password();

    /** A file that contains the PostgreSQL password. It is read for every new connection. */
    Optional<String> passwordFile();

    /**
     * Whether to ignore the user and password in {@code incumbent.database.url} and
     * {@code incumbent.schema.direct-url}. Set this to run {@code incumbent migrate} as the owner of the tables with a
     * URL that contains another login.
     */
    @WithDefault("false")
    boolean ignoreUrlCredentials();
}
