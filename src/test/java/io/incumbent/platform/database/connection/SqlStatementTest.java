package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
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
}
