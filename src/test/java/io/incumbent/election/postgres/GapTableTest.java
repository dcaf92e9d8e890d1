package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.store.TermStore.GapCause;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that each leaderless period (gap) is recorded exactly once and never overlaps a valid term. */
@Timeout(60)
@NeedsServers
class GapTableTest {

    private static final String SELECT_GAPS =
            "SELECT term, ended_by, instance, cause FROM leadership_gap ORDER BY began_at";

    private static LeadershipStoreFixture store;
    private Instance a;
    private Instance b;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clearStore() {
        store.clear();
        a = store.instance("a");
        b = store.instance("b");
    }

    @Test
    void gapAfterCrashStartsAtTermExpiry() {
        a.claimOrFail(1);
        store.advanceTime("25 s");
        store.execute("UPDATE leadership_history SET gained_at = gained_at - interval '25 s'");
        b.claimOrFail(1);

        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 2 a expired");
        assertThat(store.rows("""
                        SELECT g.began_at = h.lost_at, g.ended_at = n.gained_at, \
                        g.began_at - g.renewed_at BETWEEN interval '9.9 s' AND interval '10.1 s'
                          FROM leadership_gap g
                          JOIN leadership_history h ON h.term = g.term
                          JOIN leadership_history n ON n.term = g.ended_by
                        """)).containsExactly("t t t");
    }

    @Test
    void gapAfterDetectedCrashStartsAtRelease() {
        a.claimOrFail(1);
        b.releaseCrashed("a");
        b.claimOrFail(1);

        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 2 a crashed");
        assertThat(store.rows("SELECT lost_reason FROM leadership_history WHERE term = 1"))
                .containsExactly("crashed");
        assertThat(store.rows("SELECT may_take_over FROM instances WHERE instance = 'a'"))
                .containsExactly("f");
    }

    @Test
    void gapAfterReleaseStartsAtReleaseAndRecordsReason() {
        a.claimOrFail(1);
        a.release(1, EndReason.SHUTDOWN);
        store.advanceTime("25 s");
        b.claimOrFail(1);

        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 2 a shutdown");
        assertThat(store.rows("SELECT ended_at - began_at > interval '24 s' FROM leadership_gap"))
                .containsExactly("t");
    }

    @Test
    void recordsGapWhenLeaderRenewsExpiredTerm() {
        var term = a.claimOrFail(1).term();
        store.advanceTime("25 s");
        a.renew(1, term);
        a.renew(1, term);
        store.advanceTime("12 s");
        a.renew(1, term);

        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 1 a expired", "1 1 a expired");
        assertThat(store.rows("SELECT bool_and(ended_at - began_at > interval '1 s') FROM leadership_gap"))
                .containsExactly("t");
    }

    @Test
    void recordsOnlyTheTimeThatConsentDidNotCover() {
        var term = a.claimOrFail(1).term();
        store.advanceTime("400 s");

        a.renew(1, term, Optional.of(Duration.ofSeconds(3)));
        assertThat(store.rows(SELECT_GAPS)).isEmpty();

        // That renewal may have been sent long ago. The leader has since run into its limit, and retries.
        a.renew(1, term, Optional.of(Duration.ofSeconds(100)));
        a.renew(1, term, Optional.of(Duration.ofSeconds(101)));
        assertThat(store.rows("SELECT ended_at - began_at, ended_at - renewed_at FROM leadership_gap"))
                .containsExactly("00:01:30 00:01:40");
    }

    @Test
    void recordsNoGapWhileTermIsHeld() {
        var term = a.claimOrFail(1).term();
        a.claimOrFail(1);
        a.renew(1, term);
        b.claim(1);

        assertThat(store.rows(SELECT_GAPS)).isEmpty();
    }

    @Test
    void concurrentClaimsAndRenewalsRecordGapOnce() throws Exception {
        a.claimOrFail(1);
        store.advanceTime("25 s");
        var calls = new ArrayList<Callable<Object>>();
        for (int i = 0; i < 8; i++) {
            var instance = store.instance("i" + i);
            calls.add(() -> instance.claim(1));
            calls.add(() -> a.renew(1, new Term(1)));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(calls)) {
                result.get();
            }
        }

        assertThat(store.rows("SELECT term FROM leadership_gap")).containsExactly("1");
        assertThat(store.rows("""
                        SELECT count(*) FROM leadership_gap g JOIN leadership_history h
                            ON h.term <> g.term AND h.gained_at < g.ended_at
                            AND coalesce(h.lost_at, 'infinity') > g.began_at
                        """)).containsExactly("0");
    }

    @Test
    void keepsFirstReportedCause() throws SQLException {
        a.claimOrFail(1);
        store.advanceTime("25 s");
        b.claimOrFail(1);

        assertThat(recordCause("a", cause("database_unreachable", 1, 2, false))).isEqualTo(1);
        assertThat(recordCause("b", cause("redis_unreachable", 1, 2, true))).isZero();

        assertThat(store.rows("SELECT cause, cause_detail, seen_by FROM leadership_gap"))
                .containsExactly("database_unreachable timeout a");
    }

    @Test
    void causeWithoutPreviousTermAppliesToLatestGap() throws SQLException {
        a.claimOrFail(1);
        store.advanceTime("100 s");
        b.claimOrFail(1);
        b.release(1, EndReason.SHUTDOWN);
        store.advanceTime("25 s");
        a.claimOrFail(2);

        assertThat(recordCause("a", cause("redis_unreachable", 0, 3, true))).isEqualTo(1);

        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 2 a expired", "2 3 b redis_unreachable");
    }

    @Test
    void onlyNextLeaderCanOverrideReleaseReason() throws SQLException {
        a.claimOrFail(1);
        a.release(1, EndReason.SHUTDOWN);
        store.advanceTime("25 s");
        b.claimOrFail(1);

        assertThat(recordCause("c", cause("database_unreachable", 1, 2, false)))
                .as("report from an instance that happened to be partitioned")
                .isZero();
        assertThat(recordCause("b", cause("redis_unreachable", 1, 2, true))).isEqualTo(1);
    }

    /** After a few timeouts, an instance regards a store as unavailable until its next write, which may be a claim. */
    @Test
    void promptTakeoverKeepsReleaseReason() throws SQLException {
        a.claimOrFail(1);
        a.release(1, EndReason.DETACHED);
        b.claimOrFail(1);
        store.execute("UPDATE leadership_gap SET began_at = ended_at - interval '210 ms'");

        recordCause("b", cause("database_unreachable", 1, 2, true));

        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 2 a detached");
    }

    @Test
    void ignoresOutageOutsideGap() throws SQLException {
        a.claimOrFail(1);
        store.advanceTime("25 s");
        b.claimOrFail(1);
        var earlierOutage = new GapCause(
                "redis_unreachable", Optional.empty(), 1, 2, true, Duration.ofSeconds(90), Duration.ofSeconds(60));

        assertThat(recordCause("b", earlierOutage)).isZero();
        assertThat(recordCause("b", cause("redis_unreachable", 7, 8, true))).isZero();
    }

    @Test
    void doesNotAttributeLongDowntimeToStartupFailure() throws SQLException {
        simulateDowntime("3 h");
        b.claimOrFail(1);

        assertThat(recordCause("b", cause("redis_unreachable", 0, 2, true))).isZero();
        assertThat(store.rows(SELECT_GAPS)).containsExactly("1 2 a not_running");
    }

    /**
     * No heartbeats are stored during a PostgreSQL outage, so the gap is first recorded as {@code not_running}. An
     * instance that was running the whole time can correct that cause.
     */
    @Test
    void recordsCauseFromInstanceThatObservedEntireGap() throws SQLException {
        simulateDowntime("3 h");
        b.claimOrFail(1);
        var observedOutage =
                new GapCause("database_unreachable", Optional.empty(), 1, 2, false, Duration.ofHours(3), Duration.ZERO);

        assertThat(recordCause("c", observedOutage)).isEqualTo(1);
    }

    private void simulateDowntime(String interval) {
        a.claimOrFail(1);
        store.advanceTime(interval);
        store.execute(
                "UPDATE instance_metadata SET last_heartbeat_at = last_heartbeat_at - interval '" + interval + "'");
    }

    private static GapCause cause(String code, long termBefore, long termAfter, boolean isNextLeader) {
        return new GapCause(
                code,
                Optional.of("timeout"),
                termBefore,
                termAfter,
                isNextLeader,
                Duration.ofSeconds(26),
                Duration.ZERO);
    }

    private static int recordCause(String instance, GapCause cause) throws SQLException {
        try (var connection = PostgresServer.connect(store.url)) {
            return new GapTable(store.instance(instance).identity).recordCause(connection, cause);
        }
    }
}
