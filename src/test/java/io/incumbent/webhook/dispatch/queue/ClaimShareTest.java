package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a claim is split between fresh signals and retries, and how it is limited by total body size. */
@Timeout(60)
@NeedsServers
class ClaimShareTest {

    private static final Duration LEASE = Duration.ofSeconds(15);

    @AutoClose
    private static QueueDatabase queue;

    private static Worker worker;

    @BeforeAll
    static void startServer() {
        queue = new QueueDatabase();
        worker = queue.worker("a", ALL);
    }

    @BeforeEach
    void clearQueue() {
        queue.execute("TRUNCATE signals, deliveries");
    }

    @ParameterizedTest
    @CsvSource({
        // due: fresh, failed | request: max, retries, share | claimed: fresh, retries
        "50, 50, 10, 10, 5, 5, 5",
        "50, 50, 10, 10, 0, 10, 0",
        "50, 50, 1, 1, 0, 1, 0",
        "50, 50, 1, 1, 1, 0, 1",
        "3, 50, 10, 10, 5, 3, 7",
        "3, 50, 10, 6, 5, 3, 6",
        "0, 50, 10, 10, 5, 0, 10",
        "0, 50, 10, 3, 2, 0, 3",
        "0, 50, 10, 0, 0, 0, 0",
        "50, 2, 10, 10, 5, 8, 2",
        "50, 0, 10, 10, 5, 10, 0",
        "150, 150, 200, 200, 100, 100, 100",
        "3, 4, 10, 10, 5, 3, 4",
    })
    void splitsClaimBetweenFreshSignalsAndRetries(
            int fresh, int failed, int max, int retries, int share, int freshClaimed, int retriesClaimed)
            throws SQLException {
        insertFailedSignals(failed);
        queue.insertSignals(fresh);

        var claimed = claim(new ClaimRequest(max, retries, share, false));

        assertThat(claimed).filteredOn(ClaimedSignal::isFresh).hasSize(freshClaimed);
        assertThat(claimed).filteredOn(signal -> !signal.isFresh()).hasSize(retriesClaimed);
    }

    @Test
    void treatsExpiredClaimsAndManualRetriesAsRetries() throws SQLException {
        queue.insertSignals(2);
        claim(new ClaimRequest(2, 0, 0, false));
        queue.advanceTime("1 h");
        queue.execute("UPDATE deliveries SET status = 'QUEUED' WHERE arrival = (SELECT min(arrival) FROM deliveries)");

        assertThat(claim(new ClaimRequest(2, 0, 0, false))).isEmpty();
        assertThat(claim(new ClaimRequest(2, 2, 0, false))).hasSize(2).noneMatch(ClaimedSignal::isFresh);
    }

    @Test
    void claimsOnlyFromSelectedSources() throws SQLException {
        insertFailedSignals(6);
        queue.insertSignals(6);
        queue.execute(
                "UPDATE deliveries SET source = (ARRAY['a', 'b', 'c'])[arrival % 3 + 1]",
                "UPDATE signals SET source = d.source FROM deliveries d WHERE id = signal");
        var fourSignalRequest = new ClaimRequest(4, 4, 2, false);

        assertThat(claim(fourSignalRequest.withSources(SourceSelection.of(List.of("a", "none")))))
                .hasSize(4)
                .allMatch(signal -> signal.source().equals("a"));
        assertThat(claim(fourSignalRequest.withSources(SourceSelection.except(List.of("a", "b")))))
                .hasSize(4)
                .allMatch(signal -> signal.source().equals("c"));
        assertThat(claim(ClaimRequest.of(12)))
                .hasSize(4)
                .allMatch(signal -> signal.source().equals("b"));
    }

    /** Unquoted, {@code NULL} is a null element in an array literal. It is also a valid source name. */
    @ParameterizedTest
    @ValueSource(
            strings = {"NULL", "null", "it's", "\"a\"", "a\\b", "?", "$1", "%s", "{a}", "${filter}", "a,b", " ", "né日本"
            })
    void selectsSourceWithAnyName(String name) throws SQLException {
        var ids = queue.insertSignals(6);
        try (var connection = PostgresServer.connect(queue.url)) {
            var renamed = ids.subList(0, 3).toArray(UUID[]::new);
            Sql.execute(connection, "UPDATE deliveries SET source = ? WHERE signal = ANY (?)", name, renamed);
        }
        var request = ClaimRequest.of(6);

        assertThat(claim(request.withSources(SourceSelection.except(List.of(name)))))
                .extracting(signal -> signal.handle().signal())
                .containsExactlyInAnyOrderElementsOf(ids.subList(3, 6));
        assertThat(claim(request.withSources(SourceSelection.of(List.of(name, name, "other")))))
                .extracting(signal -> signal.handle().signal())
                .containsExactlyInAnyOrderElementsOf(ids.subList(0, 3));
    }

    @Test
    void claimsNewestFirstWhenRequested() throws SQLException {
        var ids = queue.insertSignals(5);

        assertThat(claim(new ClaimRequest(2, 0, 0, true)))
                .extracting(signal -> signal.handle().signal())
                .containsExactlyElementsOf(ids.subList(3, 5));
        assertThat(claim(new ClaimRequest(2, 0, 0, false)))
                .extracting(signal -> signal.handle().signal())
                .containsExactlyElementsOf(ids.subList(0, 2));
    }

    /**
     * The intake locks the delivery row of an earlier signal so that the row is not deleted. Workers must still be able
     * to claim the locked row.
     */
    @Test
    void claimsRowLockedByIntake() throws SQLException {
        queue.insertSignals(1);
        try (var intake = PostgresServer.connect(queue.url)) {
            intake.setAutoCommit(false);
            intake.createStatement().execute("SELECT FROM deliveries FOR KEY SHARE");

            assertThat(claim(new ClaimRequest(1, 0, 0, false))).hasSize(1);
        }
    }

    /** The table is never analyzed, so the query plans must be efficient even with stale statistics. */
    @ParameterizedTest
    @CsvSource({"5000, 10", "10, 5000", "5000, 5000"})
    void claimsFreshSignalsAndRetriesWithoutScanningBacklog(int fresh, int failed) throws SQLException {
        insertFailedSignals(failed);
        queue.insertSignals(fresh);
        try (var connection = PostgresServer.connect(queue.url)) {
            connection.setAutoCommit(false);

            var claimed = new ClaimStatement(TestConfig.of(DispatchConfig.class, Map.of()))
                    .build(
                            LeadershipStoreFixture.GROUP,
                            "a",
                            new ClaimRequest(20, 20, 10, false),
                            PausedSources.NONE,
                            Optional.empty(),
                            ClaimLeases.uniform(LEASE),
                            new SizeLimit.InOrder(Integer.MAX_VALUE))
                    .run(connection, Optional.empty());

            assertThat(ClaimStatement.Claimed.merge(claimed).signals())
                    .filteredOn(ClaimedSignal::isFresh)
                    .hasSize(10);
            assertThat(ClaimStatement.Claimed.merge(claimed).signals()).hasSize(20);
            try (var scanStats = connection.createStatement().executeQuery("""
                    SELECT seq_tup_read, idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'deliveries'""")) {
                scanStats.next();
                assertThat(scanStats.getLong(1))
                        .as("rows read by sequential scan")
                        .isZero();
                assertThat(scanStats.getLong(2)).as("rows fetched by index").isLessThan(100);
            }
        }
    }

    /** Each claim may use a quarter of the 4,000-byte memory limit. */
    @Test
    void limitsClaimByTotalBodySize() throws SQLException {
        var lowMemoryWorker = queue.withClaimMemoryLimit(4_000).worker("small", ALL);
        insertFailedSignals(5);
        queue.insertSignals(5);
        resizeBodies(300);

        var first = claimAs(lowMemoryWorker, 10);

        assertThat(first.signals()).hasSize(3);
        assertThat(first.signals()).filteredOn(ClaimedSignal::isFresh).hasSizeBetween(1, 2);
        assertThat(first.more()).isTrue();
        assertThat(queue.queryValue("SELECT count(*) FROM deliveries WHERE status <> 'PROCESSING' AND attempt <= 1"
                        + " AND due_at <= clock_timestamp()"))
                .isEqualTo("7");
        assertThat(worker.claims().claim("b", 10, SourceSelection.ALL, LEASE))
                .as("a worker with more memory claims the rest")
                .satisfies(rest ->
                        assertThat(((ClaimResult.Claimed) rest).signals()).hasSize(7));
    }

    @Test
    void pullWorkerWaitsUntilOversizedSignalIsReleased() throws Exception {
        var lowMemoryWorker = queue.withClaimMemoryLimit(4_000).worker("small", ALL);
        queue.insertSignals(3);
        resizeBodies(10_000);

        var first = claimAs(lowMemoryWorker, 10);
        assertThat(first.signals()).hasSize(1);
        var second = CompletableFuture.supplyAsync(() -> {
            try {
                return claimAs(lowMemoryWorker, 10);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(second).isNotDone();
        lowMemoryWorker.claims().release(first.signals());

        assertThat(second.get().signals()).hasSize(1).doesNotContainAnyElementsOf(first.signals());
    }

    private static ClaimResult.Claimed claimAs(Worker claimant, int max) throws SQLException {
        return (ClaimResult.Claimed) claimant.claims().claim("a", max, SourceSelection.ALL, LEASE);
    }

    private static void resizeBodies(int bytes) {
        queue.execute("UPDATE signals SET body = convert_to(repeat('1', " + bytes + "), 'UTF8')");
    }

    @Test
    void rejectsInconsistentRequest() {
        assertThatThrownBy(() -> new ClaimRequest(1, 2, 0, false)).hasMessageContaining("retries 2 <= max 1");
        assertThat(ClaimRequest.of(7).retryShare()).isBetween(3, 4);
        assertThat(ClaimRequest.of(8).retryShare()).isEqualTo(4);
    }

    private static List<UUID> insertFailedSignals(int count) {
        var ids = queue.insertSignals(count);
        queue.execute("UPDATE deliveries SET status = 'FAILED', attempt = 1");
        return ids;
    }

    private static List<ClaimedSignal> claim(ClaimRequest request) throws SQLException {
        return worker.claims().claim("a", request, ClaimLeases.uniform(LEASE))
                        instanceof ClaimResult.Claimed(var signals, var _, var _)
                ? signals
                : List.of();
    }
}
