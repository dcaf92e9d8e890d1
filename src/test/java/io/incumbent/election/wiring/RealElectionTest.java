package io.incumbent.election.wiring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs elections between several coordinators in one JVM, on a real PostgreSQL and a real Redis. */
@NeedsServers
class RealElectionTest {

    private static final int ROUNDS = Slice.all() ? 1_000 : 30;

    private static ElectionTestBed testBed;

    @BeforeAll
    static void setUp() {
        testBed = ElectionTestBed.withOwnPostgres(TestConfig.STABLE_AND_FREQUENT);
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
        await().untilAsserted(() -> assertThat(instances)
                .allSatisfy(instance -> assertThat(instance.state().leader())
                        .hasValueSatisfying(
                                record -> assertThat(record.instance()).isEqualTo(leader.name()))));
    }

    @Test
    void anotherInstanceTakesOverAfterStepDown() {
        testBed.start(3);
        var first = testBed.awaitLeader();

        first.stepDown();
        await().until(() -> first.term().isEmpty());
        var second = testBed.awaitLeader();

        assertThat(second).isNotEqualTo(first);
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::reason)
                .containsExactly("stepped_down", null);
    }

    @Test
    void activeLeaderIsAlwaysVisibleInDatabase() {
        testBed.start(Slice.all() ? 20 : 5, TestConfig.QUICK); // The cooldown after a step-down depends on the TTL.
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
        testBed.start(3);
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.redis().restart();
        await().until(() ->
                testBed.redis().withClient(jedis -> jedis.exists(testBed.keys().lease())));
        testBed.awaitRenewals(leader);

        assertThat(leader.term()).isEqualTo(term);
        assertThat(testBed.history()).hasSize(1);
        assertThat(testBed.storedTerm()).isEqualTo(term);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void redisOutageLeavesNoLeaderByDefault(boolean hangs) {
        testBed.start(2, TestConfig.QUICK);
        var term = testBed.awaitLeaderAndTerm().term();
        var redis = testBed.redis();
        Runnable fail = hangs ? redis::pause : redis::stop;
        Runnable recover = hangs ? redis::resume : redis::startAgain;

        fail.run();
        await("no leader").until(() -> testBed.leaders().isEmpty());
        recover.run();

        var next = testBed.awaitLeaderAndTerm().term();
        assertThat(next).isGreaterThanOrEqualTo(term);
        assertThat(testBed.history())
                .extracting(ElectionTestBed.HistoryRow::term)
                .contains(next.number());
    }

    @Test
    void leaderRidesThroughRedisOutageIfConfigured() {
        testBed.start(2, Map.of("incumbent.election.redis-outage", "ride-through"));
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.redis().stop();
        testBed.awaitRenewals(leader);
        testBed.redis().startAgain();
        testBed.awaitRenewals(leader);

        assertThat(leader.term()).isEqualTo(term);
    }

    @Test
    void leaderKeepsLeadershipDuringShortPostgresRestart() {
        testBed.start(2);
        var leader = testBed.awaitLeader();
        var term = leader.term();

        testBed.postgres().restart();

        testBed.awaitRenewals(leader);
        assertThat(leader.term()).isEqualTo(term);
    }

    @Test
    void termDoesNotDecreaseAfterPostgresCrash() {
        testBed.start(2, TestConfig.QUICK);
        var term = testBed.awaitLeaderAndTerm().term();

        testBed.postgres().crash();
        await().until(() -> testBed.leaders().isEmpty());
        testBed.postgres().startAgain();

        assertThat(testBed.awaitLeaderAndTerm().term()).isGreaterThanOrEqualTo(term);
    }
}
