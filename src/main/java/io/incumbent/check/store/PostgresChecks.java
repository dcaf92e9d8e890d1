package io.incumbent.check.store;

import io.incumbent.check.Check;
import io.incumbent.check.Result;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolerCheck;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.schema.SchemaInspection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Connects to PostgreSQL, and decides which checks of the server, the schema and the group run, and in which order. */
final class PostgresChecks implements Check {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final String GROUP = "group";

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

    /** Set by the check {@code postgresql.primary}. Later checks that need a primary are omitted on a replica. */
    private boolean onReplica;

    /**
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
        this.connections = withQueryTimeout(connections);
        this.directConnections = directConnections.map(PostgresChecks::withQueryTimeout);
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
            var session = new CheckSession(connection, errors, results);
            checkServer(session, pooled);
            checkDatabase(session, pooled);
        } catch (SQLException | RuntimeException e) {
            results.accept(CheckSession.failure("postgresql.connection", e, errors));
            results.accept(Result.skipped(name(), "The other PostgreSQL checks need a connection."));
            results.accept(Result.skipped(GROUP, "The instances are listed in PostgreSQL."));
        } finally {
            // Unblock the Redis checks, which wait for these values. A future that is complete keeps its value.
            databaseId.complete(Optional.empty());
            redisReplicas.complete(0);
        }
    }

    private void checkServer(CheckSession session, boolean pooled) throws SQLException {
        var connection = session.connection();
        session.check("postgresql.version", () -> ServerChecks.version(connection));
        session.check("postgresql.primary", () -> {
            onReplica = ServerChecks.isStandby(connection);
            return ServerChecks.primary(connection, onReplica);
        });
        session.check("postgresql.tls", () -> ServerChecks.tls(connection, pooled));
        session.checkAll("postgresql.durability", () -> ServerChecks.durability(connection, schema));
        session.check(ServerChecks.ACTIVITY, () -> ServerChecks.activity(connection));
        if (!onReplica) {
            session.check("postgresql.replication", () -> ReplicationChecks.replication(connection));
            if (leaseStore == LeaseStoreType.REDIS) {
                session.check(ReplicationChecks.TIMELINE, () -> ReplicationChecks.timeline(connection));
            }
            if (group.timing().redisOutage() == Timing.RedisOutage.RIDE_THROUGH) {
                session.check(ReplicationChecks.REDIS_OUTAGE, () -> ReplicationChecks.redisOutage(connection));
            }
        }
        if (leaseStore == LeaseStoreType.POSTGRESQL) {
            session.check("postgresql.lease", () -> ReplicationChecks.lease(connection, schema));
        }
        session.check("postgresql.pooler", () -> PoolerChecks.pooler(connection, pooled, connections));
    }

    private void checkDatabase(CheckSession session, boolean pooled) throws SQLException {
        var connection = session.connection();
        var schemaChecks = new SchemaChecks(session, schema, searchPath, directConnections);
        schemaChecks.checkVersion(databaseId::complete);
        boolean usable = schemaChecks.isUsable();
        if (!onReplica) {
            session.checkAll(
                    LockCheck.NAME,
                    () -> LockCheck.run(connection, group.identity().group()));
        }
        schemaChecks.checkObjects();
        // Routing is checked even if no pooler was detected, because Pgpool-II passes on the server's process ID.
        if (schemaChecks.isVersionKnown() && !onReplica) {
            session.check("postgresql.routing", () -> PoolerChecks.routing(searchPath.appliedTo(connections), usable));
        }
        if (directConnections.isPresent()) {
            session.check("postgresql.direct-url", () -> PoolerChecks.directUrl(connection, directConnections.get()));
        }
        session.check("postgresql.connections", () -> ConnectionBudget.check(connection, pooled, ownConnections));
        session.checkAll(GROUP, () -> {
            if (!usable) {
                return List.of(Result.skipped(GROUP, "The schema is not ready, so the instances cannot be listed."));
            }
            redisReplicas.complete(group.redisReplicas(connection));
            return group.run(connection);
        });
    }

    private static FreshConnections withQueryTimeout(FreshConnections connections) {
        return () -> {
            var connection = connections.withTimeout(QUERY_TIMEOUT).open();
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(QUERY_TIMEOUT.toMillis()));
            return connection;
        };
    }
}
