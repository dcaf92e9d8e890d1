package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.documentation.Document;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the setup in a database that also has other applications, roles and installations. */
@Timeout(120)
@NeedsServers
@Extended
class SharedDatabaseTest {

    private static final String NAME = "incumbent.schema.name";
    private static final String OBSERVER = "incumbent_observer";
    private static final String READY = "schema version " + SchemaVersion.REQUIRED_VERSION;
    private static final String INSERT_TERM = "INSERT INTO leadership (group_name, term, bid, instance, hostname,"
            + " elected_at, renewed_at, expires_at) VALUES ('orders', 7, 'a/1', 'a', 'h', now(), now(), 'infinity')";

    private static PostgresServer server;

    private String url;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.start();
        PostgresServer.execute(server.newDatabase(), "CREATE ROLE " + OBSERVER + " LOGIN");
    }

    @BeforeEach
    void createDatabase() {
        url = server.newDatabase();
    }

    @AfterAll
    static void closeServer() {
        server.close();
    }

    @Test
    void reportsEveryNameConflictBeforeCreatingAnything() {
        PostgresServer.execute(
                url,
                "CREATE TABLE schedules (id int)",
                "CREATE VIEW instances AS SELECT 1",
                "CREATE SEQUENCE deliveries",
                "CREATE TYPE signals AS ENUM ()",
                "CREATE INDEX leadership_pk ON schedules (id)",
                "CREATE INDEX deliveries_one_in_flight ON schedules (id)",
                "CREATE FUNCTION incumbent_fence() RETURNS int LANGUAGE sql AS 'SELECT 1'");
        var before = relations();

        assertThat(setUp(Map.of()))
                .contains("table schedules", "view instances", "sequence deliveries", "type signals")
                .contains("index leadership_pk", "index deliveries_one_in_flight", "function incumbent_fence()")
                .contains("Set " + NAME);
        assertThat(relations()).isEqualTo(before);

        assertThat(setUp(Map.of(NAME, "user"))).isEqualTo(READY);
        assertThat(relations()).containsAll(before).contains("\"user\".schedules");
    }

    @Test
    void reportsOnlyForeignObjectsNextToOlderInstallation() {
        migrateTo("3");
        PostgresServer.execute(url, "CREATE TABLE schedules (id int)");

        assertThat(setUp(Map.of())).contains("move Incumbent's tables").endsWith("conflicts=\"table schedules\"");

        PostgresServer.execute(url, "DROP TABLE schedules");
        assertThat(setUp(Map.of())).isEqualTo(READY);
    }

    @Test
    void upgradesInPlaceWhenEmptySchemaComesFirstInSearchPath() {
        migrateTo("3");
        PostgresServer.execute(url, "CREATE SCHEMA " + PostgresServer.USER);

        assertThat(setUp(Map.of())).isEqualTo(READY);
        assertThat(SchemaSnapshot.columns(url)).isEmpty();
    }

    @Test
    void rejectsEmptySchemaNextToInstallationUntilTablesAreMoved() throws IOException {
        assertThat(setUp(Map.of())).isEqualTo(READY);
        PostgresServer.execute(url, INSERT_TERM);

        assertThat(setUp(Map.of(NAME, "incumbent"))).contains("already installed", "existing=public");

        var script = Files.readString(Path.of("deploy/postgresql/move-schema.sql"));
        PostgresServer.execute(url, script.replace("\\set ON_ERROR_STOP on", ""));

        assertThat(setUp(Map.of(NAME, "incumbent"))).isEqualTo(READY);
        assertThat(relations()).allMatch(name -> name.startsWith("incumbent."));
        PostgresServer.execute(url, "SELECT incumbent.incumbent_fence('orders', 7)");
        assertThat(setUp(Map.of())).contains("already installed", "existing=incumbent");
    }

    @Test
    void secondInstallationCannotTakeOverGroupOfFirst() {
        var second = Map.of(NAME, "second", "incumbent.schema.allow-multiple", "true");
        assertThat(setUp(Map.of())).isEqualTo(READY);
        assertThat(setUp(second)).isEqualTo(READY);

        PostgresServer.execute(url, INSERT_TERM);

        assertThat(setUp(second)).contains("group already uses another schema", "group=orders", "existing=public");
        assertThat(setUp(Map.of(NAME, "public"))).isEqualTo(READY);
    }

    @Test
    void explainsSchemaThatUserCannotCreate() {
        PostgresServer.execute(url, "CREATE ROLE limited LOGIN");

        assertThat(setUp(url, "limited", Map.of(NAME, "mine"))).contains("CREATE SCHEMA mine AUTHORIZATION");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Orders", "a,b", "a'b", "pg_temp", "1st", "information_schema"})
    void rejectsInvalidSchemaName(String name) {
        assertThatThrownBy(() -> SetupBeans.validate(TestConfig.of(SchemaConfig.class, Map.of(NAME, name))))
                .hasMessageContaining(NAME + "=" + name);
    }

    @Test
    void warnsOnceAboutUnrelatedRolesAndGrantsThemNothing() {
        PostgresServer.execute(
                url,
                "CREATE ROLE anon; CREATE ROLE web LOGIN; CREATE ROLE analyst LOGIN; CREATE ROLE editor",
                "CREATE ROLE runtime; CREATE ROLE rotated LOGIN IN ROLE runtime",
                "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT, INSERT, UPDATE ON TABLES TO anon, web");
        migrateTo("3");
        PostgresServer.execute(
                url,
                "GRANT INSERT, UPDATE ON leadership TO PUBLIC, runtime, editor",
                "GRANT SELECT (body) ON signals TO analyst");
        try (var log = new LogCapture(Grants.class);
                var job = SetupRun.start(SetupRun.MIGRATE_ONCE, url)) {
            assertThat(job.awaitReady()).as(job.status().message()).isTrue();
            assertThat(SchemaSnapshot.query(
                            url,
                            "SELECT grantee FROM information_schema.table_privileges"
                                    + " WHERE table_name = 'leadership_orders' AND privilege_type = 'DELETE'"))
                    .containsExactlyInAnyOrder(PostgresServer.USER, "runtime");
            var warnings = log.lines().stream()
                    .filter(line -> line.contains("analyst"))
                    .toList();
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("anon", "web", "PUBLIC")
                    .doesNotContain("runtime");

            PostgresServer.execute(url, warnings.getFirst().split("`", -1)[1]);

            assertThat(setUp(url, "rotated", Map.of())).isEqualTo(READY);
            assertThat(log.lines())
                    .filteredOn(line -> line.matches(".*(analyst|anon|runtime).*"))
                    .hasSize(1);
        }
    }

    @Test
    void acceptsDocumentedGrantsForObserver() throws SQLException {
        assertThat(setUp(Map.of())).isEqualTo(READY);
        grantObserverPrivileges();

        try (var log = new LogCapture(Grants.class)) {
            assertThat(setUp(Map.of())).isEqualTo(READY);
            assertThat(log.lines()).noneMatch(line -> line.contains(OBSERVER));
        }
        assertThat(unrelatedAccess()).isEmpty();
    }

    /** The cases share a database, because each migration is expensive. The suggested REVOKE resets it. */
    @Test
    void warnsAboutObserverThatCanReadBodiesOrWrite() throws SQLException {
        assertThat(setUp(Map.of())).isEqualTo(READY);
        for (var privilege : List.of(
                "SELECT ON signals",
                "SELECT (body) ON signals",
                "SELECT ON signal_requests",
                "UPDATE (received_at) ON signals",
                "UPDATE (term) ON leadership",
                "INSERT ON leadership_orders",
                "DELETE ON deliveries")) {
            grantObserverPrivileges();
            PostgresServer.execute(url, "GRANT " + privilege + " TO " + OBSERVER);

            var warning = unrelatedAccess().orElse("");

            assertThat(warning).as(privilege).contains(OBSERVER);
            PostgresServer.execute(url, warning.split("`", -1)[1]);
            assertThat(unrelatedAccess()).as(privilege).isEmpty();
        }
    }

    @Test
    void warnsIfEveryRoleHasTheGrantsForObserver() throws SQLException {
        assertThat(setUp(Map.of())).isEqualTo(READY);
        PostgresServer.execute(url, observerGrants().replace(OBSERVER, "PUBLIC"));

        assertThat(unrelatedAccess().orElseThrow()).contains("PUBLIC");
    }

    private void grantObserverPrivileges() {
        PostgresServer.execute(url, "GRANT USAGE ON SCHEMA public TO " + OBSERVER, observerGrants());
    }

    private static String observerGrants() {
        return Document.read(Path.of("docs/operations/monitoring.md")).blockStartingWith("GRANT SELECT");
    }

    /** Returns the warning of {@code incumbent check}. */
    private Optional<String> unrelatedAccess() throws SQLException {
        try (var connection = DriverManager.getConnection(url, PostgresServer.USER, "")) {
            return Grants.findUnrelatedAccess(connection, true).map(Diagnosis::text);
        }
    }

    private String setUp(Map<String, String> config) {
        // The lock of an earlier attempt is released asynchronously, when its server process exits.
        await().until(() -> SchemaSnapshot.lockHolders(url).isEmpty());
        return setUp(url, config);
    }

    static String setUp(String url, Map<String, String> config) {
        return setUp(url, PostgresServer.USER, config);
    }

    /** Makes one setup attempt and returns its final message. */
    static String setUp(String url, String user, Map<String, String> config) {
        var plan = new SetupRun.Plan(RunMode.SERVE, TestConfig.merged(SetupRun.MIGRATE_ONCE.config(), config));
        try (var run = SetupRun.start(plan, url, user, "run-00000001")) {
            run.awaitReady();
            return run.status().message();
        }
    }

    private void migrateTo(String version) {
        Flyway.configure()
                .dataSource(url, PostgresServer.USER, "")
                .table(SchemaVersion.HISTORY_TABLE)
                .target(version)
                .load()
                .migrate();
    }

    private List<String> relations() {
        return SchemaSnapshot.query(
                url,
                "SELECT relnamespace::regnamespace || '.' || relname FROM pg_class WHERE oid >= 16384"
                        + " AND relnamespace <> 'pg_toast'::regnamespace ORDER BY 1");
    }
}
