package io.incumbent.election.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.history.HistoryRetention.DeletedRows;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which election data is deleted. By default, terms are kept for 365 days and instances for one day. */
@Timeout(60)
@NeedsServers
class HistoryRetentionTest {

    private static LeadershipStoreFixture store;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clearStore() {
        store.clear();
    }

    @Test
    void deletesOnlyTermsOlderThanRetention() {
        insertTerm("orders", 1, "366 days");
        insertTerm("orders", 2, "364 days");
        insertTerm("orders", 3, null);
        insertTerm("orders", 4, "400 days");
        insertTerm("orders", 5, "1 hour");
        insertTerm("invoices", 1, "400 days");
        insertTerm("invoices", 2, "400 days");

        assertThat(deleteBatch()).isEqualTo(new DeletedRows(2, 0));

        assertThat(store.rows("SELECT group_name, term FROM leadership_history ORDER BY 1, 2"))
                .as("open terms, recent terms and other groups' terms")
                .containsExactly("invoices 1", "invoices 2", "orders 2", "orders 3", "orders 5");
    }

    @Test
    void deletesGapWithPrecedingTerm() {
        insertTerm("orders", 1, "366 days");
        insertTerm("orders", 2, "364 days");
        insertTerm("orders", 3, null);
        store.execute("INSERT INTO leadership_gap SELECT 'orders', term, lost_at, lost_at + interval '1 s',"
                + " term + 1, 'x', 'h',"
                + " lost_at, 'expired' FROM leadership_history WHERE lost_at IS NOT NULL");

        assertThat(deleteBatch()).isEqualTo(new DeletedRows(1, 0));

        assertThat(store.rows("SELECT term FROM leadership_gap")).containsExactly("2");
    }

    @Test
    void keepsLatestTermSoThatNumberingContinues() {
        insertTerm("orders", 7, "400 days");
        insertTerm("orders", 8, "400 days");
        insertTerm("invoices", 90, "1 hour");

        assertThat(deleteBatch()).isEqualTo(new DeletedRows(1, 0));
        assertThat(deleteBatch()).isEqualTo(DeletedRows.NONE);

        assertThat(store.rows("SELECT term FROM leadership_history WHERE group_name = 'orders'"))
                .containsExactly("8");
        assertThat(store.instance("a").claimOrFail(1).term().number()).isEqualTo(9);
    }

    @Test
    void deletesInBatchesOldestFirst() {
        int expiredCount = 2 * HistoryRetention.MAX_BATCH_SIZE + 6;
        store.execute("INSERT INTO leadership_history SELECT 'orders', t, 'x/1', 'x', 'h', now() - interval '500 days',"
                + " 'elected', now() - interval '400 days', 'expired' FROM generate_series(1, " + (expiredCount + 1)
                + ") t");

        assertThat(deleteBatch())
                .isEqualTo(new DeletedRows(HistoryRetention.MAX_BATCH_SIZE, 0))
                .returns(true, DeletedRows::mayHaveMore);
        assertThat(store.rows("SELECT min(term) FROM leadership_history"))
                .containsExactly(String.valueOf(HistoryRetention.MAX_BATCH_SIZE + 1));
        assertThat(deleteBatch().mayHaveMore()).isTrue();
        assertThat(deleteBatch()).isEqualTo(new DeletedRows(6, 0)).returns(false, DeletedRows::mayHaveMore);
    }

    /**
     * A row can have an end time in the future if the database clock was ahead. That row is kept, but it must not
     * prevent newer rows from being deleted.
     */
    @Test
    void termEndingInFutureDoesNotBlockDeletion() {
        insertTerm("orders", 1, "-400 days");
        insertTerm("orders", 2, "400 days");
        insertTerm("orders", 3, "1 hour");

        assertThat(deleteBatch()).isEqualTo(new DeletedRows(1, 0));
        assertThat(store.rows("SELECT term FROM leadership_history ORDER BY 1")).containsExactly("1", "3");
    }

    @Test
    void deletesStaleInstancesExceptTermHolder() {
        insertStaleInstance("gone", "orders", "25 hours");
        insertStaleInstance("silent", "orders", "23 hours");
        insertStaleInstance("of-others", "invoices", "25 hours");
        store.instance("holder").claimOrFail(1);
        store.execute("UPDATE instance_metadata SET last_heartbeat_at = now() - interval '25 hours'"
                + " WHERE instance = 'holder'");

        assertThat(deleteBatch()).isEqualTo(new DeletedRows(0, 1));

        assertThat(store.rows("SELECT instance FROM instance_metadata ORDER BY 1"))
                .containsExactly("holder", "of-others", "silent");
    }

    @Test
    void skipsInstanceRowThatIsBeingUpdated() throws SQLException {
        // Set a lock timeout, so that the test fails instead of hanging if the delete waits for the row lock.
        var withLockTimeout = LeadershipStoreFixture.at(store.url + "?options=-c%20lock_timeout=5s");
        insertStaleInstance("wakes-up", "orders", "25 hours");
        insertStaleInstance("gone", "orders", "25 hours");
        try (var writer = PostgresServer.connect(store.url)) {
            writer.setAutoCommit(false);
            writer.createStatement()
                    .execute("UPDATE instance_metadata SET last_heartbeat_at = now() WHERE instance = 'wakes-up'");

            assertThat(deleteBatch(withLockTimeout, Map.of())).isEqualTo(new DeletedRows(0, 1));

            writer.commit();
        }
        assertThat(deleteBatch()).isEqualTo(DeletedRows.NONE);
        assertThat(store.rows("SELECT instance FROM instance_metadata")).containsExactly("wakes-up");
    }

    @Test
    void usesConfiguredRetentionPeriods() {
        insertTerm("orders", 1, "3 hours");
        insertTerm("orders", 2, "1 hour");
        insertTerm("orders", 3, "1 hour");
        insertStaleInstance("a", "orders", "3 hours");
        insertStaleInstance("b", "orders", "1 hour");

        assertThat(deleteBatch("incumbent.history.retention", "2h", "incumbent.history.instance-retention", "2h"))
                .isEqualTo(new DeletedRows(1, 1));
    }

    @ParameterizedTest
    @CsvSource({
        "retention,          0s,     it must be from 1s to 36500d",
        "retention,          PT-1S,  it must be from 1s to 36500d",
        "retention,          999ms,  it must be from 1s to 36500d",
        "retention,          36501d, it must be from 1s to 36500d",
        "instance-retention, 0s,     it must be from 1s to 36500d",
        "instance-retention, 29s,    'incumbent.instance.stale-after (30s) must not exceed"
                + " incumbent.history.instance-retention (29s)'"
    })
    void rejectsInvalidRetentionWithDescriptiveMessage(String key, String value, String rule) {
        assertThatThrownBy(() -> deleteBatch("incumbent.history." + key, value))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.history." + key)
                .hasMessageContaining(rule);
    }

    private static DeletedRows deleteBatch() {
        return deleteBatch(store, Map.of());
    }

    private static DeletedRows deleteBatch(String key, String value) {
        return deleteBatch(store, Map.of(key, value));
    }

    private static DeletedRows deleteBatch(String key, String value, String otherKey, String otherValue) {
        return deleteBatch(store, Map.of(key, value, otherKey, otherValue));
    }

    private static DeletedRows deleteBatch(LeadershipStoreFixture fixture, Map<String, String> settings) {
        return fixture.instance("leader").removeOldRows(settings);
    }

    /** Inserts a history row. A null {@code endedAgo} means that the term is still open. */
    private static void insertTerm(String group, int term, @Nullable String endedAgo) {
        var end = endedAgo == null ? "NULL, NULL" : "now() - interval '" + endedAgo + "', 'expired'";
        store.execute("INSERT INTO leadership_history VALUES ('" + group + "', " + term
                + ", 'x/1', 'x', 'h', now() - interval '500 days', 'elected', " + end + ")");
    }

    private static void insertStaleInstance(String instance, String group, String heartbeatAge) {
        store.execute("INSERT INTO instance_metadata"
                + " (can_consent, instance, group_name, hostname, version, last_heartbeat_at)"
                + " VALUES (false, '" + instance + "', '" + group + "', 'h', '1', now() - interval '"
                + heartbeatAge + "')");
    }
}
