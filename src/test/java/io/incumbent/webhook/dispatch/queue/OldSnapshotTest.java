package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.LowWaterMarks.Mark;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests claiming while another session holds an old snapshot. The snapshot prevents PostgreSQL from removing the index
 * entries of finished signals.
 *
 * <p>These tests need a dedicated server, because other tests also hold snapshots.
 */
@Timeout(120)
@NeedsServers
@Extended
class OldSnapshotTest {

    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final Outcome COMPLETED_OUTCOME = new Outcome.Completed("done");

    private static PostgresServer server;

    private final AtomicLong clock = new AtomicLong();
    private QueueDatabase queue;
    private Worker worker;
    private Connection snapshotHolder;

    @BeforeAll
    static void start() {
        server = PostgresServer.start(Map.of("autovacuum", "off"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void holdSnapshot() throws SQLException {
        queue = new QueueDatabase(server).withClock(clock::get);
        worker = queue.worker("a", ALL);
        snapshotHolder = PostgresServer.connect(queue.url + "?ApplicationName=report");
        snapshotHolder.createStatement().execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        queue.execute("ALTER TABLE deliveries ALTER due_at SET DEFAULT clock_timestamp() - interval '1 h'");
        queue.insertSignals(10_000);
        queue.execute(
                "ALTER TABLE deliveries ALTER due_at SET DEFAULT clock_timestamp()",
                "UPDATE deliveries SET attempt = 1",
                "UPDATE deliveries SET status = 'COMPLETED', finished_at = now()");
    }

    @AfterEach
    void close() throws SQLException {
        snapshotHolder.close();
        queue.close();
    }

    static List<SourceSelection> selections() {
        return List.of(
                SourceSelection.ALL,
                SourceSelection.of(List.of("shop")),
                SourceSelection.except(List.of("x")),
                SourceSelection.of(List.of("shop", "it's")),
                SourceSelection.except(List.of("NULL", "?")));
    }

    @ParameterizedTest
    @MethodSource("selections")
    void claimSkipsDeadIndexEntriesBelowLowWaterMark(SourceSelection sources) throws SQLException {
        var mark = awaitLowWaterMark(sources);
        queue.insertSignals(20);

        assertThat(countIndexEntriesRead(sources, Optional.empty())).isGreaterThan(20_000);
        assertThat(countIndexEntriesRead(sources, Optional.of(mark)))
                .isLessThan(2 * LowWaterMarks.NEGLIGIBLE_DEAD_ENTRIES);
    }

    @Test
    void claimsSignalsRequeuedOrUnblockedBelowLowWaterMark() throws SQLException {
        var ordered = queue.insertSignals("k", "k");
        var requeued = queue.insertSignals(1).getFirst();
        queue.execute(
                "UPDATE deliveries SET due_at = due_at - interval '30 min' WHERE status = 'QUEUED'",
                "UPDATE signals SET received_at = received_at - interval '40 min' WHERE id = '" + requeued + "'");
        var claimed = claim(SourceSelection.ALL, 2);
        awaitLowWaterMark(SourceSelection.ALL);

        settle(claimed.subList(0, 1), COMPLETED_OUTCOME);
        assertThat(ids(claim(SourceSelection.ALL, 9))).containsExactly(ordered.getLast());

        settle(claimed.subList(1, 2), new Outcome.Requeued());
        assertThat(ids(claim(SourceSelection.ALL, 9))).containsExactly(requeued);
    }

    @Test
    void claimsSuccessorBelowLowWaterMarkAfterItsOwnCompletions() throws SQLException {
        var ordered = queue.insertSignals("k", "k");
        queue.execute("UPDATE deliveries SET due_at = due_at - interval '30 min' WHERE status = 'QUEUED'");
        var first = claim(SourceSelection.ALL, 1).getFirst();
        awaitLowWaterMark(SourceSelection.ALL);
        var completions = new Completions(Map.of(first.handle(), new Outcome.Completed("done")));

        var result = worker.claims().claim("a", ClaimRequest.of(9).after(completions), ClaimLeases.uniform(LEASE));

        assertThat(ids(((ClaimStore.ClaimResult.Claimed) result).signals())).containsExactly(ordered.getLast());
        assertThat(completions.areRecorded()).isTrue();
    }

    @Test
    void lowWaterMarkDoesNotAdvancePastSkippedSignal() throws SQLException {
        var locked = queue.insertSignals(1);
        queue.advanceTime("30 min");
        try (var other = PostgresServer.connect(queue.url)) {
            other.createStatement().execute("BEGIN; SELECT FROM deliveries WHERE status = 'QUEUED' FOR UPDATE");
            awaitLowWaterMark(SourceSelection.ALL);
            other.createStatement().execute("ROLLBACK");
        }

        assertThat(ids(claim(SourceSelection.ALL, 9))).isEqualTo(locked);
    }

    @Test
    void fullScanFindsSignalsThatAppearBelowLowWaterMark() throws SQLException {
        awaitLowWaterMark(SourceSelection.ALL);
        var late = queue.insertSignals(1);
        queue.advanceTime("30 min");
        assertThat(claim(SourceSelection.ALL, 9)).isEmpty();

        await().until(() -> ids(advanceClockAndClaim(SourceSelection.ALL)).equals(late));
    }

    @Test
    void dropsLowWaterMarksWhenSnapshotIsReleased() throws SQLException {
        awaitLowWaterMark(SourceSelection.ALL);
        var snapshotAge = worker.meters().get("incumbent.dispatch.snapshot.age").gauge();
        assertThat(snapshotAge.value()).isPositive();

        snapshotHolder.close();

        await().until(() -> {
            advanceClockAndClaim(SourceSelection.ALL);
            return marks().markFor(SourceSelection.ALL).isEmpty();
        });
        assertThat(snapshotAge.value()).isZero();
    }

    @Test
    void logsSnapshotHolderAfterFiveMinutes() throws SQLException {
        var meters = new SimpleMeterRegistry();
        var snapshot = new OldestSnapshot(meters, clock::get);
        queue.execute("CREATE ROLE plain");
        try (var log = new LogCapture(OldestSnapshot.class);
                var connection = PostgresServer.connect(queue.url)) {
            connection.createStatement().execute("SET ROLE plain");
            for (int minute = 0; minute <= 7; minute++) {
                clock.set(Duration.ofMinutes(minute).toNanos());
                snapshot.refresh(connection);
                assertThat(log.lines()).hasSize(minute < 5 ? 0 : 1);
            }

            assertThat(log.lines().getFirst())
                    .matches("WARN .* minutes=5 holder='session \\d+ \\(user postgres, application report\\)'.*");
            assertThat(meters.get("incumbent.dispatch.snapshot.age").gauge().value())
                    .isEqualTo(420);
        }
    }

    /**
     * Inserts and completes signals until a low-water mark exists, and returns it. The mark then stays fixed until the
     * test advances the clock.
     */
    private Mark awaitLowWaterMark(SourceSelection sources) throws SQLException {
        var snapshotAge = worker.meters().get("incumbent.dispatch.snapshot.age").gauge();
        await().until(() -> {
            queue.insertSignals(1);
            settle(advanceClockAndClaim(sources), COMPLETED_OUTCOME);
            return snapshotAge.value() > 0;
        });
        queue.insertSignals(LowWaterMarks.NEGLIGIBLE_DEAD_ENTRIES + 1);
        settle(claim(sources, LowWaterMarks.NEGLIGIBLE_DEAD_ENTRIES + 1), COMPLETED_OUTCOME);
        await().until(() ->
                claim(sources, 1).isEmpty() && marks().markFor(sources).isPresent());
        return marks().markFor(sources).orElseThrow();
    }

    private LowWaterMarks marks() {
        return worker.marks();
    }

    private long countIndexEntriesRead(SourceSelection sources, Optional<Mark> mark) throws SQLException {
        try (var connection = PostgresServer.connect(queue.url)) {
            connection.setAutoCommit(false);
            var claimed = new ClaimStatement(TestConfig.of(DispatchConfig.class, Map.of()))
                    .build(
                            LeadershipStoreFixture.GROUP,
                            "a",
                            ClaimRequest.of(20).withSources(sources),
                            PausedSources.NONE,
                            mark,
                            ClaimLeases.uniform(LEASE),
                            new SizeLimit.InOrder(1 << 20))
                    .run(connection, Optional.empty());
            assertThat(claimed).hasSize(20);
            var read = connection.createStatement().executeQuery("""
                    SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class \
                    WHERE relname LIKE 'deliveries%'""");
            read.next();
            long entries = read.getLong(1);
            connection.rollback();
            return entries;
        }
    }

    private List<ClaimedSignal> advanceClockAndClaim(SourceSelection sources) throws SQLException {
        clock.addAndGet(Duration.ofSeconds(1).toNanos());
        return claim(sources, 9);
    }

    private List<ClaimedSignal> claim(SourceSelection sources, int max) throws SQLException {
        return ((ClaimResult.Claimed) worker.claims()
                        .claim("a", ClaimRequest.of(max).withSources(sources), ClaimLeases.uniform(LEASE)))
                .signals();
    }

    private void settle(List<ClaimedSignal> signals, Outcome outcome) throws SQLException {
        worker.claims().settle(signals.stream().collect(toMap(ClaimedSignal::handle, _ -> outcome)));
    }

    private static List<UUID> ids(List<ClaimedSignal> signals) {
        return signals.stream().map(signal -> signal.handle().signal()).toList();
    }
}
