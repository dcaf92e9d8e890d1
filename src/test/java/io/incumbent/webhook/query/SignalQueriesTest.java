package io.incumbent.webhook.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.ManualRetry;
import io.incumbent.webhook.dispatch.queue.ManualRetry.RetryResult;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Retryable;
import io.incumbent.webhook.dispatch.queue.Selections;
import io.incumbent.webhook.query.SignalQueries.Filter;
import io.incumbent.webhook.signal.DeliveryStatus;
import io.incumbent.webhook.signal.LocalWakeup;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests querying and manually retrying signals against a real PostgreSQL server. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class SignalQueriesTest {

    private static final Filter NO_FILTER = filter(Optional.empty(), Optional.empty());

    @Inject
    SignalQueries signalQueries;

    @Inject
    ManualRetry manualRetry;

    @Inject
    LocalWakeup wakeup;

    @Inject
    DatabaseSetup database;

    @Inject
    ConnectionPool pool;

    @Inject
    InstanceIdentity identity;

    @Inject
    QueryConfig config;

    private String url;

    @BeforeEach
    void clearSignals() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, "TRUNCATE signals, deliveries");
    }

    @Test
    void returnsSignalWithBodyAndAllAttempts() {
        var id = insertSignal("shop", "DEAD", 3);
        PostgresServer.execute(url, """
                UPDATE deliveries SET claimed_by = 'b', claimed_term = 8, claimed_at = '2026-01-02T03:05:00+00',
                       detail = '410 after 3 ms', ordering_key = 'customer-17', past =
                       jsonb_build_array(jsonb_build_object('attempt', 1, 'by', 'a', 'term', 7, 'from',
                           '2026-01-02T03:04:00+00'::timestamptz, 'to', '2026-01-02T03:04:01.25+00'::timestamptz,
                           'outcome', 'failed', 'detail', '503'),
                       jsonb_build_object('attempt', 2, 'by', 'a', 'term', NULL, 'from',
                           '2026-01-02T03:04:30+00'::timestamptz, 'to', '2026-01-02T03:04:45+00'::timestamptz,
                           'outcome', 'lost', 'detail', NULL))
                """);

        var found = signalQueries.findById(id).orElseThrow();

        assertThat(found.entry().orderingKey()).contains("customer-17");
        assertThat(found.entry().status()).isEqualTo("DEAD");
        assertThat(found.entry().receivedTerm()).contains(7L);
        assertThat(found.contentType()).contains("application/json");
        assertThat(found.traceparent()).isEmpty();
        assertThat(found.body().body().bytes()).asString(UTF_8).isEqualTo("{\"n\": 1.50}");
        assertThat(found.attempts())
                .extracting(attempt -> "%d %s %s %s %s %s"
                        .formatted(
                                attempt.attempt(),
                                attempt.by(),
                                attempt.term(),
                                attempt.from(),
                                attempt.outcome(),
                                attempt.detail().orElse("-")))
                .containsExactly(
                        "1 a Optional[7] 2026-01-02T03:04:00Z failed 503",
                        "2 a Optional.empty 2026-01-02T03:04:30Z lost -",
                        "3 b Optional[8] 2026-01-02T03:05:00Z dead 410 after 3 ms");
        assertThat(found.attempts().getFirst().to().orElseThrow()).hasToString("2026-01-02T03:04:01.250Z");
    }

    /**
     * A newer version may store statuses and outcomes that this version does not recognize. Queries must return them
     * unchanged, and a manual retry must not modify the signal.
     */
    @Test
    void preservesUnknownStatusFromNewerVersion() throws SQLException {
        var id = insertSignal("shop", "PARKED", 2);
        PostgresServer.execute(url, """
                UPDATE deliveries SET past = jsonb_build_array(jsonb_build_object('attempt', 1, 'by', 'a', 'term', 7,
                       'from', clock_timestamp(), 'to', clock_timestamp(), 'outcome', 'parked', 'detail', 'later'))
                """);

        var found = signalQueries.findById(id).orElseThrow();

        assertThat(found.entry().status()).isEqualTo("PARKED");
        assertThat(found.attempts())
                .as("the current attempt is omitted for an unknown status")
                .singleElement()
                .satisfies(attempt -> assertThat(attempt.outcome()).isEqualTo("parked"));
        assertThat(signalQueries.findNewest(NO_FILTER, 10))
                .extracting(SignalQueries.Entry::status)
                .containsExactly("PARKED");
        assertThat(manualRetry.retry(id, "test")).isEqualTo(new RetryResult.NotRetryable("PARKED"));
        assertThat(manualRetry.retry(Selections.all(Retryable.DEAD), 10, "test").retried())
                .isZero();
        assertThat(signalQueries.findById(id).orElseThrow().entry()).isEqualTo(found.entry());
    }

    @Test
    void newSignalHasNoAttempts() {
        var id = insertSignal("shop", "QUEUED", 0);

        assertThat(signalQueries.findById(id).orElseThrow().attempts()).isEmpty();
        assertThat(signalQueries.findQueued(id)).hasValueSatisfying(queued -> {
            assertThat(queued.source()).isEqualTo("shop");
            assertThat(queued.elapsed()).isLessThan(Duration.ofHours(1));
        });
    }

    @Test
    void ignoresSignalsOfOtherGroups() throws SQLException {
        var id = insertSignal("shop", "DEAD", 1);
        PostgresServer.execute(
                url, "UPDATE signals SET group_name = 'invoices'", "UPDATE deliveries SET group_name = 'invoices'");

        assertThat(signalQueries.findById(id)).isEmpty();
        assertThat(signalQueries.findQueued(id)).isEmpty();
        assertThat(signalQueries.findNewest(NO_FILTER, 10)).isEmpty();
        assertThat(manualRetry.retry(id, "test")).isInstanceOf(RetryResult.NotFound.class);
        assertThat(manualRetry.retry(Selections.all(Retryable.DEAD), 10, "test"))
                .isEqualTo(new ManualRetry.BulkResult(0, false));
    }

    @Test
    void listsNewestFirstAndAppliesFilters() {
        var first = insertSignal("shop", "QUEUED", 0);
        var second = insertSignal("bank", "DEAD", 1);
        var third = insertSignal("shop", "DEAD", 1);
        var fourth = insertSignal("shop", "FAILED", 1);

        assertThat(ids(signalQueries.findNewest(NO_FILTER, 10))).containsExactly(fourth, third, second, first);
        assertThat(ids(signalQueries.findNewest(NO_FILTER, 2))).containsExactly(fourth, third);
        assertThat(ids(findNewest("DEAD", null, null))).containsExactly(third, second);
        assertThat(ids(findNewest(null, "shop", null))).containsExactly(fourth, third, first);
        assertThat(ids(findNewest("DEAD", "shop", null))).containsExactly(third);
        assertThat(ids(findNewest(null, null, third))).containsExactly(second, first);
        assertThat(ids(findNewest("DEAD", null, third))).containsExactly(second);
        assertThat(ids(findNewest(null, "shop' OR true --", null))).isEmpty();
        assertThat(ids(signalQueries.findNewest(filter(Optional.of(first.toString()), Optional.empty()), 10)))
                .as("a key matches in any source")
                .containsExactly(first);
        assertThat(ids(signalQueries.findNewest(filter(Optional.of(second.toString()), Optional.empty()), 10)))
                .containsExactly(second);
        assertThat(ids(signalQueries.findNewest(filter(Optional.of("unknown"), Optional.empty()), 10)))
                .isEmpty();
    }

    /**
     * A client that pages through the list sees every existing signal exactly once, even while new ones keep arriving.
     */
    @Test
    void pagingDuringInsertsHasNoDuplicatesOrGaps() throws Exception {
        var existingIds = new ArrayList<UUID>();
        for (int i = 0; i < 200; i++) {
            existingIds.add(insertSignal("shop", "QUEUED", 0));
        }
        var seenIds = new ArrayList<UUID>();
        var stop = new AtomicBoolean();
        var inserted = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 3; i++) {
                var _ = threads.submit(() -> {
                    while (!stop.get()) {
                        insertSignal("shop", "QUEUED", 0);
                        inserted.incrementAndGet();
                    }
                });
            }
            var before = Optional.<UUID>empty();
            List<UUID> page;
            do {
                int insertedBefore = inserted.get();
                page = ids(signalQueries.findNewest(filter(Optional.empty(), before), 7));
                seenIds.addAll(page);
                before = page.isEmpty() ? before : Optional.of(page.getLast());
                while (inserted.get() == insertedBefore) {
                    Thread.onSpinWait();
                }
            } while (!page.isEmpty());
            stop.set(true);
        }

        assertThat(new HashSet<>(seenIds)).as("no duplicates").hasSameSizeAs(seenIds);
        assertThat(seenIds).containsAll(existingIds);
        assertThat(inserted.get()).as("at least one for each page").isGreaterThanOrEqualTo(seenIds.size() / 7);
    }

    @Test
    void retryRequeuesDeadLetterAndKeepsItsHistory() throws SQLException {
        var wakeups = new AtomicInteger();
        wakeup.onSignalsDue(wakeups::incrementAndGet);
        var id = insertSignal("shop", "DEAD", 3);

        assertThat(manualRetry.retry(id, "10.0.0.7 token=3fa1b2c4")).isEqualTo(new RetryResult.Queued());

        var found = signalQueries.findById(id).orElseThrow();
        assertThat(found.retriedBy()).contains("10.0.0.7 token=3fa1b2c4");
        assertThat(found.retriedAt().orElseThrow())
                .isAfterOrEqualTo(found.entry().receivedAt());
        assertThat(found.entry().status()).isEqualTo("QUEUED");
        assertThat(found.entry().finishedAt()).isEmpty();
        assertThat(found.entry().attempt()).as("the attempt count is not reset").isEqualTo(3);
        assertThat(found.attempts()).singleElement().satisfies(attempt -> {
            assertThat(attempt.outcome()).isEqualTo("dead");
            assertThat(attempt.attempt()).isEqualTo(3);
            assertThat(attempt.detail()).contains("why not");
        });
        assertThat(wakeups).as("the dispatcher is woken").hasValue(1);
        assertThat(recentlyRetriedIds()).as("the retry age is reset").containsExactly(id.toString());
        assertThat(manualRetry.retry(id, "test")).isEqualTo(new RetryResult.NotRetryable("QUEUED"));
        assertThat(wakeups).hasValue(1);
    }

    @Test
    void retriesFailedAndCompletedButNotInFlightSignals() throws SQLException {
        var failed = insertSignal("shop", "FAILED", 1);
        var processing = insertSignal("shop", "PROCESSING", 1);
        var completed = insertSignal("shop", "COMPLETED", 1);
        PostgresServer.execute(url, "UPDATE deliveries SET due_at = clock_timestamp() + interval '1 hour'");

        assertThat(manualRetry.retry(failed, "test")).isEqualTo(new RetryResult.Queued());
        assertThat(manualRetry.retry(processing, "test")).isEqualTo(new RetryResult.NotRetryable("PROCESSING"));
        assertThat(manualRetry.retry(completed, "test"))
                .as("a completed signal can be replayed")
                .isEqualTo(new RetryResult.Queued());
        assertThat(manualRetry.retry(UUID.randomUUID(), "test")).isEqualTo(new RetryResult.NotFound());
        assertThat(ids(findNewest("QUEUED", null, null))).containsExactlyInAnyOrder(failed, completed);
        assertThat(recentlyRetriedIds())
                .as("the retry age is reset")
                .containsExactlyInAnyOrder(failed.toString(), completed.toString());
    }

    @Test
    void retriesDeadLettersInBatchesOldestFirst() throws SQLException {
        var dead = new ArrayList<UUID>();
        for (int i = 0; i < 5; i++) {
            dead.add(insertSignal("shop", "DEAD", 1));
        }
        var other = insertSignal("bank", "DEAD", 1);

        assertThat(manualRetry.retry(Selections.ofSource(Retryable.DEAD, "shop"), 2, "test"))
                .isEqualTo(new ManualRetry.BulkResult(2, true));
        assertThat(ids(findNewest("QUEUED", null, null))).containsExactly(dead.get(1), dead.get(0));
        assertThat(manualRetry.retry(Selections.ofSource(Retryable.DEAD, "shop"), 3, "test"))
                .isEqualTo(new ManualRetry.BulkResult(3, false));
        assertThat(ids(findNewest("DEAD", null, null))).containsExactly(other);
        assertThat(manualRetry.retry(Selections.all(Retryable.DEAD), 1000, "test"))
                .isEqualTo(new ManualRetry.BulkResult(1, false));
    }

    /** When operators retry concurrently, each signal is retried exactly once, and no call waits for another. */
    @Test
    void concurrentBulkRetriesRetryEachSignalOnce() throws Exception {
        for (int i = 0; i < 100; i++) {
            insertSignal("shop", "DEAD", 1);
        }
        var retried = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 4; i++) {
                var _ = threads.submit(() -> {
                    boolean more = true;
                    while (more) {
                        var dead = manualRetry.retry(Selections.all(Retryable.DEAD), 10, "test");
                        retried.addAndGet(dead.retried());
                        more = dead.more();
                    }
                    return null;
                });
            }
        }

        assertThat(retried).hasValue(100);
        assertThat(ids(findNewest("QUEUED", null, null))).hasSize(100);
    }

    @Test
    void filtersWithoutScanningCompletedSignals() throws SQLException {
        List.of("QUEUED", "PROCESSING", "FAILED", "DEAD").forEach(status -> insertSignal("quiet", status, 1));
        PostgresServer.execute(url, """
                WITH stored AS (
                    INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
                    SELECT uuidv7(), 'orders', 'shop', n, '', '', 'test' FROM generate_series(1, 20000) n RETURNING id)
                INSERT INTO deliveries (signal, group_name, source, status, finished_at)
                SELECT id, 'orders', 'shop', 'COMPLETED', clock_timestamp() FROM stored
                """, "ANALYZE signals, deliveries");
        try (var session = PostgresServer.connect(url)) {
            session.setAutoCommit(false);
            var queries = new PostgresSignalQueries(new QueryRunner(pool, identity, config, 1) {
                @Override
                public <T> List<T> query(SqlStatement statement, Sql.RowMapper<T> row) {
                    return assertDoesNotThrow(() -> statement.query(session, row));
                }
            });
            for (int i = 0; i < 15; i++) { // enough executions for PostgreSQL to cache a generic plan
                queries.findNewest(filterBy(null, "shop", null), 5);
            }

            for (var status : List.of("QUEUED", "PROCESSING", "FAILED", "DEAD")) {
                assertThat(queries.findNewest(filterBy(status, null, null), 50)).hasSize(1);
            }
            assertThat(queries.findNewest(filterBy(null, "quiet", null), 50)).hasSize(4);

            var tuplesReadSql = "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class"
                    + " WHERE relname ~ '^(signals|deliveries)'";
            assertThat(Sql.<Long>queryOne(session, tuplesReadSql, row -> row.getLong(1)))
                    .isLessThan(1_000);
        }
    }

    private List<String> recentlyRetriedIds() throws SQLException {
        try (var connection = PostgresServer.connect(url);
                var rows = connection
                        .createStatement()
                        .executeQuery("SELECT signal FROM deliveries"
                                + " WHERE retried_at > clock_timestamp() - interval '1 minute'")) {
            var all = new ArrayList<String>();
            while (rows.next()) {
                all.add(rows.getString(1));
            }
            return all;
        }
    }

    private List<SignalQueries.Entry> findNewest(
            @Nullable String status, @Nullable String source, @Nullable UUID before) {
        return signalQueries.findNewest(filterBy(status, source, before), 1000);
    }

    private static Filter filterBy(@Nullable String status, @Nullable String source, @Nullable UUID before) {
        return new Filter(
                Optional.ofNullable(status).map(DeliveryStatus::valueOf),
                Optional.ofNullable(source),
                Optional.empty(),
                Optional.ofNullable(before));
    }

    private static Filter filter(Optional<String> key, Optional<UUID> before) {
        return new Filter(Optional.empty(), Optional.empty(), key, before);
    }

    private static List<UUID> ids(Collection<SignalQueries.Entry> entries) {
        return entries.stream().map(SignalQueries.Entry::id).toList();
    }

    private UUID insertSignal(String source, String status, int attempt) {
        try (var connection = PostgresServer.connect(url);
                var rows = connection.createStatement().executeQuery("""
                WITH stored AS (
                    INSERT INTO signals (id, group_name, source, key, body_digest, body, content_type,
                        received_by, received_term)
                    SELECT id, 'orders', '%1$s', id::text, sha256('x'), '{"n": 1.50}', 'application/json', 'test', 7
                      FROM (SELECT uuidv7()) AS fresh (id) RETURNING id)
                INSERT INTO deliveries (signal, group_name, source, status, attempt, claimed_by,
                    claimed_at, finished_at, detail)
                SELECT id, 'orders', '%1$s', '%2$s', %3$d, 'a', clock_timestamp(),
                       CASE WHEN '%2$s' IN ('DEAD', 'COMPLETED') THEN clock_timestamp() END, 'why not' FROM stored
                RETURNING signal
                """.formatted(source, status, attempt))) {
            rows.next();
            return rows.getObject(1, UUID.class);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
