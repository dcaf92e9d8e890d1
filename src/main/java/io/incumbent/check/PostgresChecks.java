package io.incumbent.check;

import io.incumbent.check.Result.Status;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolerCheck;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.schema.SchemaInspection;
import io.incumbent.platform.database.schema.SchemaVersion;
import io.incumbent.platform.database.schema.SchemaVersion.Compatibility;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Connects to PostgreSQL and runs the checks of the server, the schema and the election group. */
final class PostgresChecks implements Check {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final String CONNECTION = "postgresql.connection";
    private static final String SCHEMA = "postgresql.schema";
    private static final String PRIVILEGES = "postgresql.privileges";
    private static final String GROUP = "group";

    /** Stands for the ID of a database that has no tables yet. No lease contains it. */
    private static final String NO_DATABASE_ID = "";

    private final FreshConnections connections;
    private final Optional<FreshConnections> directConnections;
    private final SearchPath searchPath;
    private final SchemaInspection schema;
    private final GroupChecks group;
    private final DatabaseErrorMessage errors;
    private final int ownConnections;
    private final LeaseStoreType leaseStore;
    private final CompletableFuture<Optional<String>> databaseId = new CompletableFuture<>();
    private final CompletableFuture<Integer> redisReplicas = new CompletableFuture<>();

    @FunctionalInterface
    private interface Query {
        List<Result> run() throws SQLException;
    }

    /**
     * Creates the checks.
     *
     * @param directConnections connects to {@code incumbent.schema.direct-url}, if that is set
     * @param ownConnections the maximum number of connections that an instance with this configuration opens
     */
    PostgresChecks(
            FreshConnections connections,
            Optional<FreshConnections> directConnections,
            SearchPath searchPath,
            SchemaInspection schema,
            GroupChecks group,
            DatabaseErrorMessage errors,
            int ownConnections,
            LeaseStoreType leaseStore) {
        this.connections =
                () -> withQueryTimeout(connections.withTimeout(QUERY_TIMEOUT).open());
        this.directConnections = directConnections.map(direct ->
                () -> withQueryTimeout(direct.withTimeout(QUERY_TIMEOUT).open()));
        this.searchPath = searchPath;
        this.schema = schema;
        this.group = group;
        this.errors = errors;
        this.ownConnections = ownConnections;
        this.leaseStore = leaseStore;
    }

    @Override
    public String name() {
        return "postgresql";
    }

    /** Waits for the ID of the database. Returns empty if it cannot be read. */
    Optional<String> awaitDatabaseId() {
        return databaseId.join();
    }

    /** Waits for the number of Redis replicas that the group has recorded. Returns zero if it cannot be read. */
    int awaitRedisReplicas() {
        return redisReplicas.join();
    }

    @Override
    public void run(Consumer<Result> results) {
        try (var connection = connections.open()) {
            boolean pooled = PoolerCheck.adaptToPooler(connection);
            results.accept(ServerChecks.login(connection));
            new Session(connection, pooled, results).run();
        } catch (SQLException | RuntimeException e) {
            results.accept(failure(CONNECTION, e, errors));
            results.accept(Result.skipped(name(), "The other PostgreSQL checks need a connection."));
            results.accept(Result.skipped(GROUP, "The instances are listed in PostgreSQL."));
        } finally {
            databaseId.complete(Optional.empty());
            redisReplicas.complete(0);
        }
    }

    private static Connection withQueryTimeout(Connection connection) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(QUERY_TIMEOUT.toMillis()));
        return connection;
    }

    static Result failure(String name, Exception error, DatabaseErrorMessage errors) {
        var message =
                error instanceof SearchPath.MismatchException mismatch ? mismatch.diagnosis() : errors.explain(error);
        return Result.of(name, Status.FAILED, message);
    }

    private static List<Result> okUnless(String name, Optional<Diagnosis> problem, Status status, String okMessage) {
        return List.of(problem.map(message -> Result.of(name, status, message)).orElse(Result.ok(name, okMessage)));
    }

    /** The checks on one connection. */
    private final class Session {
        private final Connection connection;
        private final boolean pooled;
        private final Consumer<Result> results;
        private Optional<Compatibility> compatibility = Optional.empty();
        private boolean onStandby;

        Session(Connection connection, boolean pooled, Consumer<Result> results) {
            this.connection = connection;
            this.pooled = pooled;
            this.results = results;
        }

        void run() throws SQLException {
            check("postgresql.version", () -> List.of(ServerChecks.version(connection)));
            check("postgresql.primary", () -> {
                onStandby = ServerChecks.isStandby(connection);
                return List.of(ServerChecks.primary(connection, onStandby));
            });
            check("postgresql.tls", () -> List.of(ServerChecks.tls(connection, pooled)));
            check("postgresql.durability", () -> ServerChecks.durability(connection, schema));
            if (!onStandby) {
                check("postgresql.replication", () -> List.of(ReplicationChecks.replication(connection)));
            }
            if (!onStandby && leaseStore == LeaseStoreType.REDIS) {
                check(ReplicationChecks.TIMELINE, () -> List.of(ReplicationChecks.timeline(connection)));
            }
            if (!onStandby && group.ridesThroughRedisOutage()) {
                check(ReplicationChecks.REDIS_OUTAGE, () -> List.of(ReplicationChecks.redisOutage(connection)));
            }
            if (leaseStore == LeaseStoreType.POSTGRESQL) {
                check("postgresql.lease", () -> List.of(ReplicationChecks.lease(connection, schema)));
            }
            check("postgresql.pooler", () -> List.of(PoolerChecks.pooler(connection, pooled, connections)));
            check(SCHEMA, this::schemaVersion);
            if (!onStandby) {
                check(LockCheck.NAME, () -> LockCheck.run(connection, group.name()));
            }
            boolean usable = compatibility
                    .filter(found -> found == Compatibility.CURRENT || found == Compatibility.NEWER)
                    .isPresent();
            if (compatibility.isPresent()) {
                checkSchemaContent(usable);
            } else {
                results.accept(Result.skipped(PRIVILEGES, "The schema could not be read."));
            }
            // Pgpool-II passes on the server's process ID, so this check runs even if no pooler was detected.
            if (compatibility.isPresent() && !onStandby) {
                check(
                        "postgresql.routing",
                        () -> List.of(PoolerChecks.routing(searchPath.appliedTo(connections), usable)));
            }
            if (directConnections.isPresent()) {
                check(
                        "postgresql.direct-url",
                        () -> List.of(PoolerChecks.directUrl(connection, directConnections.get())));
            }
            check("postgresql.connections", () -> List.of(ConnectionBudget.check(connection, pooled, ownConnections)));
            check(
                    GROUP,
                    () -> usable
                            ? groupResults()
                            : List.of(Result.skipped(
                                    GROUP, "The schema is not ready, so the instances cannot be listed.")));
        }

        private List<Result> groupResults() throws SQLException {
            redisReplicas.complete(group.redisReplicas(connection));
            return group.run(connection);
        }

        private List<Result> schemaVersion() throws SQLException {
            searchPath.apply(connection);
            var version = schema.version(connection);
            compatibility = Optional.of(version.compatibility());
            var misplaced = schema.findLocationProblem(connection);
            databaseId.complete(readDatabaseId());
            if (misplaced.isPresent()) {
                return List.of(Result.of(SCHEMA, Status.FAILED, misplaced.get()));
            }
            return List.of(
                    switch (version.compatibility()) {
                        case CURRENT ->
                            Result.ok(SCHEMA, "The schema is at version " + SchemaVersion.REQUIRED_VERSION + ".");
                        case NEWER -> Result.warning(SCHEMA, version.message().text(), "Upgrade this instance.");
                        case TOO_NEW -> Result.of(SCHEMA, Status.FAILED, version.message());
                        case BEHIND -> pendingMigrations(version);
                    });
        }

        private Result pendingMigrations(SchemaVersion version) {
            var message = "Migrations are pending (schema version: %s, required: %d)."
                    .formatted(version.message().details().fields().get("found"), SchemaVersion.REQUIRED_VERSION);
            return schema.migratesAtStartup()
                    ? Result.ok(SCHEMA, message + " An instance applies them when it starts.")
                    : Result.failed(SCHEMA, message, "Run `incumbent migrate` as the owner of the schema.");
        }

        private Optional<String> readDatabaseId() throws SQLException {
            var mayRead = """
                    SELECT has_table_privilege(oid, 'SELECT') FROM pg_class WHERE oid = to_regclass('database_identity')
                    """;
            var readable = Sql.queryFirst(connection, mayRead, row -> row.getBoolean(1));
            if (readable.isEmpty()) {
                return Optional.of(NO_DATABASE_ID);
            }
            return readable.get()
                    ? Sql.queryFirst(connection, "SELECT id::text FROM database_identity", row -> row.getString(1))
                    : Optional.empty();
        }

        private void checkSchemaContent(boolean usable) throws SQLException {
            boolean behind = compatibility.equals(Optional.of(Compatibility.BEHIND));
            if (behind) {
                var name = "postgresql.names";
                check(
                        name,
                        () -> okUnless(
                                name,
                                schema.findNameConflicts(connection),
                                Status.FAILED,
                                "No existing object has a name that the migrations need."));
            }
            if (usable) {
                check(
                        PRIVILEGES,
                        () -> okUnless(
                                PRIVILEGES,
                                schema.findAccessProblem(connection),
                                Status.FAILED,
                                "The user has all required privileges."));
            } else if (behind && schema.migratesAtStartup()) {
                check(
                        PRIVILEGES,
                        () -> okUnless(
                                PRIVILEGES,
                                findMigrationPrivilegeProblem(),
                                Status.FAILED,
                                "The user can apply the migrations."));
            } else {
                results.accept(Result.skipped(PRIVILEGES, "The schema is not ready."));
            }
            var name = "postgresql.exposure";
            check(
                    name,
                    () -> okUnless(
                            name,
                            schema.findExposure(connection),
                            Status.WARNING,
                            "No other role is granted access to the tables."));
        }

        /** Migrations use the direct URL, which can have its own user. */
        private Optional<Diagnosis> findMigrationPrivilegeProblem() throws SQLException {
            if (directConnections.isEmpty()) {
                return schema.findMigrationPrivilegeProblem(connection);
            }
            try (var direct = searchPath.appliedTo(directConnections.get()).open()) {
                return schema.findMigrationPrivilegeProblem(direct);
            }
        }

        /** Runs one check. Its failure affects the following checks only if the connection was lost. */
        private void check(String name, Query query) throws SQLException {
            if (connection.isClosed()) {
                results.accept(Result.skipped(name, "The connection was lost."));
                return;
            }
            try {
                query.run().forEach(results);
            } catch (SQLException | RuntimeException e) {
                results.accept(failure(name, e, errors));
            }
        }
    }
}
