package io.incumbent.webhook.dispatch.queue;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimStore.Settlement;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import io.incumbent.webhook.dispatch.queue.Outcome.Dead;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that an outcome updates only its own claim. The outcome is ignored if the delivery state or the term has
 * changed since the signal was claimed.
 */
@Timeout(60)
@NeedsServers
@Extended
class OutcomeConditionsTest {

    private static final Duration LEASE = Duration.ofSeconds(15);

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private Worker leader;
    private ClaimHandle leaderClaim;

    static Stream<Outcome> allOutcomes() {
        return Stream.concat(Stream.of(new Completed("200")), leaderOnlyOutcomes());
    }

    static Stream<Outcome> leaderOnlyOutcomes() {
        return Stream.of(new Failed(Duration.ofSeconds(9), "500"), new Dead("410", "410"), new Requeued());
    }

    static Stream<Outcome> repeatableOutcomes() {
        return allOutcomes().filter(outcome -> !(outcome instanceof Requeued));
    }

    /**
     * Makes the leader claim two signals. Each test reports an outcome for one claim, and the other claim must stay
     * unchanged.
     */
    @BeforeEach
    void claimTwoSignals() throws SQLException {
        leader = queue.worker("a", LEADER);
        leader.fenced().acquireLeadership();
        queue.insertSignals(2);
        // Another worker makes the first attempt, so the leader's claim is attempt 2. Tests can then use both 1 and 3
        // as wrong attempt numbers.
        var previousOwner = queue.worker("z", ALL);
        for (var first : claim(previousOwner)) {
            previousOwner.claims().settle(Map.of(first, new Failed(Duration.ZERO, "503")));
        }
        leaderClaim = claim(leader).getFirst();
    }

    @ParameterizedTest
    @MethodSource("allOutcomes")
    void settlesOnlyMatchingClaim(Outcome outcome) throws SQLException {
        var other = dumpRows("signal <> '" + leaderClaim.signal() + "'");

        assertThat(settle(leaderClaim, outcome)).isEqualTo(new Settlement(Set.of(leaderClaim), false));

        assertThat(dumpRows("signal <> '" + leaderClaim.signal() + "'")).isEqualTo(other);
        assertThat(queue.queryRow(leaderClaim.signal(), "status")).isNotEqualTo("PROCESSING");
    }

    @ParameterizedTest
    @MethodSource("allOutcomes")
    void ignoresOutcomeWithWrongOwnerAttemptOrSignal(Outcome outcome) throws SQLException {
        assertIgnored(new ClaimHandle(leaderClaim.signal(), "b", leaderClaim.attempt()), outcome);
        assertIgnored(new ClaimHandle(leaderClaim.signal(), leaderClaim.owner(), leaderClaim.attempt() - 1), outcome);
        assertIgnored(new ClaimHandle(leaderClaim.signal(), leaderClaim.owner(), leaderClaim.attempt() + 1), outcome);
        assertIgnored(new ClaimHandle(UUID.randomUUID(), leaderClaim.owner(), leaderClaim.attempt()), outcome);
    }

    @ParameterizedTest
    @MethodSource("allOutcomes")
    void ignoresOutcomeForSignalOfOtherGroup(Outcome outcome) throws SQLException {
        queue.execute("UPDATE deliveries SET group_name = 'another'");

        assertIgnored(leaderClaim, outcome);
    }

    @ParameterizedTest
    @MethodSource("allOutcomes")
    void ignoresOutcomeForSignalNotInProgress(Outcome outcome) throws SQLException {
        for (var state : List.of("QUEUED", "FAILED", "COMPLETED", "DEAD", "PARKED")) {
            queue.execute("UPDATE deliveries SET status = '%s', finished_at = %s"
                    .formatted(state, Set.of("COMPLETED", "DEAD").contains(state) ? "now()" : "NULL"));
            var before = dumpRows("true");
            settle(leaderClaim, outcome);
            assertThat(dumpRows("true")).as(state).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @MethodSource("leaderOnlyOutcomes")
    void ignoresOutcomeForOtherOwnersClaimFromEarlierTerm(Outcome outcome) throws SQLException {
        leader = queue.worker("b", LEADER);
        leader.fenced().acquireLeadership();

        assertIgnored(leaderClaim, outcome);
    }

    @ParameterizedTest
    @MethodSource("leaderOnlyOutcomes")
    void reelectedLeaderRecordsOutcomeForItsOwnClaim(Outcome outcome) throws SQLException {
        leader.fenced().acquireLeadership();

        assertThat(settle(leaderClaim, outcome)).isEqualTo(new Settlement(Set.of(leaderClaim), false));
        assertThat(queue.queryRow(leaderClaim.signal(), "status")).isNotEqualTo("PROCESSING");
    }

    @ParameterizedTest
    @MethodSource("leaderOnlyOutcomes")
    void rejectsOutcomeFromDeposedLeader(Outcome outcome) throws SQLException {
        queue.worker("b", LEADER).fenced().acquireLeadership();
        var before = dumpRows("true");

        assertThat(settle(leaderClaim, outcome)).isEqualTo(new Settlement(Set.of(), true));
        leader.fenced().revokeTrust();
        assertThat(settle(leaderClaim, outcome)).isEqualTo(new Settlement(Set.of(), true));

        assertThat(dumpRows("true")).isEqualTo(before);
    }

    @Test
    void deposedLeaderCanStillCompleteSignal() throws SQLException {
        queue.worker("b", LEADER).fenced().acquireLeadership();
        leader.fenced().revokeTrust();

        assertThat(settle(leaderClaim, new Completed("200"))).isEqualTo(new Settlement(Set.of(leaderClaim), false));
        assertThat(queue.queryRow(leaderClaim.signal(), "status")).isEqualTo("COMPLETED");
    }

    @Test
    void recordsOnlyCompletionsFromDeposedLeader() throws SQLException {
        queue.worker("b", LEADER).fenced().acquireLeadership();
        var other = UUID.fromString(
                queue.queryValue("SELECT signal FROM deliveries WHERE signal <> '" + leaderClaim.signal() + "'"));
        var before = dumpRows("signal <> '" + leaderClaim.signal() + "'");

        var settlement = leader.claims()
                .settle(Map.of(
                        leaderClaim,
                        new Completed("200"),
                        new ClaimHandle(other, leaderClaim.owner(), leaderClaim.attempt()),
                        new Dead("410", "410")));

        assertThat(settlement).isEqualTo(new Settlement(Set.of(leaderClaim), true));
        assertThat(dumpRows("signal <> '" + leaderClaim.signal() + "'")).isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("allOutcomes")
    void skipsTermCheckWhenAllInstancesDispatch(Outcome outcome) throws SQLException {
        var worker = queue.worker("a", ALL);

        assertThat(worker.claims().settle(Map.of(leaderClaim, outcome)))
                .isEqualTo(new Settlement(Set.of(leaderClaim), false));
    }

    @ParameterizedTest
    @MethodSource("repeatableOutcomes")
    void acceptsOnlyIdenticalRepeatedReport(Outcome outcome) throws SQLException {
        settle(leaderClaim, outcome);

        assertThat(settle(leaderClaim, outcome).settled()).containsExactly(leaderClaim);
        assertIgnored(new ClaimHandle(leaderClaim.signal(), "b", leaderClaim.attempt()), outcome);
        assertIgnored(new ClaimHandle(leaderClaim.signal(), leaderClaim.owner(), leaderClaim.attempt() + 1), outcome);
        for (var other : allOutcomes()
                .filter(candidate -> candidate.getClass() != outcome.getClass())
                .toList()) {
            assertIgnored(leaderClaim, other);
        }
        queue.execute("UPDATE deliveries SET group_name = 'another'");
        assertIgnored(leaderClaim, outcome);
    }

    /**
     * Ordering keys are scoped to a source and group. An earlier signal with the same key in another source or group
     * must not block the next signal.
     */
    @ParameterizedTest
    @ValueSource(strings = {"source", "group_name"})
    void scopesOrderingKeyToSourceAndGroup(String column) throws SQLException {
        var ids = queue.insertSignals("k", "k", "k", "k");
        queue.execute("UPDATE deliveries SET %s = 'another' WHERE signal IN ('%s', '%s')"
                .formatted(column, ids.get(0), ids.get(1)));
        queue.execute("UPDATE deliveries SET status = 'PROCESSING', attempt = 1, claimed_by = 'a', claimed_term = %d,"
                        .formatted(leader.fenced().term().orElseThrow().number())
                + " claimed_at = now(), held = false WHERE signal = '%s'".formatted(ids.get(2)));

        settle(new ClaimHandle(ids.get(2), "a", 1), new Completed("200"));

        assertThat(queue.queryRow(ids.get(3), "held")).isEqualTo("f");
        assertThat(queue.queryRow(ids.get(1), "held")).isEqualTo("t");
    }

    @Test
    void ignoresFailureReportedAfterClaimTakeover() throws SQLException {
        queue.advanceTime("1 h");
        claim(leader);

        assertIgnored(leaderClaim, new Failed(Duration.ZERO, "500"));
    }

    private void assertIgnored(ClaimHandle claim, Outcome outcome) throws SQLException {
        var before = dumpRows("true");

        assertThat(settle(claim, outcome)).as("%s", claim).isEqualTo(new Settlement(Set.of(), false));

        assertThat(dumpRows("true")).as("%s", claim).isEqualTo(before);
    }

    private Settlement settle(ClaimHandle claim, Outcome outcome) throws SQLException {
        return leader.claims().settle(Map.of(claim, outcome));
    }

    private String dumpRows(String condition) {
        return queue.queryValue("SELECT d::text FROM deliveries d WHERE " + condition + " ORDER BY signal");
    }

    private static List<ClaimHandle> claim(Worker worker) throws SQLException {
        return ((ClaimResult.Claimed) worker.claims().claim(worker.name(), 2, SourceSelection.ALL, LEASE))
                .signals().stream().map(ClaimedSignal::handle).toList();
    }
}
