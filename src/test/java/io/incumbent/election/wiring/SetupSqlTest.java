package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.FencedResult;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.mutiny.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the scripts in deploy/postgresql grant the application exactly the privileges that it needs. */
@Timeout(120)
@NeedsServers
@Extended
class SetupSqlTest {

    private static PostgresServer server;
    private static AdministratorSetup setup;
    private static String applicationUrl;

    @BeforeAll
    static void setUp() {
        server = PostgresServer.start();
        setup = AdministratorSetup.twoRoles(server);
        applicationUrl = setup.urlOf(AdministratorSetup.APPLICATION);
        PostgresServer.execute(setup.url(), "CREATE ROLE stranger LOGIN");
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @Test
    void grantedPrivilegesAreSufficientForElection() {
        assertElectionAndHandoverSucceed(applicationUrl);
    }

    @Test
    void singleRoleSetupSupportsElection() {
        try (var dedicated = PostgresServer.start()) {
            assertElectionAndHandoverSucceed(
                    AdministratorSetup.oneRole(dedicated).urlOf(AdministratorSetup.APPLICATION));
        }
    }

    @Test
    void revokingAnyElectionPrivilegeCausesClearError() throws SQLException {
        var calls = new StoreOperationsRunner(applicationUrl);
        calls.runAll();
        var grants = rows("SELECT privilege_type || ' ON ' || table_name FROM information_schema.role_table_grants"
                + " WHERE grantee = 'incumbent'"
                + " AND table_name IN ('leadership', 'leadership_history', 'instance_metadata', 'instances',"
                + " 'database_identity')");
        assertThat(grants).hasSizeGreaterThan(10);

        for (var grant : grants) {
            execute("REVOKE " + grant + " FROM incumbent");
            try {
                var error = catchThrowable(calls::runAll);

                assertThat(error).as(grant).isNotNull();
                assertThat(explain(error))
                        .as(grant)
                        .startsWith("The database user lacks required privileges")
                        .contains(" key=incumbent.database.username value=incumbent"
                                + " error=\"ERROR: permission denied for ")
                        .contains(grant.replaceFirst(".* ", "") + "\"");
            } finally {
                execute("GRANT " + grant + " TO incumbent");
                execute("UPDATE leadership SET released_at = now()"); // The failed run may still hold the term.
            }
        }
        assertThatCode(calls::runAll).doesNotThrowAnyException();
    }

    @Test
    void applicationCanReadButNotWriteMigrationHistory() {
        var flyway = setup.flyway(AdministratorSetup.APPLICATION);

        assertThat(flyway.info().pending()).isEmpty();
        assertThatCode(flyway::validate).doesNotThrowAnyException();
        assertDenied("INSERT INTO incumbent_schema_history SELECT * FROM incumbent_schema_history");
        execute("REVOKE SELECT ON incumbent_schema_history FROM incumbent");
        try {
            assertThat(explain(catchThrowable(flyway::validate)))
                    .contains("permission denied for table incumbent_schema_history");
        } finally {
            execute("GRANT SELECT ON incumbent_schema_history TO incumbent");
        }
    }

    @Test
    void grantsCoverEveryMigratedTable() {
        var identitySequences = "SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'i'";
        assertThat(rows("SELECT relname FROM pg_class WHERE relnamespace = 'incumbent'::regnamespace"
                        + " AND relkind IN ('r', 'p', 'v', 'm', 'S') AND oid NOT IN (" + identitySequences + ")"
                        + " AND NOT has_table_privilege('incumbent', oid, 'SELECT')"))
                .isEmpty();
    }

    @Test
    void grantsScriptIsIdempotent() {
        assertThatCode(() -> setup.runScript("grants.sql", AdministratorSetup.OWNER))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE mine ()",
                "CREATE TABLE public.mine ()",
                "CREATE TEMP TABLE mine ()",
                "CREATE SCHEMA mine",
                "CREATE ROLE mine",
                "CREATE DATABASE mine",
                "SET ROLE incumbent_owner",
                "DROP TABLE leadership_history",
                "ALTER TABLE leadership DROP CONSTRAINT leadership_term_is_positive",
                "TRUNCATE leadership",
                "DELETE FROM leadership",
                "UPDATE database_identity SET id = gen_random_uuid()",
                "DELETE FROM database_identity",
                "UPDATE schema_compatibility SET works_with_from = '0'"
            })
    void deniesStatementsThatApplicationDoesNotNeed(String statement) {
        assertDenied(statement);
    }

    @Test
    void otherRolesCannotConnect() {
        var error = catchThrowable(() -> PostgresServer.connect(setup.urlOf("stranger")));

        assertThat(explain(error))
                .startsWith("The database user lacks required privileges")
                .contains("database 'incumbent'");
    }

    /** Tests the {@code REVOKE} statements that docs/operations/postgresql.md recommends. */
    @Test
    void advisoryLocksCanBeRevokedFromOtherRoles() throws IOException, SQLException {
        var lockQuery = "SELECT pg_advisory_lock(1)";
        try (var dedicated = PostgresServer.start()) {
            var shared = AdministratorSetup.twoRoles(dedicated);
            PostgresServer.execute(
                    shared.url(), "CREATE ROLE stranger LOGIN", "GRANT CONNECT ON DATABASE incumbent TO stranger");
            try (var unrelatedUser = PostgresServer.connect(shared.urlOf("stranger"));
                    var statement = unrelatedUser.createStatement()) {
                assertThatCode(() -> statement.execute(lockQuery)).doesNotThrowAnyException();

                PostgresServer.execute(shared.url(), sqlFromDocs("operations/postgresql.md", "REVOKE EXECUTE"));

                assertThatThrownBy(() -> statement.execute(lockQuery))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("42501"));
                assertThatThrownBy(() -> statement.execute("SELECT pg_advisory_xact_lock_shared(1)"))
                        .hasMessageContaining("permission denied");
            }
            assertElectionAndHandoverSucceed(shared.urlOf(AdministratorSetup.APPLICATION));
        }
    }

    /** Tests the {@code GRANT} statements that docs/concepts/fencing.md recommends. */
    @Test
    void externalRoleCanOnlyCallFenceFunction() throws IOException, SQLException {
        PostgresServer.execute(
                setup.url(), "CREATE ROLE shop LOGIN", sqlFromDocs("concepts/fencing.md", "GRANT CONNECT"));
        execute("INSERT INTO leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)"
                + " VALUES ('shop', 7, 'a/1', 'a', 'h', now(), now(), now() + interval '1 h')");
        try (var externalConnection = PostgresServer.connect(setup.urlOf("shop"));
                var statement = externalConnection.createStatement()) {
            statement.execute("SET search_path = shop");
            statement.execute("CREATE TABLE leadership AS"
                    + " SELECT 'shop' AS group_name, 8 AS term, NULL::timestamptz AS released_at,"
                    + " now() + '1 h' AS expires_at");

            assertThatCode(() -> statement.execute("SELECT incumbent.incumbent_fence('shop', 7)"))
                    .doesNotThrowAnyException();
            assertThatThrownBy(() -> statement.execute("SELECT incumbent.incumbent_fence('shop', 8)"))
                    .hasMessageContaining("a is the leader in term 7");
            assertThatThrownBy(() -> statement.execute("SELECT * FROM incumbent.leadership"))
                    .hasMessageContaining("permission denied");
        }
        assertThat(rows("SELECT rolname FROM pg_roles WHERE rolname IN ('incumbent', 'shop', 'stranger')"
                        + " AND has_function_privilege(oid, 'incumbent.incumbent_fence(text, bigint)', 'EXECUTE')"))
                .containsExactlyInAnyOrder("incumbent", "shop");
    }

    /** Returns the SQL code block in the given document that starts with {@code prefix}. */
    private static String sqlFromDocs(String document, String prefix) throws IOException {
        var block = Pattern.compile("```sql\\s+(" + prefix + ".*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("docs", document)));
        assertThat(block.find()).isTrue();
        return block.group(1);
    }

    @Test
    void tablesAppearMissingWithoutSchemaUsagePrivilege() {
        execute("REVOKE USAGE ON SCHEMA incumbent FROM incumbent");
        try {
            assertThatThrownBy(() -> queryAsApplication("SELECT FROM leadership"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("42P01"));
        } finally {
            execute("GRANT USAGE ON SCHEMA incumbent TO incumbent");
        }
    }

    @Test
    void roleSettingsTakePrecedenceOverDatabaseSettings() throws SQLException {
        execute("ALTER DATABASE incumbent SET default_transaction_isolation = 'repeatable read'");
        try {
            assertThat(queryAsApplication("SHOW transaction_isolation")).isEqualTo("read committed");
            assertThat(queryAsApplication("SHOW search_path")).isEqualTo("incumbent");
            assertThat(List.of(
                            queryAsApplication("SHOW statement_timeout"),
                            queryAsApplication("SHOW lock_timeout"),
                            queryAsApplication("SHOW idle_in_transaction_session_timeout")))
                    .containsOnly("30s");
        } finally {
            execute("ALTER DATABASE incumbent RESET default_transaction_isolation");
        }
    }

    private static void assertElectionAndHandoverSucceed(String url) {
        var members = new ArrayList<TestCoordinator>();
        var vertx = Vertx.vertx();
        try (var redis = RedisServer.start()) {
            for (int i = 0; i < 3; i++) {
                members.add(new TestCoordinator(
                        url, redis, vertx, new SimpleMeterRegistry(), TestConfig.STABLE_AND_FREQUENT));
            }
            var first = awaitLeader(members);
            assertThat(first.runFenced((connection, term) -> 7)).isInstanceOf(FencedResult.Committed.class);
            var term = first.term().orElseThrow();
            first.stop();

            assertThat(awaitLeader(members).term().orElseThrow()).isGreaterThan(term);
        } finally {
            members.forEach(TestCoordinator::close);
            vertx.close().await().atMost(Duration.ofSeconds(60));
        }
    }

    private static TestCoordinator awaitLeader(List<TestCoordinator> members) {
        return await().until(
                        () -> members.stream()
                                .filter(member -> member.term().isPresent())
                                .toList(),
                        found -> found.size() == 1)
                .getFirst();
    }

    private static void assertDenied(String statement) {
        assertThatThrownBy(() -> queryAsApplication(statement))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("42501"));
    }

    /** Runs a statement as the application role and returns the first value, or an empty string if there is none. */
    private static String queryAsApplication(String sql) throws SQLException {
        try (var connection = PostgresServer.connect(applicationUrl);
                var statement = connection.createStatement()) {
            if (!statement.execute(sql) || !statement.getResultSet().next()) {
                return "";
            }
            return statement.getResultSet().getString(1);
        }
    }

    private static String explain(Throwable error) {
        var config = TestConfig.of(
                DatabaseConfig.class, Map.of("incumbent.database.username", AdministratorSetup.APPLICATION));
        return DatabaseErrorMessages.of(config).explain(error).text();
    }

    /** Runs a statement as the superuser, in the application's schema. */
    private static void execute(String sql) {
        PostgresServer.execute(setup.url(), "SET search_path = incumbent; " + sql);
    }

    private static List<String> rows(String query) {
        return LeadershipStoreFixture.rows(setup.url(), query);
    }
}
