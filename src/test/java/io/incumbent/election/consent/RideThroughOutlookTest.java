package io.incumbent.election.consent;

import static io.incumbent.election.protocol.SampleRoles.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.protocol.Election;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Event.Member;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.Membership;
import io.incumbent.election.store.Poll.Membership.Prospect;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.UnmonitoredCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RideThroughOutlookTest {
    private final Timing timing = SampleRoles.TIMING.withDatabaseRideThrough(Duration.ofMinutes(5));
    private final Election election = new Election(timing, new SplittableRandom(1));
    private final Advertisement advertisement =
            new Advertisement(new Eligibility(() -> NOW, _ -> {}, true), 0, WorkKind.NONE, Optional.empty());
    private final RedisReplicas replicas = new RedisReplicas(OptionalInt.of(0));
    private final RideThroughOutlook outlook = new RideThroughOutlook(
            timing,
            replicas,
            new UnmonitoredCalls() {
                @Override
                public <T> void submit(
                        CallKind kind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
                    throw new AssertionError("the outlook must send no request");
                }
            },
            advertisement);
    private Role role = SampleRoles.LEADER;

    @ParameterizedTest
    @CsvSource({"SILENT, stopped sending heartbeats", "CANNOT_CONSENT, cannot consent"})
    void namesInstanceThatWouldNotConsent(Prospect prospect, String reason) {
        assertThat(poll(prospect).orElseThrow()).startsWith("standby ").contains(reason);
        assertThat(poll(Prospect.CONSENTS)).isEmpty();
    }

    @Test
    void stateFollowsObstaclesAndTooLowSetting() {
        assertThat(advertisement.rideThrough().state())
                .as("before the first poll")
                .isEmpty();

        poll(Prospect.SILENT);
        assertThat(advertisement.rideThrough().state()).contains(RideThroughReport.State.UNAVAILABLE);

        replicas.onCount(1, 1);
        assertThat(poll(Prospect.CONSENTS)).as("the setting still applies").isEmpty();
        assertThat(advertisement.rideThrough().state()).contains(RideThroughReport.State.UNSAFE);

        replicas.onCount(0, 0);
        poll(Prospect.CONSENTS);
        assertThat(advertisement.rideThrough().state()).contains(RideThroughReport.State.AVAILABLE);

        outlook.update(SampleRoles.BIDDING, new Event.Tick(), Term.NONE, NOW);
        assertThat(advertisement.rideThrough().state()).as("on a standby").isEmpty();
    }

    @Test
    void unchangedOutlookCausesNoWrite() {
        poll(Prospect.CONSENTS);
        long version = advertisement.version();
        poll(Prospect.CONSENTS);

        assertThat(advertisement.version()).isEqualTo(version);
    }

    @Test
    void leaderNeedsToRenewItsLease() {
        apply(new Event.LeaseResponded(role.bid(), NOW, new LeaseResponse.Failed()));

        assertThat(poll(Prospect.CONSENTS).orElseThrow()).contains("cannot renew its lease");
    }

    @Test
    void standbyWithAnotherRedisCannotConsent() {
        role = SampleRoles.BIDDING;
        apply(new Event.LeaseResponded(role.bid(), NOW, new LeaseResponse.Granted(Term.NONE)));
        assertThat(advertisement.rideThrough().canConsent()).isTrue();

        var leader = new LeaderRecord(new Bid("leader", 1), new Term(7), "host", Instant.EPOCH);
        apply(new Event.TermResponded(role.bid(), NOW, new TermResponse.Rejected(Optional.of(leader), timing.ttl())));
        assertThat(advertisement.rideThrough().canConsent()).isFalse();
    }

    private Optional<String> poll(Prospect prospect) {
        var members = List.of(new Member("standby", "1", Duration.ofSeconds(20), false));
        var membership = new Membership(members, Map.of("standby", prospect), 0);
        outlook.onPoll(
                new Poll(ActiveCommands.NONE, Peers.NONE, RecentFailures.NONE, 0, Optional.of(membership)), role, NOW);
        apply(new Event.MembersPolled(role.bid(), NOW, members));
        return advertisement.rideThrough().obstacle();
    }

    private void apply(Event event) {
        role = election.next(role, event, NOW).role();
        outlook.update(role, event, Term.NONE, NOW);
    }
}
