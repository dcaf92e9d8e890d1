package io.incumbent.election.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.FenceException;
import io.incumbent.election.FencedStatement;
import io.incumbent.election.FencedWork;
import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that both fences fail on a PostgreSQL standby, where their lock would not delay a claim. */
@Timeout(120)
@NeedsServers
class StandbyFenceTest {

    private static ReplicatedFenceFixture servers;
    private static String standbyUrl;

    @BeforeAll
    static void startServers() {
        servers = new ReplicatedFenceFixture();
        standbyUrl = servers.standby.url(servers.store.url);
    }

    @AfterAll
    static void stopServers() {
        servers.close();
    }

    @Test
    void functionFailsWithAdvice() {
        assertThatThrownBy(() -> PostgresServer.execute(standbyUrl, "SELECT incumbent_fence('orders', 1)"))
                .cause()
                .hasMessageContainingAll("cannot run on a standby", "Connect to the primary", "write_function_list")
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25006"));
    }

    @Test
    void fencedTransactionFails() {
        assertFailsOnStandby((_, _) -> true);
    }

    @Test
    void fencedStatementFails() {
        assertFailsOnStandby(new FencedStatement<>(_ -> SqlStatement.of("SELECT 1"), _ -> row -> row.getInt(1)));
    }

    private static void assertFailsOnStandby(FencedWork<?> work) {
        assertThatThrownBy(() -> servers.runFenced(standbyUrl, work))
                .isExactlyInstanceOf(FenceException.class)
                .satisfies(e -> assertThat(PostgresFailure.of(e)).isEqualTo(PostgresFailure.READ_ONLY));
    }
}
