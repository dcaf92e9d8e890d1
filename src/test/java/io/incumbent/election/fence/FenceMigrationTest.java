package io.incumbent.election.fence;

import static io.incumbent.election.postgres.LeadershipStoreFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;

/** Tests the migrations that replace the body of {@code incumbent_fence}. */
@NeedsServers
class FenceMigrationTest {

    private static final String SCHEMA = "Our Schema";
    private static final String FUNCTION = "\"Our Schema\".incumbent_fence";
    private static final String SELECT_ATTRIBUTES = """
            SELECT to_jsonb(p) - 'prosrc' - 'proconfig', array_remove(proconfig, 'lock_timeout=40s')
              FROM pg_proc p WHERE proname = 'incumbent_fence'
            """;

    @Test
    void keepsOwnerPrivilegesAndCustomTimeLimit() throws SQLException {
        var url = PostgresServer.shared().newDatabase();
        migrate(url, "8");
        PostgresServer.execute(
                url,
                "ALTER FUNCTION " + FUNCTION + " OWNER TO pg_database_owner",
                "GRANT USAGE ON SCHEMA \"Our Schema\" TO pg_database_owner",
                "GRANT SELECT ON \"Our Schema\".leadership TO pg_database_owner",
                "GRANT EXECUTE ON FUNCTION " + FUNCTION + " TO pg_monitor",
                "ALTER FUNCTION " + FUNCTION + " SET lock_timeout = '40s'");
        var before = rows(url, SELECT_ATTRIBUTES);

        migrate(url, "latest");

        assertThat(rows(url, SELECT_ATTRIBUTES)).isEqualTo(before);
        try (var connection = PostgresServer.connect(url);
                var statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("""
                    INSERT INTO "Our Schema".leadership
                           (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)
                    VALUES ('orders', 1, 'bid', 'a', 'host', now(), now(), now() + interval '1 hour')
                    """);
            statement.execute("SELECT " + FUNCTION + "('orders', 1)");
            var timeouts = statement.executeQuery(
                    "SELECT current_setting('statement_timeout') || ' ' || current_setting('lock_timeout')");
            timeouts.next();
            assertThat(timeouts.getString(1)).isEqualTo("40s 40s");
        }
    }

    private static void migrate(String url, String version) {
        Flyway.configure()
                .dataSource(url, PostgresServer.USER, "")
                .schemas(SCHEMA)
                .target(version)
                .load()
                .migrate();
    }
}
