package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Injects faults into the schema setup, one step at a time. A step is one database round trip. A fault must never leave
 * a migration partially applied, and the next startup must succeed.
 */
@Timeout(300)
@NeedsServers
@Extended
class SetupFaultTest {

    /** The number of steps between injected faults. {@link Slice} selects the first step. */
    private static final int STRIDE = Slice.all() ? 1 : 60;

    /** A fault to inject after the server has executed a step. */
    enum Fault {
        /** The server terminates the session. */
        KILLED(0) {
            @Override
            void inject(String url, Connection connection) throws SQLException {
                int pid = SchemaSnapshot.backendPid(connection);
                PostgresServer.execute(url, "SELECT pg_terminate_backend(" + pid + ", 5000)");
            }
        },
        /** The response is lost, but the session stays open. */
        RESPONSE_LOST(STRIDE / 2) {
            @Override
            void inject(String url, Connection connection) throws SQLException {
                throw new SQLException("no response", "08006");
            }
        };

        private final int offset;

        /**
         * Creates a fault.
         *
         * @param offset shifts the first step, so that different faults hit different steps in the same build
         */
        Fault(int offset) {
            this.offset = offset;
        }

        int firstStep() {
            return 1 + (Slice.of(STRIDE) + offset) % STRIDE;
        }

        abstract void inject(String url, Connection connection) throws SQLException;
    }

    private static final Map<Integer, List<String>> COLUMNS_BY_VERSION = new ConcurrentHashMap<>();

    private static PostgresServer server;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.shared();
    }

    /** Runs both faults in parallel, because each spends most of its time waiting for the server. */
    @Test
    @Timeout(1200) // This only ends a hang. The work grows with the square of the number of migrations.
    void recoversFromFaultAfterAnyMigrationStep() throws Exception {
        try (var threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            var faults = Stream.of(Fault.values())
                    .map(fault -> threads.submit(() -> injectAfterEachStep(fault)))
                    .toList();
            for (var fault : faults) {
                fault.get();
            }
        }
    }

    private static void injectAfterEachStep(Fault fault) {
        var url = server.newDatabase();
        int step = fault.firstStep();
        int injectedCount = 0;
        for (boolean faultInjected = true; faultInjected; step += STRIDE) {
            // Recreating the schema is much faster than creating a new database.
            PostgresServer.execute(url, "DROP SCHEMA public CASCADE", "CREATE SCHEMA public");
            var dataSource = new FaultyDataSource(url, fault, step);
            try (var run = SetupRun.start(SetupRun.MIGRATE_ONCE, dataSource)) {
                run.awaitReady();
            }
            faultInjected = dataSource.steps.get() >= step;
            assertNoPartialMigration(url, step);
            try (var next = SetupRun.start(SetupRun.MIGRATE_ONCE, url)) {
                assertThat(next.awaitReady())
                        .as("next start after a fault at step " + step)
                        .isTrue();
            }
            assertThat(SchemaSnapshot.appliedVersions(url)).isEqualTo(SchemaSnapshot.allVersions());
            injectedCount += faultInjected ? 1 : 0;
        }
        System.out.printf(
                "%s injected at %d steps with stride %d: the next start always succeeded%n",
                fault, injectedCount, STRIDE);
        assertThat(injectedCount * STRIDE).as("number of setup steps").isGreaterThan(100);
    }

    private static void assertNoPartialMigration(String url, int step) {
        await("schema lock released")
                .untilAsserted(() -> assertThat(SchemaSnapshot.lockHolders(url)).isEmpty());
        assertThat(SchemaSnapshot.columns(url))
                .as("columns match the migration history after a fault at step " + step)
                .isEqualTo(columnsAfter(SchemaSnapshot.appliedVersions(url).size()));
    }

    private static List<String> columnsAfter(int migrations) {
        return COLUMNS_BY_VERSION.computeIfAbsent(migrations, version -> {
            var url = server.newDatabase();
            if (version > 0) {
                Flyway.configure()
                        .dataSource(url, PostgresServer.USER, "")
                        .table(SchemaVersion.HISTORY_TABLE)
                        .target(version.toString())
                        .load()
                        .migrate();
            }
            return SchemaSnapshot.columns(url);
        });
    }

    /** Counts the round trips to the server, and injects a fault after the chosen one. */
    private static final class FaultyDataSource extends PGSimpleDataSource {

        private static final List<String> ROUND_TRIP_METHODS = List.of(
                "execute", "executeQuery", "executeUpdate", "executeLargeUpdate", "executeBatch", "commit", "rollback");

        private final String url;
        private final Fault fault;
        private final int failingStep;
        private final AtomicInteger steps = new AtomicInteger();

        FaultyDataSource(String url, Fault fault, int failingStep) {
            this.url = url;
            this.fault = fault;
            this.failingStep = failingStep;
        }

        @Override
        public Connection getConnection() throws SQLException {
            var connection = PostgresServer.connect(url);
            return proxy(Connection.class, connection, connection);
        }

        private <T> T proxy(Class<T> type, Object target, Connection connection) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        Object result;
                        try {
                            result = method.invoke(target, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                        if (ROUND_TRIP_METHODS.contains(method.getName()) && steps.incrementAndGet() == failingStep) {
                            fault.inject(url, connection);
                        }
                        return result instanceof Statement ? proxy(method.getReturnType(), result, connection) : result;
                    }));
        }
    }
}
