package io.incumbent.check.store;

import static io.incumbent.check.Result.Status.FAILED;
import static io.incumbent.check.Result.Status.OK;
import static io.incumbent.check.Result.Status.SKIPPED;
import static io.incumbent.check.Result.Status.WARNING;
import static io.incumbent.check.ResultAssertions.assertNoFailure;
import static io.incumbent.check.ResultAssertions.assertResult;
import static io.incumbent.check.ResultAssertions.runChecks;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.check.Result;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.platform.database.driver.LoginDriver;
import io.incumbent.platform.database.driver.TlsPostgres;
import io.incumbent.platform.database.schema.SchemaConfig;
import io.incumbent.platform.database.schema.SchemaInspection;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.CancelKeyProxy;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.Pgpool;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ReleasedDatabase;
import io.incumbent.stores.TestConnections;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.Driver;

@NeedsServers
@Extended
class PostgresChecksTest {

    private static final String INSERT_INSTANCE = """
            INSERT INTO instance_metadata
                (can_consent, instance, group_name, hostname, version, stale_after, connections_max, ttl, margin,
                 heartbeat)
            VALUES (false, '%s', '%s', 'host', '%s', '1 hour', 24, '%s', '1s', '2s')
            """;

    private final PostgresServer server = PostgresServer.shared();

    @Test
    void passesOnMigratedDatabase() {
        var results = check(installed(server));

        assertNoFailure(results);
        assertResult(results, "postgresql.schema", OK, "version");
        assertResult(results, "postgresql.privileges", OK, "");
        assertResult(results, "postgresql.exposure", OK, "");
        assertResult(results, "postgresql.pooler", OK, "No connection pooler");
        assertResult(results, "group.instances", OK, "No instance");
        assertResult(results, "postgresql.activity", OK, "track_activities");
        // The test server trades durability for speed.
        assertResult(results, "postgresql.durability", WARNING, "key=fsync", "ALTER SYSTEM SET fsync = on");
    }

    @Test
    void warnsIfActivityIsNotTracked() {
        var url = installed(server);
        PostgresServer.setForUser(url, "track_activities = off");

        assertResult(check(url), "postgresql.activity", WARNING, "lost host", "Turn on track_activities");
    }

    /** Neon and Supabase give their administrator the admin option for these two roles, but not for their members. */
    @Test
    void administratorOfManagedServiceCanRunDocumentedGrant() throws Exception {
        var url = server.newDatabase();
        var user = newRole(url, "");
        var administrator = newRole(url, "");
        var grant = Files.readAllLines(Path.of("docs/operations/postgresql.md")).stream()
                .filter(line -> line.matches("GRANT .*pg_signal_backend.* TO incumbent;"))
                .findFirst()
                .orElseThrow();

        PostgresServer.execute(
                url,
                "GRANT pg_monitor, pg_signal_backend TO " + administrator + " WITH ADMIN OPTION",
                "SET ROLE " + administrator + "; " + grant.replace("incumbent", user));

        var privileges = "SELECT pg_has_role('%s', name, 'USAGE')"
                + " FROM unnest('{pg_read_all_stats,pg_signal_backend}'::text[]) name";
        assertThat(TestConnections.query(url, privileges.formatted(user), row -> row.getBoolean(1)))
                .containsExactly(true, true);
    }

    @Test
    void reportsPendingMigrationsWithoutApplyingThem() throws SQLException {
        var url = server.newDatabase();

        var results = check(url);

        assertNoFailure(results);
        assertResult(results, "postgresql.schema", OK, "pending");
        assertNoFailure(check(url, PostgresServer.USER, Map.of("incumbent.schema.name", "own")));
        assertResult(
                check(url, PostgresServer.USER, Map.of("incumbent.schema.mode", "external")),
                "postgresql.schema",
                FAILED,
                "pending",
                "incumbent migrate");
        var created = """
                SELECT (SELECT count(*) FROM pg_class WHERE relnamespace = 'public'::regnamespace)
                     + (SELECT count(*) FROM pg_namespace WHERE nspname = 'own')
                """;
        try (var connection = PostgresServer.connect(url)) {
            assertThat(Sql.query(connection, created, row -> row.getInt(1))).containsExactly(0);
        }
    }

    @Test
    void failsWhileInstancesOfAnOldBuildAreRunning() {
        var url = ReleasedDatabase.restoreRunning(server, "f42a9e5");

        assertResult(check(url), "postgresql.schema", FAILED, "web-2-4fbab9c0 (group orders)", "Stop them");
        assertResult(check(ReleasedDatabase.restore(server, "a50987a")), "postgresql.schema", OK, "version: 0");
    }

    @Test
    void findsProblemsBeforeFirstMigration() {
        var url = server.newDatabase();
        var other = newRole(url, "");
        PostgresServer.execute(
                url,
                "CREATE TABLE schedules ()",
                "CREATE TABLE instances ()",
                "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO " + other);

        var results = check(url);

        assertResult(results, "postgresql.names", FAILED, "table schedules", "incumbent.schema.name");
        assertResult(results, "postgresql.exposure", WARNING, other, "incumbent.schema.name");
        assertThat(results).filteredOn(result -> result.status() == FAILED).hasSize(1);
        assertResult(check(url, other, Map.of()), "postgresql.privileges", FAILED, "CREATE on schema public", "Grant");
        assertResult(
                check(url, other, Map.of("incumbent.schema.name", "own")),
                "postgresql.privileges",
                FAILED,
                "cannot create it",
                "CREATE SCHEMA own");
    }

    @Test
    void findsMissingPrivilegesExposedTablesAndLowConnectionLimit() {
        var url = installed(server);
        var user = newRole(url, "CONNECTION LIMIT 10");
        var other = newRole(url, "");
        PostgresServer.execute(
                url, "GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + user, "GRANT SELECT ON signals TO " + other);

        var results = check(url, user, Map.of());

        assertResult(results, "postgresql.privileges", FAILED, "INSERT on signals", "grants.sql");
        assertResult(results, "postgresql.exposure", WARNING, other, "REVOKE ALL");
        assertResult(results, "postgresql.connections", WARNING, "role allows 10", "incumbent.pool.max-size");
    }

    @Test
    void acceptsManyInstancesThatOnlyRunPrograms() {
        var url = installed(server);
        var user = newRole(url, "CONNECTION LIMIT 97");
        PostgresServer.execute(url, "GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + user, """
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, stale_after,
                                               connections_max,
                                               nonce, name, ttl, margin, heartbeat, candidacy)
                SELECT false, 'job-' || n, 'group-' || n % 20, 'host', '1', '1 hour', 2,
                       gen_random_uuid(), 'job', '10s', '1s', '3s', 'standing'
                  FROM generate_series(1, 40) n
                """);

        var results = check(url, user, Map.of());

        assertResult(results, "postgresql.connections", OK, "running instances: 80, one more instance: 2");
    }

    @Test
    void findsNewerSchemaAndSecondInstallation() {
        var url = installed(server);
        assertResult(
                check(url, PostgresServer.USER, Map.of("incumbent.schema.name", "own")),
                "postgresql.schema",
                FAILED,
                "already installed",
                "incumbent.schema.name");

        PostgresServer.execute(url, """
                INSERT INTO incumbent_schema_history
                    (installed_rank, version, description, type, script, installed_by, execution_time, success)
                VALUES (999, '999', 'future', 'SQL', 'future', 'test', 0, true)
                """, "INSERT INTO schema_compatibility VALUES (999, '99.0.0')");

        assertResult(check(url), "postgresql.schema", FAILED, "newer", "99.0.0");
    }

    @Test
    void comparesGroupAndSettingsWithRunningInstances() {
        var url = installed(server);
        PostgresServer.execute(url, INSERT_INSTANCE.formatted("billing-1", "billing", "0.1.0", "9s"));
        assertResult(check(url), "group.instances", OK, "billing");

        PostgresServer.execute(url, INSERT_INSTANCE.formatted("orders-1", "orders", "0.1.0", "9s"));
        assertResult(check(url), "group.settings", OK, "");

        PostgresServer.execute(url, INSERT_INSTANCE.formatted("orders-2", "orders", "0.2.0", "30s"));
        var results = check(url);
        assertResult(results, "group.instances", OK, "orders-1, orders-2");
        assertResult(results, "group.settings", WARNING, "9s here, but orders-2 has 30s", "incumbent.election.ttl");
        assertResult(results, "group.settings", OK, "orders-2 has 0.2.0");
    }

    @Test
    void doesNotCountStoppedInstances() {
        var url = installed(server);
        PostgresServer.execute(
                url,
                INSERT_INSTANCE.formatted("orders-1", "orders", "0.1.0", "9s"),
                INSERT_INSTANCE.formatted("orders-2", "orders", "0.1.0", "9s"),
                "UPDATE instance_metadata SET candidacy = 'draining' WHERE instance = 'orders-1'");
        var user = newRole(url, "CONNECTION LIMIT 50");
        PostgresServer.execute(url, "GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + user);
        var results = check(url, user, Map.of());
        assertResult(results, "group.instances", OK, "orders: orders-2.");
        assertResult(results, "postgresql.connections", OK, "running instances: 24,");
    }

    @Test
    void explainsFailedConnections() throws IOException {
        var refused = check("jdbc:postgresql://127.0.0.1:" + Ports.free() + "/incumbent");
        assertResult(refused, "postgresql.connection", FAILED, "unreachable", "host and port");
        assertResult(refused, "group", SKIPPED, "");
        assertThat(refused).noneMatch(result -> result.message().contains("retrying"));

        assertResult(check(server.newDatabase(), "nobody", Map.of()), "postgresql.connection", FAILED, "nobody");

        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var url = "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/incumbent?loginTimeout=0.2";
            assertResult(check(url), "postgresql.connection", FAILED, "");
        }
    }

    @Test
    void rejectsReadOnlyDatabase() {
        var url = installed(server) + "?options=-c%20default_transaction_read_only=on";

        var results = check(url);

        assertResult(results, "postgresql.primary", FAILED, "read-only", "default_transaction_read_only");
        assertThat(results).filteredOn(result -> result.status() == FAILED).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "db/x?sslmode=verify-full, OK, are verified",
        "localhost/x, OK, local",
        "db/x, WARNING, unencrypted",
        "db/x?sslmode=require, WARNING, certificate is not verified",
        "db/x?sslmode=verify-ca, WARNING, host name is not verified",
        "db/x?sslmode=verify-full&sslfactory=org.postgresql.ssl.NonValidatingFactory, WARNING, not verified"
    })
    void evaluatesTlsSettings(String address, Result.Status status, String message) throws SQLException {
        var properties = Objects.requireNonNull(Driver.parseURL("jdbc:postgresql://" + address, null));

        assertResult(List.of(ServerChecks.tls(properties, false)), "postgresql.tls", status, message);
    }

    @Test
    @Tag("programs")
    void detectsPoolerThatSharesSessions() {
        var url = installed(server);
        try (var pooler = PgBouncer.start(server, Map.of("pool_mode", "transaction"))) {
            var pooled = pooler.url(url).replaceFirst("\\?.*", "");

            var results = check(pooled, PostgresServer.USER, Map.of("incumbent.schema.direct-url", pooled));
            assertNoFailure(results);
            assertResult(results, "postgresql.pooler", OK, "Notifications do not get through");
            assertResult(results, "postgresql.direct-url", WARNING, "Notifications");
            assertResult(results, "postgresql.routing", OK, "");
        }
    }

    @Test
    @Tag("programs")
    void findsStandbyAndPoolerThatSendsFenceToIt() throws IOException {
        try (var primary = PostgresServer.start()) {
            var url = installed(primary);
            try (var standby = primary.standby()) {
                assertResult(check(standby.url(url)), "postgresql.primary", FAILED, "standby", "primary");
                try (var pgpool = Pgpool.start(primary, standby, "write_function_list = 'nextval,setval'")) {
                    var results = check(pgpool.url(url).replaceFirst("\\?.*", "") + "?prepareThreshold=0");
                    assertResult(results, "postgresql.routing", FAILED, "incumbent_fence", "write_function_list");
                    assertResult(results, "postgresql.locks", OK, "");
                    assertResult(results, "postgresql.primary", OK, "");
                }
                try (var pgpool = Pgpool.start(primary, standby, "failover_on_backend_error = on")) {
                    var results = check(pgpool.url(url).replaceFirst("\\?.*", "") + "?prepareThreshold=0");
                    assertResult(results, "postgresql.routing", WARNING, "reads", "database_redirect_preference_list");
                    assertResult(results, "postgresql.locks", WARNING, "Pgpool-II", "failover_on_backend_error");
                }
            }
        }
    }

    @Test
    void warnsIfLeaseDependsOnCommitsThatCanBeLost() {
        assertThat(ReplicationChecks.lease(true, false).status()).isEqualTo(Result.Status.OK);
        assertThat(ReplicationChecks.lease(false, false).fix().orElseThrow()).contains("fsync");
        assertThat(ReplicationChecks.lease(true, true).fix().orElseThrow()).contains("synchronous_standby_names");
    }

    /** The test standby has the default application name, walreceiver. */
    @Test
    @Tag("programs")
    void countsOnlyListedSynchronousStandbys() {
        var name = "postgresql.replication";
        try (var primary = PostgresServer.start()) {
            var url = installed(primary);
            var user = newRole(url, "");
            assertResult(check(url), name, OK, "No standby");
            try (var _ = primary.standby()) {
                awaitResult(url, name, WARNING, "asynchronous");
                assertResult(
                        check(url, user, Map.of()), "postgresql.redis-outage", WARNING, "asynchronous", "step-down");

                for (var names : List.of("other", "ANY 2 (walreceiver, other)", "2 (*)", "\"a,walreceiver\"")) {
                    setSynchronousStandbys(url, names);
                    assertResult(check(url), name, FAILED, "Commits block", "application_name");
                    assertResult(check(url, user, Map.of()), name, FAILED, "Commits block");
                }
                for (var names : List.of("other, WalReceiver", "any 1 (other, \"walreceiver\")", "FIRST 1 (*)")) {
                    setSynchronousStandbys(url, names);
                    awaitResult(url, name, OK, "is synchronous");
                    assertResult(check(url), "postgresql.redis-outage", OK, "No asynchronous");
                    assertResult(check(url, user, Map.of()), name, SKIPPED, "pg_read_all_stats");
                }
                var local = url + "?options=-c%20synchronous_commit=local";
                assertResult(check(local), name, OK, "is synchronous");
            }
        }
    }

    @Test
    @Tag("programs")
    void explainsHiddenTimelineAndWarnsOnlyWithAsynchronousReplica() {
        var name = "postgresql.timeline";
        try (var primary = PostgresServer.start()) {
            var url = installed(primary);
            var user = newRole(url, "");
            assertResult(check(url, user, Map.of()), name, OK, "detects a promotion");

            PostgresServer.execute(url, "REVOKE EXECUTE ON FUNCTION pg_walfile_name FROM PUBLIC");
            assertResult(check(url, user, Map.of()), name, OK, "cannot detect a promotion");
            try (var _ = primary.standby()) {
                awaitResult(url, "postgresql.replication", WARNING, "asynchronous");
                assertResult(check(url, user, Map.of()), name, WARNING, "terms can repeat", "pg_walfile_name()");
            }
        }
    }

    private static void setSynchronousStandbys(String url, String names) {
        PostgresServer.execute(
                url, "ALTER SYSTEM SET synchronous_standby_names = '" + names + "'", "SELECT pg_reload_conf()");
        await().atMost(1, MINUTES)
                .until(
                        () -> LeadershipStoreFixture.rows(url, "SHOW synchronous_standby_names"),
                        List.of(names)::equals);
    }

    private static void awaitResult(String url, String name, Result.Status status, String message) {
        await().atMost(1, MINUTES).untilAsserted(() -> assertResult(check(url), name, status, message));
    }

    @Test
    void acceptsProxyThatReplacesCancellationKey() throws IOException {
        try (var proxy = new CancelKeyProxy(server)) {
            var url = proxy.url(installed(server));

            var results = check(url, PostgresServer.USER, Map.of("incumbent.schema.direct-url", url));

            assertNoFailure(results);
            assertResult(results, "postgresql.pooler", OK, "Notifications get through");
            assertResult(results, "postgresql.direct-url", OK, "");
        }
    }

    @Test
    void checksLoginAndDatabaseOfDirectUrl() {
        var url = server.newDatabase();
        var user = newRole(url, "");
        var asOwner = "?user=" + PostgresServer.USER;

        assertResult(
                check(url, user, Map.of("incumbent.schema.direct-url", url + asOwner)),
                "postgresql.privileges",
                OK,
                "can apply");
        assertResult(
                check(url, user, Map.of("incumbent.schema.direct-url", server.newDatabase() + asOwner)),
                "postgresql.direct-url",
                FAILED,
                "different database");
    }

    @Test
    @EnabledIf("io.incumbent.platform.tls.TestCa#isOpensslInstalled")
    void reportsTlsThatDriverPropertiesConfigure(@TempDir Path directory) throws Exception {
        try (var postgres = TlsPostgres.start(directory)) {
            var login = new Properties();
            login.putAll(Map.of(
                    "user",
                    PostgresServer.USER,
                    "sslmode",
                    "verify-full",
                    "sslrootcert",
                    postgres.expand("DIR/ca.crt")));

            var results = check(postgres.expand("postgres://HOST/postgres"), login, Map.of());

            assertResult(results, "postgresql.tls", OK, "are verified");
        }
    }

    private static String installed(PostgresServer postgres) {
        var url = postgres.migratedDatabase();
        PostgresServer.execute(url, "ALTER TABLE flyway_schema_history RENAME TO incumbent_schema_history");
        return url;
    }

    private static String newRole(String url, String options) {
        var name = "r" + UUID.randomUUID().toString().replace("-", "");
        PostgresServer.execute(url, "CREATE ROLE " + name + " LOGIN " + options);
        return name;
    }

    private static List<Result> check(String url) {
        return check(url, PostgresServer.USER, Map.of());
    }

    private static List<Result> check(String url, String user, Map<String, String> settings) {
        var login = new Properties();
        login.setProperty("user", user);
        return check(url, login, settings);
    }

    private static List<Result> check(String url, Properties login, Map<String, String> settings) {
        var user = login.getProperty("user");
        FreshConnections connections = () -> new LoginDriver().connect(url, login);
        var schema = TestConfig.of(SchemaConfig.class, settings);
        var errors = DatabaseErrorMessages.of(
                TestConfig.of(DatabaseConfig.class, Map.of("incumbent.database.username", user)));
        var identity = Identities.registered("orders", "check", "host", "0.1.0");
        var timing = ElectionSettings.timing(TestConfig.of(
                ElectionConfig.class,
                Map.of(
                        "incumbent.election.ttl",
                        "9s",
                        "incumbent.election.margin",
                        "1s",
                        "incumbent.election.redis-outage",
                        "ride-through",
                        "incumbent.election.renew-interval",
                        "2s")));
        return runChecks(List.of(new PostgresChecks(
                connections,
                schema.directUrl().map(direct -> () -> new LoginDriver().connect(direct, login)),
                new SearchPath(schema.name()),
                new SchemaInspection(schema, Flyway.configure(), errors, identity),
                new GroupChecks(identity, timing),
                errors,
                24,
                LeaseStoreType.REDIS)));
    }
}
