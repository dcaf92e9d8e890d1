package io.incumbent.webhook.dispatch.queue;

import static java.util.stream.Collectors.joining;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalConnectionFactoryConfiguration.TransactionIsolation;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.agroal.api.security.NamePrincipal;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.Leadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.time.Ticker;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TestConnections;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * A test fixture for a delivery queue in a dedicated database. It inserts signals as the intake pipeline does, and
 * creates workers. Closing the fixture closes the workers' connection pools.
 */
public final class QueueDatabase implements AutoCloseable {

    /** The application name of all pooled sessions, which distinguishes them from the test's own sessions. */
    public static final String POOL_APPLICATION_NAME = "worker";

    /** Replaces the function of PostgreSQL 18 that this fixture uses. The IDs are ordered by the microsecond. */
    private static final String CREATE_UUIDV7 = """
            CREATE FUNCTION uuidv7() RETURNS uuid LANGUAGE sql AS $$
                SELECT (lpad(to_hex(micros / 1000), 12, '0') || '7' || lpad(to_hex(micros % 1000), 3, '0')
                        || right(gen_random_uuid()::text, 17))::uuid
                  FROM (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint) AS clock (micros)
            $$""";

    public final String url;
    private final List<AgroalDataSource> pools = new ArrayList<>();
    private int claimMemoryBytes = 64 * 1024 * 1024;
    private Ticker ticker = System::nanoTime;
    private Expiry expiry = TestDelivery.policies(Map.of());

    /** Creates a database on the shared test server. */
    public QueueDatabase() {
        this(PostgresServer.shared());
    }

    public QueueDatabase(PostgresServer server) {
        this(server, server.migratedDatabase());
    }

    /** Creates a database with the given server encoding on the shared test server. */
    public static QueueDatabase withEncoding(String encoding) {
        return new QueueDatabase(
                PostgresServer.shared(), PostgresServer.shared().migratedDatabase(encoding));
    }

    private QueueDatabase(PostgresServer server, String url) {
        this(url);
        if (server.majorVersion() < 18) {
            PostgresServer.execute(url, CREATE_UUIDV7);
        }
    }

    /** Uses an existing database that is already migrated. */
    public QueueDatabase(String url) {
        this.url = url;
    }

    /** The queue components of one instance: its leadership state, claim store, queue maintenance and metrics. */
    public record Worker(
            FencedTestLeadership fenced,
            Leadership leadership,
            DispatchConfig.Workers workers,
            ClaimStore claims,
            QueueMaintenance maintenance,
            LowWaterMarks marks,
            SimpleMeterRegistry meters) {
        public String name() {
            return fenced.identity().instance();
        }

        public Worker withClaimStore(ClaimStore otherClaims) {
            return new Worker(fenced, leadership, workers, otherClaims, maintenance, marks, meters);
        }
    }

    /** Sets the memory limit for claimed bodies. Applies to workers created after this call. */
    public QueueDatabase withClaimMemoryLimit(int bytes) {
        claimMemoryBytes = bytes;
        return this;
    }

    /** Sets the rule that decides which signals have expired. Applies to workers created after this call. */
    public QueueDatabase withExpiry(Expiry rule) {
        expiry = rule;
        return this;
    }

    /** Sets the clock for snapshots, low-water marks and sweeps. Applies to workers created after this call. */
    public QueueDatabase withClock(Ticker clock) {
        ticker = clock;
        return this;
    }

    public Worker worker(String name, DispatchConfig.Workers workers) {
        return worker(name, workers, UnaryOperator.identity());
    }

    /**
     * Creates a worker with its own connection pool.
     *
     * @param decorator wraps the worker's data source, for example to inject faults
     */
    public Worker worker(String name, DispatchConfig.Workers workers, UnaryOperator<AgroalDataSource> decorator) {
        var connections = newConnectionPool(decorator);
        var fenced = FencedTestLeadership.at(url, name, connections);
        return worker(fenced, fenced, workers, connections);
    }

    /** Creates a worker that can claim only while {@code leadership} reports that it is the leader. */
    public Worker worker(String name, Leadership leadership) {
        var connections = newConnectionPool(UnaryOperator.identity());
        return worker(
                FencedTestLeadership.at(url, name, connections),
                leadership,
                DispatchConfig.Workers.LEADER,
                connections);
    }

    private Worker worker(
            FencedTestLeadership fenced,
            Leadership leadership,
            DispatchConfig.Workers workers,
            ConnectionPool connections) {
        var config = TestConfig.of(
                DispatchConfig.class,
                Map.of("incumbent.dispatch.workers", workers.name().toLowerCase(Locale.ROOT)));
        var meters = new SimpleMeterRegistry();
        var maintenance = new QueueMaintenance(connections, fenced.identity(), System::nanoTime);
        var marks = new LowWaterMarks(connections, fenced.identity(), new OldestSnapshot(meters, ticker), ticker);
        var claimMeters = new ClaimMeters(meters, new DeadSignals(meters, System::nanoTime), System::nanoTime);
        var transactions =
                new ClaimTransactions(leadership, connections, fenced.identity(), config, marks, claimMeters);
        var expired = new ExpiredSignals(transactions, expiry, ticker);
        var limited = new MemoryLimitedClaims(
                transactions,
                new ClaimMemory(claimMemoryBytes),
                expired,
                () -> FencedTestLeadership.DEFAULT_TIMEOUT,
                System::nanoTime);
        var claims = new PostgresClaimStore(transactions, limited, maintenance, System::nanoTime);
        return new Worker(fenced, leadership, workers, claims, maintenance, marks, meters);
    }

    public ConnectionPool newConnectionPool(UnaryOperator<AgroalDataSource> decorator) {
        return new ConnectionPool(
                decorator.apply(pool()), TestConfig.of(PoolConfig.class, Map.of()), new SimpleMeterRegistry());
    }

    private AgroalDataSource pool() {
        try {
            var pool = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .connectionPoolConfiguration(poolConfig -> poolConfig
                            .maxSize(10)
                            .acquisitionTimeout(Duration.ofMinutes(1))
                            .exceptionSorter(new PostgreSQLExceptionSorter())
                            .connectionValidator(ConnectionValidator.sqlValidator("SELECT 1", 60))
                            .connectionFactoryConfiguration(factoryConfig -> factoryConfig
                                    .jdbcUrl(url + "?ApplicationName=" + POOL_APPLICATION_NAME)
                                    .jdbcTransactionIsolation(TransactionIsolation.READ_COMMITTED)
                                    .principal(new NamePrincipal(PostgresServer.USER)))));
            pools.add(pool);
            return pool;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Inserts signals without an ordering key and returns their IDs, oldest first. */
    public List<UUID> insertSignals(int count) {
        return insert("SELECT n, NULL FROM generate_series(1, " + count + ") n");
    }

    /** Inserts signals whose JSON body has the given value in its {@code kind} field. */
    public List<UUID> insertSignals(int count, String kind) {
        return insert("SELECT n, NULL FROM generate_series(1, " + count + ") n", "\"kind\":\"" + kind + "\",");
    }

    /**
     * Inserts one signal for each given ordering key, in order. As in production, a signal is blocked ({@code held})
     * while an earlier signal with the same key is unfinished.
     */
    public List<UUID> insertSignals(String... keys) {
        var ids = new ArrayList<UUID>();
        for (var key : keys) {
            ids.addAll(insert("SELECT 1, '" + key + "'"));
        }
        return ids;
    }

    /** Inserts signals whose bodies have the given size, and returns their IDs, oldest first. */
    public List<UUID> insertSignalsOfSize(int count, int bytes, Optional<String> orderingKey) {
        var key = orderingKey.map(name -> "'" + name + "'").orElse("NULL");
        return insertWithBody(
                "SELECT n, " + key + " FROM generate_series(1, " + count + ") n", "repeat('1', " + bytes + ")");
    }

    private List<UUID> insert(String rowSourceSql) {
        return insert(rowSourceSql, "");
    }

    private List<UUID> insert(String rowSourceSql, String extraFields) {
        return insertWithBody(rowSourceSql, "'{" + extraFields + "\"n\":' || n || '}'");
    }

    private List<UUID> insertWithBody(String rowSourceSql, String bodySql) {
        return queryColumn("""
                WITH input AS (
                    SELECT uuidv7() AS id, n, k FROM (%1$s) AS t (n, k)),
                stored AS (
                    INSERT INTO signals (id, group_name, source, key, body_digest, body, content_type, received_by)
                    SELECT id, '%2$s', 'shop', id::text, sha256('x'), convert_to(%3$s, 'UTF8'),
                           'application/json', 'test' FROM input RETURNING id)
                INSERT INTO deliveries (signal, group_name, source, ordering_key, held)
                SELECT id, '%2$s', 'shop', k, EXISTS (
                           SELECT FROM deliveries e WHERE e.group_name = '%2$s' AND e.source = 'shop'
                              AND e.ordering_key = k
                              AND e.status IN ('QUEUED', 'FAILED', 'PROCESSING'))
                  FROM input JOIN stored USING (id) ORDER BY n RETURNING signal
                """.formatted(rowSourceSql, LeadershipStoreFixture.GROUP, bodySql)).stream()
                .map(UUID::fromString)
                .toList();
    }

    /** Requeues all dead letters, as a manual retry would. */
    public void retryDeadLetters() {
        execute("UPDATE deliveries SET status = 'QUEUED', due_at = clock_timestamp(), finished_at = NULL"
                + " WHERE status = 'DEAD'");
    }

    /** Shifts all due times and claim times back, as if the given SQL interval had elapsed. */
    public void advanceTime(String interval) {
        execute("UPDATE deliveries SET due_at = due_at - interval '" + interval
                + "', claimed_at = claimed_at - interval '" + interval + "'");
    }

    public void execute(String... statements) {
        PostgresServer.execute(url, statements);
    }

    /** Runs a query and returns the first column of each row. */
    public List<String> queryColumn(String query) {
        return TestConnections.query(url, query, row -> String.valueOf(row.getString(1)));
    }

    public String queryValue(String query) {
        return queryColumn(query).stream().collect(joining("\n"));
    }

    /** Completes every signal that is not completed yet, as if it had been delivered in one more attempt. */
    public void completeAll() {
        execute("UPDATE deliveries SET status = 'COMPLETED', held = false, attempt = attempt + 1,"
                + " finished_at = now() WHERE status <> 'COMPLETED'");
    }

    /** Returns the number of deliveries in each status, such as {@code COMPLETED=3 QUEUED=1}. */
    public String statusCounts() {
        return queryValue("SELECT string_agg(status || '=' || n, ' ' ORDER BY status)"
                + " FROM (SELECT status, count(*) n FROM deliveries GROUP BY 1) s");
    }

    public String queryRow(UUID signal, String columns) {
        return queryValue("SELECT concat_ws(' ', " + columns + ") FROM deliveries WHERE signal = '" + signal + "'");
    }

    @Override
    public void close() {
        pools.forEach(AgroalDataSource::close);
    }
}
