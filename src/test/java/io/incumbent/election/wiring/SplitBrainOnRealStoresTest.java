package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests split-brain detection with real coordinators, both when the stores disagree and when they are consistent. */
@NeedsServers
@Extended
class SplitBrainOnRealStoresTest {

    private static final String UPSERT_FOREIGN_LEADER = """
            INSERT INTO leadership AS l
                   (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)
            VALUES ('default', 40, 'foreign/1', 'foreign', 'elsewhere', now(), now(), now() + interval '1 h')
                ON CONFLICT (group_name) DO UPDATE
               SET term = excluded.term, bid = excluded.bid, instance = excluded.instance,
                   hostname = excluded.hostname, expires_at = excluded.expires_at
            """;

    private static ElectionTestBed testBed;

    @BeforeAll
    static void setUp() {
        testBed = new ElectionTestBed(
                TestConfig.merged(TestConfig.QUICK, Map.of("incumbent.election.renewals-per-consistency-check", "1")));
    }

    @AfterEach
    void resetTestBed() {
        testBed.reset();
    }

    @AfterAll
    static void tearDown() {
        testBed.close();
    }

    @Test
    void leaderStepsDownWhenPostgresShowsAnotherLeader() throws InterruptedException {
        var leader = testBed.start(1, TestConfig.STABLE).getFirst();
        long term = testBed.awaitLeaderAndTerm().term().number();
        var bid = leaseBid();

        try (var log = new LogCapture(SplitBrainLog.class)) {
            testBed.execute(UPSERT_FOREIGN_LEADER);
            assertThat(leader.transitions().awaitRole(Role.SteppingDown.class).reason())
                    .isEqualTo(EndReason.SPLIT_BRAIN);
            leader.transitions().awaitRole(Role.Standby.class);

            assertThat(leader.term()).isEmpty();
            assertThat(leaseBid()).isNotEqualTo(bid);

            assertThat(log.lines())
                    .anySatisfy(line -> assertThat(line)
                            .startsWith("ERROR")
                            .contains("redis=" + bid + " redisTerm=" + term + " postgres=foreign/1"));
        }
        assertThat(testBed.history())
                .singleElement()
                .extracting(ElectionTestBed.HistoryRow::reason)
                .isEqualTo("split_brain");
        assertThat(leader.splitBrains.count()).isPositive();
    }

    @Test
    void logDoesNotNameRedisWhenLeaseIsInPostgres() {
        var settings = Map.of("incumbent.election.lease-store", "postgresql");
        testBed.start(1, TestConfig.STABLE, settings);
        testBed.awaitLeader();

        try (var log = new LogCapture(SplitBrainLog.class)) {
            testBed.execute(UPSERT_FOREIGN_LEADER);

            await("the split brain is logged").until(() -> !log.lines().isEmpty());
            assertThat(log.lines().getFirst()).contains(" lease=").doesNotContain("redis");
        }
    }

    @Test
    void confirmsTermOnlyWhileHeldInPostgres() throws InterruptedException {
        // No renewal is due during the test, so only the confirmation can make the leader step down.
        var leader = testBed.start(1, TestConfig.WITHOUT_RENEWALS).getFirst();
        var term = testBed.awaitLeaderAndTerm().term();

        assertThat(isConfirmed(leader, term)).isTrue();
        assertThat(isConfirmed(leader, new Term(term.number() + 1))).isFalse();
        testBed.execute(UPSERT_FOREIGN_LEADER);

        await("the cached confirmation expires").until(() -> !isConfirmed(leader, term));
        assertThat(leader.transitions().awaitRole(Role.SteppingDown.class).reason())
                .isEqualTo(EndReason.SPLIT_BRAIN);
    }

    private static boolean isConfirmed(TestCoordinator instance, Term term) {
        return instance.leadership().confirm(term).toCompletableFuture().join();
    }

    /** If a leader crashes between renewing its term and renewing its lease, the term outlasts the lease. */
    @Test
    void unexpiredTermOfCrashedLeaderIsNotSplitBrain() {
        testBed.execute(UPSERT_FOREIGN_LEADER.replace("1 h", "2 s"));

        var bidder = testBed.start(1).getFirst();

        testBed.awaitLeader();
        assertThat(bidder.splitBrains.count()).isZero();
    }

    @Test
    void normalHandoversRaiseNoFalseAlarm() {
        var members = testBed.start(3);

        for (int round = 0; round < 20; round++) {
            var observed = testBed.awaitLeaderAndTerm();
            observed.leader().stepDown();
            await().until(() -> !observed.leader().term().equals(Optional.of(observed.term())));
        }
        testBed.awaitLeader();

        assertThat(members)
                .allSatisfy(member -> assertThat(member.splitBrains.count()).isZero());
    }

    /** Returns the bid at the start of the lease value in Redis, or an empty string if the lease is free. */
    private static String leaseBid() {
        var value = Optional.ofNullable(
                testBed.redis().withClient(jedis -> jedis.get(testBed.keys().lease())));
        return value.map(text -> text.substring(0, text.indexOf(' '))).orElse("");
    }
}
