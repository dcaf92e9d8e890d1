package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.schema.DatabaseStatus.MigrationProgress;
import io.quarkus.runtime.annotations.RegisterForProxy;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.database.postgresql.PostgreSQLConfigurationExtension;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Applies the Flyway migrations one at a time, on the connection that holds the schema lock.
 *
 * <p>If the connection is in autocommit mode, Flyway is configured to use a session-level lock. Only with that lock
 * does Flyway use a single connection and record each migration in the transaction that applied it. If the caller has
 * begun a transaction, Flyway runs inside it and cannot end it, so a pooler keeps all statements on one connection.
 */
@RegisterForProxy(targets = Connection.class)
final class Migrations {

    private static final Set<String> TRANSACTION_METHODS = Set.of("setAutoCommit", "commit", "rollback");

    private final Configuration base;
    private final SchemaConfig config;
    private final Consumer<MigrationProgress> progress;

    /** Counts across calls of {@link #apply}, which may apply one migration each. */
    private int appliedCount;

    /**
     * @param base the configuration that lists the migrations, which a native image discovers at build time
     * @param progress called before each migration and after the last one
     */
    Migrations(Configuration base, SchemaConfig config, Consumer<MigrationProgress> progress) {
        this.base = base;
        this.config = config;
        this.progress = progress;
    }

    /**
     * Applies all pending migrations in autocommit mode. In a transaction, applies only the next one, so that its table
     * locks are not held during later migrations.
     *
     * @param stallLimit how long PostgreSQL lets a migration's transaction stay idle if this process stalls
     * @return whether the schema is now up to date
     */
    boolean apply(Connection lockHolder, Duration stallLimit) throws SQLException, SetupException {
        boolean inTransaction = !lockHolder.getAutoCommit();
        var connection = borrow(lockHolder, inTransaction);
        var location = SchemaLocation.read(connection, config);
        location.requireNoOtherInstallation(config);
        location.createIfMissing(connection);
        var pending = prepare(connection, location, stallLimit);

        int total = appliedCount + pending.size();
        var batch = inTransaction ? pending.stream().limit(1).toList() : pending;
        for (var migration : batch) {
            reportProgress(migration, total);
            createFlyway(connection, location, migration.getVersion()).migrate();
            appliedCount++;
        }
        if (appliedCount < total) {
            return false;
        }
        Grants.reapply(connection, location.schema());
        if (!pending.isEmpty()) {
            reportProgress(pending.getLast(), total);
        }
        return true;
    }

    /** Checks for name conflicts, upgrades a database of the first release, and returns the pending migrations. */
    private List<MigrationInfo> prepare(Connection connection, SchemaLocation location, Duration stallLimit)
            throws SQLException, SetupException {
        var flyway = createFlyway(connection, location, MigrationVersion.LATEST);
        var history = flyway.info();
        NameConflicts.check(connection, location, List.of(history.pending()));
        SchemaLock.limitStalls(connection, stallLimit);
        boolean hasHistory = history.applied().length > 0;
        if (hasHistory && FirstReleaseUpgrade.isNeeded(connection)) {
            FirstReleaseUpgrade.upgrade(connection, progress);
            history = flyway.info(); // The upgrade has rewritten the history.
        }
        return List.of(history.pending());
    }

    private void reportProgress(MigrationInfo migration, int total) {
        var name = migration.getVersion() + " " + migration.getDescription();
        progress.accept(new MigrationProgress(appliedCount, total, name));
    }

    /** Runs {@link NameConflicts#check} without migrating. Call this in a transaction. */
    void checkNames(Connection connection, SchemaLocation location) throws SQLException, SetupException {
        var flyway = createFlyway(borrow(connection, /* inTransaction= */ true), location, MigrationVersion.LATEST);
        NameConflicts.check(connection, location, List.of(flyway.info().pending()));
    }

    private Flyway createFlyway(Connection connection, SchemaLocation location, MigrationVersion target)
            throws SQLException {
        var configuration = new FluentConfiguration()
                .configuration(base)
                .dataSource(singleConnectionDataSource(connection))
                // The tables are not necessarily in the first schema of the search path.
                .defaultSchema(location.schema())
                .table(SchemaVersion.HISTORY_TABLE)
                // Other applications may already have tables in this schema.
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .target(target);
        configuration
                .getPluginRegister()
                .getExact(PostgreSQLConfigurationExtension.class)
                .setTransactionalLock(!connection.getAutoCommit());
        return configuration.load();
    }

    private static PGSimpleDataSource singleConnectionDataSource(Connection connection) {
        return new PGSimpleDataSource() {
            @Override
            public Connection getConnection() {
                return connection;
            }
        };
    }

    /** Returns a view of the connection that can neither close it nor end the caller's transaction. */
    private static Connection borrow(Connection connection, boolean inTransaction) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (_, method, arguments) -> {
                    boolean ignored = method.getName().equals("close")
                            || (inTransaction && TRANSACTION_METHODS.contains(method.getName()));
                    try {
                        return ignored ? null : method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
