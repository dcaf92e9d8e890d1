package io.incumbent.election.postgres;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.protocol.Timing;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockWatchTest {

    @ParameterizedTest
    @CsvSource({"9000, 3000, 2000", "9000, 3000, 5000", "9000, 3000, 6000", "3000, 900, 2000", "60000, 20000, 2000"})
    void endsTransactionsWithinFailoverTime(long ttl, long renewInterval, long fenceLimit) {
        var other = ofMillis(300);
        var timing =
                new Timing(ofMillis(ttl), ofMillis(renewInterval), other, other, other, Timing.RedisOutage.STEP_DOWN);

        // The host is lost just before a renewal, and just after an inspection.
        var firstSeen = timing.renewInterval().plus(LockWatch.interval(timing, ofMillis(fenceLimit)));
        var writeLimit = LockWatch.writeLimit(timing, ofMillis(fenceLimit));

        assertThat(writeLimit).isGreaterThanOrEqualTo(ofMillis(fenceLimit));
        assertThat(firstSeen.plus(writeLimit)).isLessThan(timing.worstCaseFailover());
    }
}
