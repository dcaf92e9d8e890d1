package io.incumbent.election.protocol;

import static io.incumbent.election.protocol.SampleRoles.LEADER;
import static io.incumbent.election.protocol.SampleRoles.NOW;
import static io.incumbent.election.protocol.SampleRoles.OUR_BID;
import static io.incumbent.election.protocol.SampleRoles.duration;
import static io.incumbent.election.protocol.SampleRoles.leaseReadFailed;
import static io.incumbent.election.protocol.SampleRoles.termReadFailed;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.protocol.Timing.RedisOutage;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderRetryTest {

    @ParameterizedTest
    @CsvSource({"0.5s, 0.375s, 0.375s", "1s, 0.375s, 0.375s", "3s, 0.5s, 1s"})
    void failedReadIsRetriedAtMostThreeTimesPerSecond(String renewInterval, String minDelay, String maxDelay) {
        var brief = duration("0.1s");
        var timing = new Timing(duration("10s"), duration(renewInterval), brief, brief, brief, RedisOutage.STEP_DOWN);
        var election = new Election(timing, new SplittableRandom(1));

        for (int sample = 0; sample < 50; sample++) {
            for (var failure : List.of(leaseReadFailed(OUR_BID), termReadFailed(OUR_BID))) {
                var leader = (Role.Leader) election.next(LEADER, failure, NOW).role();

                assertThat(leader.renewAt().remaining(NOW)).isBetween(duration(minDelay), duration(maxDelay));
            }
        }
    }

    @Test
    void failureThatLaterGrantHasOvertakenIsNotRetried() {
        var election = new Election(SampleRoles.TIMING, new SplittableRandom(1));
        var leader = SampleRoles.LEADER;
        long beforeLatestGrant = SampleRoles.NOW - 1;

        assertThat(List.of(
                        new Event.LeaseResponded(leader.bid(), beforeLatestGrant, new LeaseResponse.Failed()),
                        new Event.TermResponded(leader.bid(), beforeLatestGrant, new TermResponse.Failed())))
                .allSatisfy(failure -> assertThat(election.next(leader, failure, SampleRoles.NOW))
                        .isEqualTo(Step.to(leader)));
    }
}
