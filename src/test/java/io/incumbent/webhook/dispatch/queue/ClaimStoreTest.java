package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimStore.Extension;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NeedsServers
class ClaimStoreTest {

    private static final Duration LEASE = Duration.ofSeconds(15);

    @AutoClose
    private static QueueDatabase queue;

    private static Worker workerA;
    private static Worker workerB;

    @BeforeAll
    static void startServer() {
        queue = new QueueDatabase();
        workerA = queue.worker("a", ALL);
        workerB = queue.worker("b", ALL);
    }

    @BeforeEach
    @AfterEach
    void clearQueue() {
        queue.execute("TRUNCATE signals, deliveries");
    }

    @Test
    void claimsOldestDueSignalsFirst() throws SQLException {
        var ids = queue.insertSignals(5);

        var claimed = claim(workerA, 3);

        assertThat(claimed).extracting(signal -> signal.handle().signal()).containsExactlyElementsOf(ids.subList(0, 3));
        var first = claimed.getFirst();
        assertThat(first.handle()).isEqualTo(new ClaimHandle(ids.getFirst(), "a", 1));
        assertThat(first.source()).isEqualTo("shop");
        assertThat(first.key()).isEqualTo(ids.getFirst().toString());
        assertThat(first.contentType()).contains("application/json");
        assertThat(first.trace()).isEmpty();
        assertThat(new String(first.body().bytes(), UTF_8)).isEqualTo("{\"n\":1}");
        assertThat(first.age()).isBetween(Duration.ZERO, Duration.ofSeconds(30));
        assertThat(first.orderingKey()).isEmpty();
        assertThat(first.term()).isEmpty();
        assertThat(queue.queryRow(ids.getFirst(), "status, attempt, claimed_by, due_at > clock_timestamp()"))
                .isEqualTo("PROCESSING 1 a t");
        assertThat(workerA.meters().counter("incumbent.dispatch.claimed").count())
                .isGreaterThanOrEqualTo(3);
    }

    @Test
    void measuresRetryAgeFromLastManualRetry() throws SQLException {
        queue.insertSignals(1);
        queue.execute("UPDATE signals SET received_at = received_at - interval '3 days'");
        settle(workerA, claim(workerA, 1).getFirst(), new Dead("410", "410"));
        queue.retryDeadLetters();
        var neverRetried = claim(workerA, 1).getFirst();
        assertThat(neverRetried.timeInQueue()).isEqualTo(neverRetried.age()).isGreaterThanOrEqualTo(Duration.ofDays(3));
        settle(workerA, neverRetried, new Requeued());
        queue.execute("UPDATE deliveries SET retried_at = clock_timestamp() - interval '1 hour'");

        var retried = claim(workerA, 1).getFirst();

        assertThat(retried.timeInQueue()).isBetween(Duration.ofHours(1), Duration.ofMinutes(70));
        assertThat(retried.age()).isGreaterThanOrEqualTo(Duration.ofDays(3));
    }

    @Test
    void deadLettersExpiredSignalsWhileClaiming() throws SQLException {
        var expiringWorker = queue.withExpiry(TestDelivery.policies(
                        Map.of("incumbent.delivery.expire", "always", "incumbent.delivery.max-age", "1h")))
                .worker("strict", ALL);
        var ids = queue.insertSignals(3);
        queue.execute("UPDATE signals SET received_at = received_at - interval '3 h' WHERE id <> '" + ids.get(2) + "'");

        assertThat(claim(expiringWorker, 2))
                .extracting(signal -> signal.handle().signal())
                .containsExactly(ids.get(2));

        assertThat(queue.queryRow(ids.getFirst(), "status, detail")).startsWith("DEAD expired");
        assertThat(expiringWorker
                        .meters()
                        .get("incumbent.dispatch.dead")
                        .tag("cause", "max-age")
                        .counter()
                        .count())
                .isEqualTo(2);
        queue.execute("UPDATE deliveries SET status = 'QUEUED', due_at = now(), finished_at = NULL, retried_at = now()"
                + " WHERE status = 'DEAD'");
        assertThat(claim(expiringWorker, 3)).as("manually retried signals").hasSize(2);
    }

    @Test
    void acceptsEmptySettlementAndExtension() throws SQLException {
        assertThat(workerA.claims().settle(Map.of()).settled()).isEmpty();
        assertThat(workerA.claims()
                        .extend(List.of(), ClaimLeases.uniform(LEASE))
                        .lost())
                .isEmpty();
    }

    @Test
    void settlesAllOutcomeTypesInOneCall() throws SQLException {
        queue.insertSignals(4);
        var claimed = claim(workerA, 4);

        var settled = workerA.claims()
                .settle(Map.of(
                        claimed.get(0).handle(), new Completed("200"),
                        claimed.get(1).handle(), new Failed(Duration.ofMinutes(1), "500"),
                        claimed.get(2).handle(), new Dead("410", "410"),
                        claimed.get(3).handle(), new Requeued()))
                .settled();

        assertThat(settled).hasSize(4);
        assertThat(workerA.meters()
                        .get("incumbent.dispatch.dead")
                        .tag("cause", "410")
                        .counter()
                        .count())
                .isGreaterThanOrEqualTo(1);
        assertThat(queryRow(claimed.get(0), "status, attempt, claimed_by, finished_at IS NOT NULL, detail"))
                .isEqualTo("COMPLETED 1 a t 200");
        assertThat(queryRow(
                        claimed.get(1), "status, due_at - clock_timestamp() > interval '50 s', finished_at IS NULL"))
                .isEqualTo("FAILED t t");
        assertThat(queryRow(
                        claimed.get(1),
                        "jsonb_array_length(past), past->0->>'attempt', past->0->>'by',"
                                + " past->0->>'outcome', past->0->>'detail',"
                                + " (past->0->>'to')::timestamptz >= claimed_at"))
                .isEqualTo("1 1 a failed 500 t");
        assertThat(queryRow(claimed.get(2), "status, finished_at IS NOT NULL, detail"))
                .isEqualTo("DEAD t 410");
        assertThat(queryRow(claimed.get(3), "status, attempt, past, due_at <= clock_timestamp()"))
                .as("requeuing does not count as an attempt")
                .isEqualTo("QUEUED 0 [] t");
    }

    @Test
    void requeuesWithDelayWithoutCountingAttempt() throws SQLException {
        queue.insertSignals(1);
        var claimed = claim(workerA, 1).getFirst();

        settle(workerA, claimed, new Requeued(Duration.ofMinutes(1)));

        assertThat(queryRow(claimed, "status, attempt, past, due_at - clock_timestamp() > interval '50 s'"))
                .isEqualTo("QUEUED 0 [] t");
    }

    @Test
    void requeuedSignalKeepsItsPositionAmongFreshSignals() throws SQLException {
        var ids = queue.insertSignals(3);
        settle(workerA, claim(workerA, 1).getFirst(), new Requeued());

        var newest = workerA.claims().claim("a", new ClaimRequest(1, 0, 0, true), ClaimLeases.uniform(LEASE));

        assertThat(((ClaimResult.Claimed) newest).signals())
                .extracting(signal -> signal.handle().signal())
                .containsExactly(ids.getLast());
        assertThat(claim(workerA, 1))
                .extracting(signal -> signal.handle().signal())
                .containsExactly(ids.getFirst());
    }

    @Test
    void requeuedSignalKeepsItsAttemptNumber() throws SQLException {
        queue.insertSignals(1);
        settle(workerA, claim(workerA, 1).getFirst(), new Failed(Duration.ZERO, "500"));
        settle(workerA, claim(workerA, 1).getFirst(), new Requeued());

        var reclaimed = claim(workerB, 1).getFirst();

        assertThat(reclaimed.handle().attempt()).isEqualTo(2);
        assertThat(queryRow(reclaimed, "jsonb_array_length(past)")).isEqualTo("1");
    }

    @Test
    void settlementIsIdempotentAndRejectsChangedOutcome() throws SQLException {
        queue.insertSignals(3);
        var claimed = claim(workerA, 3);
        var outcomes = Map.<ClaimHandle, Outcome>of(
                claimed.get(0).handle(), new Completed("200"),
                claimed.get(1).handle(), new Failed(Duration.ZERO, "500"),
                claimed.get(2).handle(), new Dead("410", "410"));
        workerA.claims().settle(outcomes);

        assertThat(workerA.claims().settle(outcomes).settled()).isEqualTo(outcomes.keySet());
        assertThat(claim(workerB, 3)).as("the failed signal").hasSize(1);
        assertThat(workerA.claims().settle(outcomes).settled())
                .as("even after the signal was claimed again")
                .isEqualTo(outcomes.keySet());
        assertThat(queryRow(claimed.get(1), "status, attempt, jsonb_array_length(past)"))
                .isEqualTo("PROCESSING 2 1");
        assertThat(settle(workerA, claimed.get(0), new Dead("410", "410"))).isEmpty();
        assertThat(queryRow(claimed.get(0), "status, detail")).isEqualTo("COMPLETED 200");
    }

    @Test
    void takesOverExpiredClaimAndIgnoresPreviousOwner() throws SQLException {
        queue.insertSignals(1);
        var expiredClaim = claim(workerA, 1).getFirst();
        assertThat(claim(workerB, 1)).as("before the claim expires").isEmpty();
        queue.advanceTime("16 s");

        var takenOver = claim(workerB, 1).getFirst();

        assertThat(takenOver.handle().attempt()).isEqualTo(2);
        assertThat(queryRow(takenOver, "past->0->>'outcome', past->0->>'by', past->0->>'attempt', attempt, claimed_by"))
                .isEqualTo("lost a 1 2 b");
        assertThat(workerB.meters().counter("incumbent.dispatch.taken.over").count())
                .isEqualTo(1);
        assertThat(settle(workerA, expiredClaim, new Completed("200"))).isEmpty();
        assertThat(settle(workerA, expiredClaim, new Requeued())).isEmpty();
        assertThat(workerA.claims().extend(expiredClaim.handle(), LEASE)).isFalse();
        assertThat(workerA.claims()
                        .extend(List.of(expiredClaim.handle()), ClaimLeases.uniform(LEASE))
                        .lost())
                .containsExactly(expiredClaim.handle());
        assertThat(queryRow(takenOver, "status, claimed_by")).isEqualTo("PROCESSING b");
        assertThat(settle(workerB, takenOver, new Completed("200"))).containsExactly(takenOver.handle());
    }

    @Test
    void releasesOnlyClaimsOfCrashedInstance() throws SQLException {
        queue.insertSignals(4);
        claim(workerA, 2);
        settle(workerA, claim(workerA, 1).getFirst(), new Failed(Duration.ofMinutes(1), "500"));
        claim(workerB, 1);

        var survivor = LeadershipStoreFixture.at(queue.url).instance("b");

        assertThat(survivor.releaseCrashed("a")).isEqualTo(2);
        assertThat(claim(workerB, 4))
                .extracting(signal -> signal.handle().attempt())
                .containsExactly(2, 2);
    }

    @Test
    void acceptsLateOutcomeIfClaimWasNotTakenOver() throws SQLException {
        queue.insertSignals(1);
        var lateClaim = claim(workerA, 1).getFirst();
        queue.advanceTime("1 h");

        assertThat(settle(workerA, lateClaim, new Completed("200"))).containsExactly(lateClaim.handle());
    }

    @Test
    void extendedClaimIsNotTakenOver() throws SQLException {
        queue.insertSignals(2);
        var slowClaim = claim(workerA, 1).getFirst();
        queue.advanceTime("14 s");

        var unknownHandle = new ClaimHandle(UUID.randomUUID(), "a", 1);
        assertThat(workerA.claims().extend(List.of(slowClaim.handle(), unknownHandle), ClaimLeases.uniform(LEASE)))
                .isEqualTo(new Extension(Set.of(slowClaim.handle()), Set.of(unknownHandle)));
        queue.advanceTime("14 s");

        assertThat(claim(workerB, 2)).doesNotContain(slowClaim).hasSize(1);
        assertThat(settle(workerA, slowClaim, new Completed("200"))).containsExactly(slowClaim.handle());
    }

    /**
     * Extending a claim must not wait for a concurrent settlement. The two statements may lock rows in different
     * orders, so waiting could cause a deadlock.
     */
    @Test
    void extensionDoesNotWaitForConcurrentSettlement() throws SQLException {
        queue.insertSignals(3);
        var handles = claim(workerA, 3).stream().map(ClaimedSignal::handle).toList();
        try (var settlingConnection = PostgresServer.connect(queue.url);
                var statement = settlingConnection.createStatement()) {
            settlingConnection.setAutoCommit(false);
            statement.execute("UPDATE deliveries SET status = 'COMPLETED', finished_at = now() WHERE signal = '"
                    + handles.get(1).signal() + "'");

            assertThat(workerA.claims().extend(handles, ClaimLeases.uniform(LEASE)))
                    .isEqualTo(new Extension(Set.of(handles.get(0), handles.get(2)), Set.of()));
            settlingConnection.commit();
        }
        assertThat(workerA.claims().extend(handles, ClaimLeases.uniform(LEASE)).lost())
                .containsExactly(handles.get(1));
    }

    @Test
    void extensionNeverShortensClaim() throws SQLException {
        queue.insertSignals(1);
        var claimed = claim(workerA, 1).getFirst();

        assertThat(workerA.claims().extend(claimed.handle(), Duration.ofMillis(1)))
                .isTrue();

        assertThat(queryRow(claimed, "due_at - clock_timestamp() > interval '10 s'"))
                .isEqualTo("t");
    }

    @Test
    void keepsOnlyLastFiftyAttemptsInHistory() throws SQLException {
        queue.insertSignals(1);
        for (int i = 0; i < 60; i++) {
            var claimed = claim(workerA, 1).getFirst();
            if (i % 2 == 0) {
                settle(workerA, claimed, new Failed(Duration.ZERO, "no " + i));
            } else {
                queue.advanceTime("1 h");
            }
        }

        assertThat(queue.queryValue("SELECT concat_ws(' ', jsonb_array_length(past), past->0->>'attempt', attempt)"
                        + " FROM deliveries"))
                .as("history size, oldest retained attempt, and current attempt")
                .isEqualTo("50 10 60");
    }

    @Test
    void ignoresSignalsOfOtherGroups() throws SQLException {
        queue.insertSignals(1);
        queue.execute("UPDATE deliveries SET group_name = 'another'");
        var otherGroupHandle =
                new ClaimHandle(UUID.fromString(queue.queryValue("SELECT signal FROM deliveries")), "a", 1);

        assertThat(claim(workerA, 1)).isEmpty();
        assertThat(workerA.maintenance().run().nextDue()).isEmpty();
        queue.execute("UPDATE deliveries SET status = 'PROCESSING', attempt = 1, claimed_by = 'a'");
        assertThat(workerA.claims()
                        .settle(Map.of(otherGroupHandle, new Completed("200")))
                        .settled())
                .isEmpty();
        assertThat(workerA.claims().extend(otherGroupHandle, LEASE)).isFalse();
    }

    @Test
    void deposedLeaderCannotClaim() throws SQLException {
        queue.insertSignals(3);
        var first = queue.worker("first", LEADER);
        var second = queue.worker("second", LEADER);
        assertThat(first.claims().claim("first", 1, SourceSelection.ALL, LEASE))
                .isInstanceOf(ClaimResult.NotLeader.class);
        first.fenced().acquireLeadership();
        assertThat(claim(first, 1).getFirst().term()).isEqualTo(first.fenced().term());
        second.fenced().acquireLeadership();

        assertThat(first.claims().claim("first", 1, SourceSelection.ALL, LEASE))
                .as("the deposed leader is fenced out although its trust has not expired")
                .isInstanceOf(ClaimResult.NotLeader.class);
        assertThat(queue.statusCounts()).isEqualTo("PROCESSING=1 QUEUED=2");
        assertThat(claim(second, 3))
                .hasSize(2)
                .allMatch(signal -> signal.term().equals(second.fenced().term()));
    }

    @Test
    void reportsNextDueTimeWithoutClaiming() throws SQLException {
        assertThat(workerA.maintenance().run().nextDue()).isEmpty();
        queue.insertSignals(1);
        assertThat(workerA.maintenance().run().nextDue()).contains(Duration.ZERO);
        queue.advanceTime("3 s");
        assertThat(workerA.maintenance().run().nextDue())
                .as("the last claim has already seen signals that were due before it")
                .isEmpty();
        settle(workerA, claim(workerA, 1).getFirst(), new Failed(Duration.ofSeconds(30), "500"));
        assertThat(workerA.maintenance().run().nextDue())
                .hasValueSatisfying(due -> assertThat(due).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(30)));
    }

    private static List<ClaimedSignal> claim(Worker worker, int max) throws SQLException {
        return worker.claims().claim(worker.name(), max, SourceSelection.ALL, LEASE)
                        instanceof ClaimResult.Claimed(var signals, var _, var _)
                ? signals
                : List.of();
    }

    private static Set<ClaimHandle> settle(Worker worker, ClaimedSignal claimed, Outcome outcome) throws SQLException {
        var outcomes = new HashMap<ClaimHandle, Outcome>();
        outcomes.put(claimed.handle(), outcome);
        return worker.claims().settle(outcomes).settled();
    }

    private static String queryRow(ClaimedSignal claimed, String columns) {
        return queue.queryRow(claimed.handle().signal(), columns);
    }
}
