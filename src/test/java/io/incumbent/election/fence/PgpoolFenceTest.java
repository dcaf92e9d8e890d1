package io.incumbent.election.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedStatement;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Pgpool;
import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests both fences through a real Pgpool-II that sends reads to a standby. */
@Tag("programs")
@Timeout(120)
@NeedsServers
class PgpoolFenceTest {

    /** A common setting, with which Pgpool-II treats all other functions as read-only. */
    private static final String ONLY_SEQUENCES_WRITE = "write_function_list = 'nextval,setval'";

    /** Sends each read to the standby, even after a write in the same transaction. */
    private static final String BALANCE_EVERY_STATEMENT =
            "statement_level_load_balance = on\ndisable_load_balance_on_write = 'off'";

    private static ReplicatedFenceFixture servers;

    @BeforeAll
    static void startServers() {
        servers = new ReplicatedFenceFixture();
    }

    @AfterAll
    static void stopServers() {
        servers.close();
    }

    @Test
    void functionFailsIfPgpoolSendsItToStandby() throws Exception {
        try (var pgpool = startPgpool(ONLY_SEQUENCES_WRITE)) {
            assertThatThrownBy(() -> assertFunctionBlocksClaims(pgpool, "incumbent_fence"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContainingAll("cannot run on a standby", "write_function_list");
        }
    }

    @Test
    void functionWorksWithDefaultSettings() throws Exception {
        try (var pgpool = startPgpool()) {
            assertFunctionBlocksClaims(pgpool, "incumbent_fence");
            assertFunctionBlocksClaims(pgpool, "public.incumbent_fence");
        }
    }

    @Test
    void functionWorksWithDocumentedFunctionList() throws Exception {
        try (var pgpool = startPgpool(documentedSetting("write_function_list"), BALANCE_EVERY_STATEMENT)) {
            assertFunctionBlocksClaims(pgpool, "incumbent_fence");
            assertFunctionBlocksClaims(pgpool, "public.incumbent_fence");
        }
    }

    @Test
    void documentedRedirectSendsAllReadsToPrimary() throws Exception {
        var url = servers.store.url;
        var redirect = documentedSetting("database_redirect_preference_list")
                .replace("incumbent", url.substring(url.lastIndexOf('/') + 1));
        try (var pgpool = startPgpool(ONLY_SEQUENCES_WRITE, BALANCE_EVERY_STATEMENT, redirect)) {
            assertThat(LeadershipStoreFixture.rows(pgpool.url(url), "SELECT pg_is_in_recovery()"))
                    .containsExactly("f");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", BALANCE_EVERY_STATEMENT})
    void ownFenceTakesLockAndSetsLimitsOnPrimary(String settings) throws Exception {
        try (var pgpool = startPgpool(ONLY_SEQUENCES_WRITE, settings)) {
            var url = pgpool.url(servers.store.url);
            // The locking clause makes Pgpool-II send this query to the primary.
            var showLimit = new FencedStatement<>(
                    _ -> SqlStatement.of("SELECT current_setting('lock_timeout') FOR UPDATE"),
                    _ -> row -> row.getString(1));

            assertThat(servers.runFenced(url, (_, _) -> isClaimBlocked()))
                    .isInstanceOfSatisfying(
                            FencedResult.Committed.class,
                            result -> assertThat(result.value()).isEqualTo(true));
            assertThat(servers.runFenced(url, showLimit))
                    .isInstanceOfSatisfying(
                            FencedResult.Committed.class,
                            result -> assertThat(result.value()).isEqualTo(List.of("1min")));
        }
    }

    @Test
    void claimIsDurableOnPrimary() throws Exception {
        var store = LeadershipStoreFixture.on(servers.primary);
        store.recordCommitModes();
        PostgresServer.setForUser(store.url, "synchronous_commit = off");
        servers.awaitReplay();

        try (var pgpool = startPgpool(ONLY_SEQUENCES_WRITE, BALANCE_EVERY_STATEMENT)) {
            LeadershipStoreFixture.at(pgpool.url(store.url)).instance("a").claimOrFail(1);
        }

        assertThat(store.recordedCommitModes()).containsExactly("on");
    }

    private static void assertFunctionBlocksClaims(Pgpool pgpool, String function) throws SQLException {
        try (var connection = PostgresServer.connect(pgpool.url(servers.store.url))) {
            connection.setAutoCommit(false);
            Sql.execute(connection, "SELECT " + function + "('orders', 1)");
            assertThat(isClaimBlocked()).isTrue();
            connection.commit();
        }
    }

    /** Returns whether a transaction on the primary holds the lock that a claim needs. */
    private static boolean isClaimBlocked() {
        try {
            servers.store.execute("SET lock_timeout = '10ms'", LeadershipStoreFixture.lockFenceSql("orders"));
            return false;
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining("lock timeout");
            return true;
        }
    }

    private static String documentedSetting(String name) throws IOException {
        return Files.readAllLines(Path.of("docs/concepts/fencing.md")).stream()
                .filter(line -> line.startsWith(name + " = "))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void transactionTimeoutsReachPrimaryAndAllowReadsOnStandby() throws Exception {
        try (var pgpool = startPgpool(ONLY_SEQUENCES_WRITE, BALANCE_EVERY_STATEMENT);
                var connection = PostgresServer.connect(pgpool.url(servers.store.url) + "?socketTimeout=20")) {
            new TransactionTimeouts(Duration.ofMinutes(1)).applyTo(connection);
            var showTimeout = "SELECT current_setting('statement_timeout') FOR KEY SHARE";

            // The driver switches to named statements after five executions.
            for (int i = 0; i < 7; i++) {
                assertThat(Sql.query(connection, showTimeout, row -> row.getString(1)))
                        .containsExactly("1min");
                assertThat(Sql.query(connection, "SELECT term FROM leadership", row -> row.getLong(1)))
                        .hasSize(1);
            }
        }
    }

    private static Pgpool startPgpool(String... settings) throws IOException {
        return Pgpool.start(servers.primary, servers.standby, settings);
    }
}
