package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.driver.DatabaseConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;

/** Settings for schema migrations. See docs/operations/postgresql.md. */
@ConfigMapping(prefix = "incumbent.schema")
public interface SchemaConfig {

    /**
     * Who migrates the schema: the instance ({@code self}), or a more privileged user, for whom the instance waits
     * ({@code external}).
     */
    @WithDefault("self")
    Mode mode();

    /**
     * The PostgreSQL schema that contains Incumbent's tables. The first migration creates the schema if necessary. If
     * unset, the user's {@code search_path} determines the schema. This setting never moves existing tables.
     */
    Optional<String> name();

    /**
     * Whether to create Incumbent's tables even though another schema of the database already contains them. Each
     * installation has its own terms and signals, and must use its own election groups.
     */
    @WithDefault("false")
    boolean allowMultiple();

    /**
     * A URL that connects directly to PostgreSQL. Set it when {@code incumbent.database.url} points to a
     * connection pooler, so that migrations and queue notifications bypass the pooler.
     */
    @WithConverter(DatabaseConfig.UrlConverter.class)
    Optional<String> directUrl();

    /**
     * The maximum delay before Incumbent first retries a failed database setup. This maximum doubles with each further
     * retry.
     */
    @WithDefault("200ms")
    Duration initialBackoff();

    /** The maximum delay between two attempts to set up the database. */
    @WithDefault("30s")
    Duration maxBackoff();

    /**
     * How long to keep retrying the database setup before the process exits with an error. If unset, the process
     * retries indefinitely.
     */
    Optional<Duration> giveUpAfter();

    /** How often to check whether another process has finished migrating the schema. */
    @WithDefault("250ms")
    Duration pollInterval();

    /** The timeout for each statement in a migration. Increase it for large tables. */
    @WithDefault("5m")
    Duration statementTimeout();

    /**
     * How long a migration can wait for a table lock before it is rolled back and retried. Waiting blocks renewals, so
     * the timeout is capped at {@code (ttl - margin) / 4}. If unset, it is half of
     * {@code incumbent.election.call-timeout}, and every fourth attempt uses the cap, which gives PostgreSQL time to
     * cancel an autovacuum.
     */
    Optional<Duration> lockTimeout();

    /**
     * How long the session that holds the migration lock can be idle before it is terminated. If unset, it is 30 s, and
     * within a migration or while another process waits for the lock, half of {@code ttl - margin} but at least 5 s.
     */
    Optional<Duration> lockHolderIdleTimeout();

    enum Mode {
        SELF,
        EXTERNAL
    }
}
