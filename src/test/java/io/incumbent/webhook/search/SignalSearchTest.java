package io.incumbent.webhook.search;

import static io.incumbent.webhook.operations.QueueClient.filter;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TestConnections;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations;
import io.incumbent.webhook.operations.QueueOperations.ChangeResult;
import io.incumbent.webhook.operations.QueueOperations.ExpectedState;
import io.incumbent.webhook.query.SignalQueries;
import io.incumbent.webhook.signal.LocalWakeup;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests querying and manually retrying signals against a real PostgreSQL server. */
@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class SignalSearchTest {

    @Inject
    SignalQueries signalQueries;

    @Inject
    SignalSearch search;

    @Inject
    QueueOperations operations;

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

        var found = search.findById(id).orElseThrow();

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

        var found = search.findById(id).orElseThrow();

        assertThat(found.entry().status()).isEqualTo("PARKED");
        assertThat(found.attempts())
                .as("the current attempt is omitted for an unknown status")
                .singleElement()
                .satisfies(attempt -> assertThat(attempt.outcome()).isEqualTo("parked"));
        assertThat(find()).extracting(SignalSearch.Entry::status).containsExactly("PARKED");
        assertThat(retry(id, "test")).isEqualTo(new ChangeResult.Left("PARKED"));
        assertThat(search.findById(id).orElseThrow().entry()).isEqualTo(found.entry());
    }

    @Test
    void newSignalHasNoAttempts() {
        var id = insertSignal("shop", "QUEUED", 0);

        assertThat(search.findById(id).orElseThrow().attempts()).isEmpty();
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

        assertThat(search.findById(id)).isEmpty();
        assertThat(signalQueries.findQueued(id)).isEmpty();
        assertThat(find()).isEmpty();
        assertThat(retry(id, "test")).isInstanceOf(ChangeResult.NotFound.class);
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
            do {
                int insertedBefore = inserted.get();
                var page = search.find(filter(), before, 7);
                seenIds.addAll(ids(page.signals()));
                before = page.next();
                while (inserted.get() == insertedBefore) {
                    Thread.onSpinWait();
                }
            } while (before.isPresent());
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

        assertThat(retry(id, "10.0.0.7 token=3fa1b2c4")).isEqualTo(new ChangeResult.Changed());

        var found = search.findById(id).orElseThrow();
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
        assertThat(retry(id, "test")).isEqualTo(new ChangeResult.Left("QUEUED"));
        assertThat(wakeups).hasValue(1);
    }

    @Test
    void retriesFailedAndCompletedButNotInFlightSignals() throws SQLException {
        var failed = insertSignal("shop", "FAILED", 1);
        var processing = insertSignal("shop", "PROCESSING", 1);
        var completed = insertSignal("shop", "COMPLETED", 1);
        PostgresServer.execute(url, "UPDATE deliveries SET due_at = clock_timestamp() + interval '1 hour'");

        assertThat(retry(failed, "test")).isEqualTo(new ChangeResult.Changed());
        assertThat(retry(processing, "test")).isEqualTo(new ChangeResult.Left("PROCESSING"));
        assertThat(retry(completed, "test"))
                .as("a completed signal can be replayed")
                .isEqualTo(new ChangeResult.Changed());
        assertThat(retry(UUID.randomUUID(), "test")).isEqualTo(new ChangeResult.NotFound());
        assertThat(ids(find("status=QUEUED"))).containsExactlyInAnyOrder(failed, completed);
        assertThat(recentlyRetriedIds())
                .as("the retry age is reset")
                .containsExactlyInAnyOrder(failed.toString(), completed.toString());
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
            var runner = new QueryRunner(pool, identity, config, 1) {
                @Override
                public <T> List<T> query(SqlStatement statement, Sql.RowMapper<T> row) {
                    return assertDoesNotThrow(() -> statement.query(session, row));
                }

                @Override
                public <T> List<T> queryWithoutQueryTimeout(SqlStatement statement, Sql.RowMapper<T> row) {
                    return query(statement, row);
                }
            };
            var inSession = new PostgresSignalSearch(runner, new SignalScan(runner, System::nanoTime), Map.of());
            for (int i = 0; i < 15; i++) { // enough executions for PostgreSQL to cache a generic plan
                inSession.find(filter(), Optional.empty(), 5);
            }

            for (var criterion :
                    List.of("status=QUEUED", "status=PROCESSING", "status=FAILED", "status=DEAD", "key=7")) {
                assertThat(inSession
                                .find(filter(criterion), Optional.empty(), 50)
                                .signals())
                        .hasSize(1);
            }
            assertThat(inSession
                            .find(filter("source=quiet"), Optional.empty(), 50)
                            .signals())
                    .hasSize(4);

            var tuplesReadSql = "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class"
                    + " WHERE relname ~ '^(signals|deliveries)'";
            assertThat(Sql.<Long>queryOne(session, tuplesReadSql, row -> row.getLong(1)))
                    .isLessThan(1_000);
        }
    }

    @Test
    void showsTheEventTypeFromAHeaderOrTheBody() {
        var sources = new HashMap<String, Source>();
        for (var scheme : List.of("github", "stripe", "okta", "telegram")) {
            insertSignal(scheme, "QUEUED", 0);
            var settings = Map.of(
                    "incumbent.sources.%s.scheme".formatted(scheme),
                    scheme,
                    "incumbent.sources.%s.secret".formatted(scheme),
                    "a-secret-of-sufficient-length");
            sources.putAll(Source.all(TestConfig.of(SourcesConfig.class, settings)));
        }
        PostgresServer.execute(
                url,
                "UPDATE signals SET body = '{\"type\": \"invoice.paid\"}', headers = E'x-github-event: push\\n'",
                "UPDATE signals SET body = '{\"data\": {\"events\": [{\"eventType\": \"a\"}, {\"eventType\": 1}]}}'"
                        + " WHERE source = 'okta'");
        var runner = new QueryRunner(pool, identity, config, 1);

        var page = new PostgresSignalSearch(runner, new SignalScan(runner, System::nanoTime), sources)
                .find(filter(), Optional.empty(), 10);

        assertThat(page.signals().reversed())
                .extracting(entry -> entry.eventType().orElse("none"))
                .containsExactly("push", "invoice.paid", "1, a", "none");
    }

    @Test
    void findsAndShowsAHeaderThatWasSentInUtf8() {
        var id = insertSignal("shop", "QUEUED", 0);
        PostgresServer.execute(
                url, "UPDATE signals SET headers = convert_from(E'X-Name: J\\303\\274rgen\\n', 'LATIN1')");

        assertThat(ids(find("header=X-Name=Jürgen"))).containsExactly(id);
        assertThat(search.findById(id).orElseThrow().headers()).contains(Map.of("X-Name", "Jürgen"));
    }

    /** The lock stands in for a body that takes seconds to parse. Only the scan reads that table. */
    @Test
    void searchOutlastsTheQueryTimeout() throws Exception {
        var id = insertSignal("shop", "QUEUED", 0);
        var runner = new QueryRunner(pool, identity, TestConfig.of(QueryConfig.class, Map.of()), 1);
        var scan = new SignalScan(runner, System::nanoTime);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var session = PostgresServer.connect(url)) {
            session.setAutoCommit(false);
            session.createStatement().execute("LOCK TABLE selected_signals");
            var result = threads.submit(() -> scan.find(filter(), Optional.empty(), 1));
            var slowScans = "SELECT pid FROM pg_locks WHERE relation = 'selected_signals'::regclass"
                    + " AND waitstart < clock_timestamp() - interval '2.2 s'";
            await().until(() -> result.isDone()
                    || !TestConnections.query(url, slowScans, row -> row.getInt(1))
                            .isEmpty());
            session.rollback();

            assertThat(result.get().matches().getFirst().ids()).containsExactly(id);
        }
    }

    /** A statement evaluates one signal even if it has no time, so a search always makes progress. */
    @Test
    void searchContinuesWhereItsTimeWasUp() {
        var expected = new ArrayList<UUID>();
        for (int i = 0; i < 10; i++) {
            expected.addFirst(insertSignal("shop", "COMPLETED", 1));
            insertSignal("shop", "DEAD", 1);
        }
        var clock = new AtomicLong();
        var scan = new SignalScan(
                new QueryRunner(pool, identity, config, 1),
                () -> clock.addAndGet(Duration.ofMinutes(1).toNanos()),
                Duration.ZERO);
        var results = new ArrayList<SignalScan.Result>();

        var cursor = Optional.<UUID>empty();
        do {
            results.add(scan.find(filter("status=COMPLETED", "where=/n=1.5"), cursor, 1000));
            cursor = results.getLast().next();
        } while (cursor.isPresent());

        assertThat(results).hasSize(20);
        assertThat(results.stream().flatMap(it -> it.matches().stream()).flatMap(Matches::ids))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"completedAfter, 2 3", "completedBefore, 1", "attemptedBefore, 0 1 1", "changedBefore, 0 1 1"})
    void rangeOfTimeIncludesItsStartAndExcludesItsEnd(String criterion, String expected) {
        for (int attempt = 1; attempt <= 3; attempt++) {
            insertSignal("shop", "COMPLETED", attempt);
            insertSignal("shop", "DEAD", attempt);
        }
        insertSignal("shop", "QUEUED", 0);
        // The attempt number is the second in which the attempt was made.
        PostgresServer.execute(url, "UPDATE signals SET received_at = 'epoch'", """
                UPDATE deliveries SET claimed_at = to_timestamp(nullif(attempt, 0)),
                                      finished_at = to_timestamp(nullif(attempt, 0))""");

        var found = find(criterion + "=" + Instant.ofEpochSecond(2));

        assertThat(found.stream().map(it -> String.valueOf(it.attempt())).sorted())
                .containsExactly(expected.split(" "));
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

    private List<SignalSearch.Entry> find(String... criteria) {
        return search.find(filter(criteria), Optional.empty(), 1000).signals();
    }

    private ChangeResult retry(UUID id, String issuedBy) throws SQLException {
        return operations.retry(id, ExpectedState.ANY, new QueueCommand(issuedBy, Optional.empty()));
    }

    private static List<UUID> ids(Collection<SignalSearch.Entry> entries) {
        return entries.stream().map(SignalSearch.Entry::id).toList();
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
