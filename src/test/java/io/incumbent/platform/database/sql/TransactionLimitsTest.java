package io.incumbent.platform.database.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NeedsServers
@Timeout(60)
class TransactionLimitsTest {

    @Test
    void transactionTimeoutAbortsSeriesOfShortStatements() throws SQLException {
        try (var connection = beginTransaction(Duration.ofMillis(200))) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 10_000; i++) {
                            execute(connection, "SELECT pg_sleep(0.01)");
                        }
                    })
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25P04"));
        }
    }

    @Test
    void limitsAreResetWhenTransactionEnds() throws SQLException {
        try (var connection = beginTransaction(Duration.ofSeconds(20))) {
            assertThat(currentLimits(connection)).isEqualTo("20s 20s 20s 20s read committed");
            connection.rollback();

            assertThat(currentLimits(connection)).isEqualTo("0 0 0 1h serializable");
        }
    }

    private static Connection beginTransaction(Duration limit) throws SQLException {
        var connection = PostgresServer.connect(PostgresServer.shared().url());
        execute(connection, "SET default_transaction_isolation = 'serializable'; SET transaction_timeout = '1h'");
        new TransactionLimits(limit).begin(connection);
        return connection;
    }

    private static String currentLimits(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT concat_ws(' ', current_setting('lock_timeout'), current_setting('statement_timeout'),
                               current_setting('idle_in_transaction_session_timeout'),
                               current_setting('transaction_timeout'), current_setting('transaction_isolation'))
                        """)) {
            rows.next();
            return rows.getString(1);
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
