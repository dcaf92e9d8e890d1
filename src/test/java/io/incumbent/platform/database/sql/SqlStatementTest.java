package io.incumbent.platform.database.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.database.waits.TransactionTimeouts;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
class SqlStatementTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a::text",
                "':a ? -- $$'",
                "'it''s :a'",
                "'\\'",
                "E'\\' :a '' :b'",
                "\":a ? ' /*\"",
                "$$ :a ' ? $$",
                "$body$ :a $$ -- $body$",
                "a$b$",
                "a[1:n], a[(1):n], a[1:]"
            })
    void leavesTextThatIsNotParameterUnchanged(String text) {
        var statement = SqlStatement.of("SELECT :first, " + text + ", :last::int");

        assertThat(statement).hasToString("SELECT ?, " + text + ", ?::int");
        assertThat(statement.parameters()).containsExactly("first", "last");
        assertThat(statement.text().replacePlaceholders(List.of("$1", "$2")))
                .isEqualTo("SELECT $1, " + text + ", $2::int");
    }

    @Test
    void removesComments() {
        var statement = SqlStatement.of("""
                -- It's :a?
                SELECT/* it's
                :b */1 -- :c /*
                    -- $$
                  FROM t;
                """);

        assertThat(statement).hasToString("SELECT 1\n  FROM t");
        assertThat(statement.parameters()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"?", "$1", "'a", "\"a", "$a$ b $c$", "/* a", "/* a /* b */ c */"})
    void rejectsTextThatItCannotParse(String text) {
        assertThatThrownBy(() -> SqlStatement.of("SELECT " + text)).hasMessageEndingWith("at: " + text);
    }

    @Test
    void rejectsUnknownStatementName() {
        assertThatThrownBy(() -> SqlStatement.load("election/fence.sql", "loc"))
                .hasMessage("election/fence.sql has 0 statements named loc");
    }

    @Test
    void rejectsUnusedRepeatedAndMissingParameters() {
        var statement = SqlStatement.of("SELECT :a, :b").with("a", 1);
        var complete = statement.with("b", 2);

        assertThatThrownBy(() -> statement.with("c", 1)).hasMessageStartingWith("parameter :c is unused");
        assertThatThrownBy(() -> statement.with("a", 1)).hasMessageStartingWith("parameter :a is unused or already");
        assertThatThrownBy(() -> statement.then(complete)).hasMessageStartingWith("parameter :b is not bound");
        assertThatThrownBy(() -> complete.then(statement)).hasMessageStartingWith("parameter :b is not bound");
    }

    @Test
    void sendsAppendedStatementsInOneTransactionWithTheirOwnValues() throws SQLException {
        var set = SqlStatement.of("SELECT set_config('incumbent.test', :value, true)");
        var get = SqlStatement.of("SELECT concat(:value, current_setting('incumbent.test'), :delay_ms, :value)");

        try (var connection = PostgresServer.connect(PostgresServer.shared().url())) {
            var both = set.with("value", "a")
                    .then(get.with("delay_ms", Duration.ofSeconds(1)).with("value", "b"));

            assertThat(both.query(connection, row -> row.getString(1))).containsExactly("ba1000b");
            assertThatThrownBy(() -> set.execute(connection)).hasMessageStartingWith("parameter :value is not bound");
        }
    }

    @Test
    void passesRowsOfEarlierStatementsToTheirConsumers() throws SQLException {
        var rows = new ArrayList<String>();
        var first = SqlStatement.of("SET jit = off; SELECT ';' /* ; */; SELECT unnest('{a,b}'::text[]); -- ;\n")
                .onEachRow(row -> rows.add("first " + row.getString(1)));
        var second = SqlStatement.of("SELECT 'c'").onEachRow(row -> rows.add("second " + row.getString(1)));

        try (var connection = PostgresServer.connect(PostgresServer.shared().url())) {
            new TransactionTimeouts(Duration.ofMinutes(1)).applyTo(connection);
            var all = first.then(second).then(SqlStatement.of("SELECT 'd'")).withGenericPlan();

            assertThat(all.query(connection, row -> row.getString(1))).containsExactly("d");
            assertThat(rows).containsExactly("first a", "first b", "second c");
        }
    }

    @Test
    void preparesOnlyCachedStatementsOnServer() throws SQLException {
        try (var connection = PostgresServer.connect(PostgresServer.shared().url())) {
            for (int i = 0; i < 10; i++) {
                SqlStatement.of("SELECT :a AS cached").with("a", i).execute(connection);
                SqlStatement.of("SELECT :a AS uncached").uncached().with("a", i).execute(connection);
            }

            assertThat(Sql.query(connection, "SELECT statement FROM pg_prepared_statements", row -> row.getString(1)))
                    .containsExactly("SELECT $1 AS cached");
        }
    }

    /** The driver sends a statement differently once it is prepared, especially if a parameter is null. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO written VALUES (:value) RETURNING 'result'",
                "WITH w AS (UPDATE written w SET value = :value) SELECT 'result'",
                "DELETE FROM written WHERE value IS NOT DISTINCT FROM :value RETURNING 'result'"
            })
    void commitsEveryWriteDurably(String sql) throws SQLException {
        try (var connection = PostgresServer.connect(PostgresServer.shared().newDatabase())) {
            Sql.execute(connection, """
                    SET synchronous_commit = off;
                    CREATE TABLE written (value text);
                    CREATE TABLE commits (mode text);
                    CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                        INSERT INTO commits VALUES (current_setting('synchronous_commit')); RETURN NULL; END $$;
                    CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT OR UPDATE OR DELETE ON written
                        DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION record()
                    """);
            var write = SqlStatement.of(sql).with("value", Optional.empty());

            for (int i = 0; i < 10; i++) {
                SqlStatement.of("INSERT INTO written VALUES (NULL)").execute(connection);
                assertThat(write.query(connection, row -> row.getString(1))).containsExactly("result");
            }

            assertThat(Sql.query(connection, "TABLE commits", row -> row.getString(1)))
                    .containsOnly("on");
        }
    }
}
