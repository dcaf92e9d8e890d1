package io.incumbent.election.wiring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Slice;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.Term;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs elections between several coordinators in one JVM, on a real PostgreSQL and a real Redis. */
@NeedsServers
class RealElectionTest {

    private static final int ROUNDS = Slice.all() ? 1_000 : 30;

    /** Timing settings with a leadership validity period that is long enough to tolerate a brief machine stall. */
    private static final Map<String, String> STALL_TOLERANT_TIMING = Map.of(
            "incumbent.election.ttl", "5s",
            "incumbent.election.margin", "200ms",
            "incumbent.election.call-timeout", "300ms");

    private static ElectionTestBed testBed;

    @BeforeAll
    static void setUp() {
        testBed = new ElectionTestBed(TestConfig.QUICK);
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
    void electsExactlyOneOfThreeInstances() {
        var instances = testBed.start(3);

        var leader = testBed.awaitLeader();

        assertThat(testBed.leaders()).containsExactly(leader);
        assertThat(instances)
                .filteredOn(instance -> instance.state().role() == PublicRole.LEADER)
                .hasSize(1);
        await().atMost(60, SECONDS).untilAsserted(() -> assertThat(instances).allSatisfy(instance -> assertThat(
                        instance.state().leader())
                .hasValueSatisfying(record -> assertThat(record.instance()).isEqualTo(leader.name()))));
    }

    @Test
    void nextLeaderGetsHigherTermAfterRelease() {
        testBed.start(3);
        var first = testBed.awaitLeader();
        var firstTerm = first.term().orElseThrow();

        first.stop();
        var second = testBed.awaitLeader();

        assertThat(second).isNotEqualTo(first);
        assertThat(second.term().orElseThrow()).isGreaterThan(firstTerm);
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::reason)
                .containsExactly("shutdown", null);
    }

    @Test
    void renewalKeepsLeadershipAcrossManyTtls() {
        testBed.start(3, STALL_TOLERANT_TIMING);
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.assertRemainsLeader(leader, Duration.ofSeconds(16));

        assertThat(leader.term()).isEqualTo(term);
    }

    @Test
    void standbyTakesOverAfterLeaderCrash() {
        testBed.start(2);
        var first = testBed.awaitLeader();
        var term = first.term().orElseThrow();

        first.crash();
        await().atMost(60, SECONDS).until(() -> first.term().isEmpty());
        var second = testBed.awaitLeader();

        assertThat(second).isNotEqualTo(first);
        assertThat(second.term().orElseThrow()).isGreaterThan(term);
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::reason)
                .containsExactly("expired", null);
    }

    @Test
    void anotherInstanceTakesOverAfterStepDown() {
        testBed.start(3);
        var first = testBed.awaitLeader();

        first.stepDown();
        await().atMost(60, SECONDS).until(() -> first.term().isEmpty());
        var second = testBed.awaitLeader();

        assertThat(second).isNotEqualTo(first);
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::reason)
                .containsExactly("stepped_down", null);
    }

    @Test
    void activeLeaderIsAlwaysVisibleInDatabase() {
        testBed.start(Slice.all() ? 20 : 5);
        var previousTerm = Term.NONE;

        int verifiedRounds = 0;
        for (int round = 0; round < ROUNDS; round++) {
            var observed = testBed.awaitLeaderAndTerm();
            var row = testBed.storedLeader();
            assertThat(row.term())
                    .as("round %d", round)
                    .isGreaterThanOrEqualTo(observed.term().number());
            if (row.term() == observed.term().number()) { // Otherwise, the next leader took over before the query ran.
                assertThat(row.instance()).isEqualTo(observed.leader().name());
                verifiedRounds++;
            }
            assertThat(observed.term()).isGreaterThan(previousTerm);
            previousTerm = observed.term();
            observed.leader().stepDown();
            await().pollInterval(1, MILLISECONDS)
                    .pollDelay(Duration.ZERO)
                    .until(() -> !observed.leader().term().equals(Optional.of(observed.term())));
        }
        assertThat(verifiedRounds)
                .as("rounds that were checked before the next takeover")
                .isGreaterThan(ROUNDS / 2);
    }

    @Test
    void leaderKeepsTermWhenRedisRestartsEmpty() {
        testBed.start(3, STALL_TOLERANT_TIMING);
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.redis().restart();
        await().atMost(60, SECONDS).until(() -> testBed.redis()
                .withClient(jedis -> jedis.exists(testBed.keys().lease())));
        testBed.assertRemainsLeader(leader, Duration.ofSeconds(3));

        assertThat(leader.term()).isEqualTo(term);
        assertThat(testBed.history()).hasSize(1);
        assertThat(testBed.storedTerm()).isEqualTo(term);
    }

    @Test
    void electsLeaderAgainAfterLongRedisPause() {
        testBed.start(3);
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.redis().withClient(jedis -> jedis.clientPause(2_000));
        await().atMost(60, SECONDS).until(() -> leader.state().role() == PublicRole.UNVERIFIED);
        assertThat(testBed.leaders()).isEmpty();
        var next = testBed.awaitLeader();

        assertThat(testBed.history().getLast().term())
                .isEqualTo(next.term().orElseThrow().number());
        assertThat(next.term().orElseThrow()).isGreaterThanOrEqualTo(term.orElseThrow());
    }

    @Test
    void redisOutageLeavesNoLeaderByDefault() {
        testBed.start(2);
        var leader = testBed.awaitLeader();

        testBed.redis().stop();
        await().atMost(60, SECONDS).until(() -> testBed.leaders().isEmpty());
        assertThat(leader.state().role()).isEqualTo(PublicRole.UNVERIFIED);
        testBed.redis().startAgain();

        testBed.awaitLeader();
    }

    @Test
    void leaderRidesThroughRedisOutageIfConfigured() {
        testBed.start(2, STALL_TOLERANT_TIMING, Map.of("incumbent.election.redis-outage", "ride-through"));
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.redis().stop();
        testBed.assertRemainsLeader(leader, Duration.ofSeconds(6));
        testBed.redis().startAgain();
        testBed.assertRemainsLeader(leader, Duration.ofSeconds(2));

        assertThat(leader.term()).isEqualTo(term);
    }

    @Test
    void leaderKeepsLeadershipDuringShortPostgresRestart() {
        testBed.start(2, TestConfig.DEFAULT);
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.postgres().restart();

        testBed.assertRemainsLeader(leader, Duration.ofSeconds(5));
        assertThat(leader.term()).isEqualTo(term);
    }

    @Test
    void termDoesNotDecreaseAfterPostgresCrash() {
        testBed.start(2);
        var leader = testBed.awaitLeader();
        var term = leader.term().orElseThrow();

        testBed.postgres().crash();
        await().atMost(60, SECONDS).until(() -> testBed.leaders().isEmpty());
        testBed.postgres().startAgain();

        assertThat(testBed.awaitLeader().term().orElseThrow()).isGreaterThanOrEqualTo(term);
    }
}
