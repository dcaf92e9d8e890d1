package io.incumbent.election.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadershipMetersTest {

    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final LeaderRecord RECORD = new LeaderRecord(OUR_BID, new Term(9), "host", Instant.EPOCH);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final LeadershipMeters meters = new LeadershipMeters(registry, () -> 0, LeaseStoreType.REDIS);

    @Test
    void countsRenewalsByStoreAndOutcome() {
        sendToLeader(new Event.LeaseResponded(OUR_BID, 0, new LeaseResponse.Granted(Term.NONE)));
        sendToLeader(new Event.LeaseResponded(OUR_BID, 0, new LeaseResponse.Failed()));
        sendToLeader(new Event.TermResponded(OUR_BID, 0, new TermResponse.Failed()));
        sendToLeader(new Event.TermResponded(OUR_BID, 0, new TermResponse.Rejected(Optional.empty(), Duration.ZERO)));
        sendToLeader(new Event.Tick());

        assertThat(renewalCount("redis", "granted")).isEqualTo(1);
        assertThat(renewalCount("redis", "unanswered")).isEqualTo(1);
        assertThat(renewalCount("postgres", "unanswered")).isEqualTo(1);
        assertThat(renewalCount("postgres", "refused")).isEqualTo(1);
        assertThat(renewalCount("postgres", "granted")).isZero();
    }

    @Test
    void lastGrantTimestampIsNaNUntilFirstGrant() {
        assertThat(lastGrantTimestamp()).isNaN();

        var before = Instant.now();
        sendToLeader(new Event.TermResponded(OUR_BID, 0, new TermResponse.Granted(RECORD)));

        assertThat(lastGrantTimestamp()).isGreaterThanOrEqualTo((double) before.getEpochSecond());
    }

    @Test
    void countsRenewalsOnlyWhileLeader() {
        meters.onTransition(
                new Role.Stopped(OUR_BID),
                new Event.LeaseResponded(OUR_BID, 0, new LeaseResponse.Granted(Term.NONE)),
                new Role.Stopped(OUR_BID),
                0);

        assertThat(renewalCount("redis", "granted")).isZero();
    }

    private void sendToLeader(Event event) {
        meters.onTransition(LeaderlessTimeTest.leaderUntil(9), event, LeaderlessTimeTest.leaderUntil(9), 0);
    }

    private double renewalCount(String store, String outcome) {
        return registry.get("incumbent.beats")
                .tags("store", store, "outcome", outcome)
                .counter()
                .count();
    }

    private double lastGrantTimestamp() {
        return registry.get("incumbent.beat.last.granted.timestamp")
                .tag("store", "postgres")
                .gauge()
                .value();
    }
}
