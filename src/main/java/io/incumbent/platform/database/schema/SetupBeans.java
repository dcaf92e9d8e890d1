package io.incumbent.platform.database.schema;

import io.agroal.api.AgroalDataSource;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Ticker;
import io.quarkus.agroal.DataSource;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.common.annotation.Identifier;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Set;
import org.apache.commons.lang3.compare.ComparableUtils;
import org.flywaydb.core.Flyway;

/** Validates the schema settings and produces the beans that set up the database. */
@Singleton
class SetupBeans {

    /** PostgreSQL stores timeouts as milliseconds in a 32-bit integer. */
    private static final Duration MAX_TIMEOUT = Duration.ofDays(24);

    private static final Log LOG = Log.of(SetupBeans.class);

    @Produces
    @Singleton
    SearchPath searchPath(SchemaConfig config) {
        validate(config);
        return new SearchPath(config.name());
    }

    @Produces
    @Singleton
    DatabaseSetup databaseSetup(
            SchemaConfig config,
            RunMode runMode,
            @DataSource("setup") AgroalDataSource setup,
            ConnectionPool connections,
            Flyway flyway,
            DatabaseErrorMessage errorMessage,
            InstanceIdentity identity,
            @Identifier(DatabaseSetup.LEADERSHIP_VALIDITY) Duration leadershipValidity,
            @Identifier(DatabaseSetup.RENEWAL_TIMEOUT) Duration renewalTimeout,
            Ticker ticker) {
        validate(config);
        return new DatabaseSetup(
                config,
                lockTimeouts(config, leadershipValidity, renewalTimeout),
                runMode,
                FreshConnections.withSettingsOf(setup),
                () -> connections.withTemporaryConnection(_ -> true),
                flyway.getConfiguration(),
                errorMessage,
                identity,
                ticker);
    }

    /**
     * Returns how long a migration may wait for a table lock. A waiting migration blocks lease renewals, so a longer
     * wait could make the leaders of all groups in the database lose leadership.
     */
    static LockTimeouts lockTimeouts(SchemaConfig config, Duration leadershipValidity, Duration renewalTimeout) {
        var max = leadershipValidity.dividedBy(4);
        var configured = config.lockTimeout();
        if (configured.isPresent() && configured.get().compareTo(max) > 0) {
            LOG.warn(LogMessage.of("the migration lock timeout is capped at " + ConfigRules.formatDuration(max)
                            + ", a quarter of (incumbent.election.ttl - margin), because a"
                            + " migration that waits for a table lock blocks the lease renewals of all leaders.")
                    .with("key", "incumbent.schema.lock-timeout")
                    .with("value", ConfigRules.formatDuration(configured.get())));
        }
        // A configured timeout applies to all attempts. Otherwise, an occasional attempt waits as long as is safe.
        var regular = ComparableUtils.min(configured.orElse(renewalTimeout.dividedBy(2)), max);
        var extended = configured.isPresent() ? regular : max;
        return new LockTimeouts(regular, extended, LockTimeouts.stallLimit(config, leadershipValidity));
    }

    /** Throws a {@link ConfigurationException} if a setting violates a rule. */
    static void validate(SchemaConfig config) {
        config.name().ifPresent(SetupBeans::checkSchemaName);
        checkRange("incumbent.schema.initial-backoff", config.initialBackoff());
        checkRange("incumbent.schema.max-backoff", config.maxBackoff());
        checkRange("incumbent.schema.poll-interval", config.pollInterval());
        checkRange("incumbent.schema.statement-timeout", config.statementTimeout());
        config.lockTimeout().ifPresent(timeout -> checkRange("incumbent.schema.lock-timeout", timeout));
        checkRange("incumbent.schema.lock-holder-idle-timeout", LockTimeouts.idleLimit(config));
        config.giveUpAfter().ifPresent(timeout -> checkRange("incumbent.schema.give-up-after", timeout));
        ConfigRules.requireNotAbove(
                "incumbent.schema.initial-backoff", config.initialBackoff(),
                "incumbent.schema.max-backoff", config.maxBackoff());
        // With a longer poll interval, the server would terminate the session as idle between two polls.
        ConfigRules.requireNotAbove(
                "incumbent.schema.poll-interval", config.pollInterval(),
                "incumbent.schema.lock-holder-idle-timeout", LockTimeouts.idleLimit(config));
    }

    private static void checkSchemaName(String name) {
        if (!name.matches("(?!pg_|information_schema$)[a-z_][a-z0-9_]{0,62}")) {
            throw new ConfigurationException(
                    "incumbent.schema.name=" + LogText.sanitizeValue(name)
                            + " is invalid. Use up to 63 lowercase letters, digits and underscores, not starting"
                            + " with a digit or pg_, for example incumbent",
                    Set.of("incumbent.schema.name"));
        }
    }

    private static void checkRange(String key, Duration value) {
        ConfigRules.requireBetween(key, value, Duration.ofMillis(1), MAX_TIMEOUT, Duration.ofSeconds(10));
    }
}
