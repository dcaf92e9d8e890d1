package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.stores.PostgresServer;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs {@link DatabaseSetup} in the background, with short retry delays to keep tests fast. */
final class SetupRun implements AutoCloseable {

    /** The run mode and configuration of a simulated process. */
    record Plan(RunMode runMode, Map<String, String> config) {}

    static final Plan SELF_MIGRATING = new Plan(RunMode.SERVE, Map.of());
    static final Plan EXTERNALLY_MIGRATED = new Plan(RunMode.SERVE, Map.of("incumbent.schema.mode", "external"));

    /** Behaves like {@code incumbent migrate}, and exits after the first failed attempt. */
    static final Plan MIGRATE_ONCE = new Plan(RunMode.MIGRATE, Map.of("incumbent.schema.give-up-after", "1ms"));

    /** The program version that is used unless a test specifies one. */
    private static final String DEFAULT_VERSION = "0.1.0-SNAPSHOT";

    private static final Map<String, String> SHORT_BACKOFF = Map.of(
            "incumbent.schema.initial-backoff", "20ms",
            "incumbent.schema.max-backoff", "500ms");

    private final DatabaseSetup setup;

    private SetupRun(DatabaseSetup setup) {
        this.setup = setup;
        setup.start(() -> {});
    }

    static SetupRun start(Plan plan, String url) {
        return start(plan, url, PostgresServer.USER, "run-00000001");
    }

    static SetupRun start(Plan plan, String url, String user, String instance) {
        return start(
                plan, dataSource(url, user), user, Identities.registered("orders", instance, "here", DEFAULT_VERSION));
    }

    static SetupRun start(Plan plan, DataSource source) {
        return start(
                plan, source, PostgresServer.USER, Identities.registered("orders", "run", "here", DEFAULT_VERSION));
    }

    /** Like {@link #start(Plan, String)}, but runs as the given program version. */
    static SetupRun startWithVersion(String version, Plan plan, String url) {
        return start(
                plan,
                dataSource(url, PostgresServer.USER),
                PostgresServer.USER,
                Identities.registered("orders", "run-00000001", "here", version));
    }

    private static SetupRun start(Plan plan, DataSource source, String user, InstanceIdentity identity) {
        var database = TestConfig.of(DatabaseConfig.class, Map.of("incumbent.database.username", user));
        var config = TestConfig.of(SchemaConfig.class, TestConfig.merged(SHORT_BACKOFF, plan.config()));
        return new SetupRun(new DatabaseSetup(
                config,
                new LockTimeouts(Duration.ofSeconds(20), Duration.ofSeconds(20), LockTimeouts.idleLimit(config)),
                plan.runMode(),
                source::getConnection,
                () -> source.getConnection().close(),
                Flyway.configure(),
                DatabaseErrorMessages.of(database),
                identity,
                System::nanoTime));
    }

    static DataSource dataSource(String url, String user) {
        var source = new PGSimpleDataSource();
        source.setUrl(url);
        source.setUser(user);
        source.setConnectTimeout(2);
        source.setSocketTimeout(10);
        return source;
    }

    DatabaseStatus status() {
        return setup.status();
    }

    /** Waits for the setup to finish and returns whether the database is ready. */
    boolean awaitReady() {
        return setup.awaitReady();
    }

    @Override
    public void close() {
        setup.stop();
        setup.awaitReady();
    }
}
