package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Rank;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchDutyTest {

    private static final Duration LEAD = Duration.ofSeconds(3);
    private static final Deadline EXPIRY = Deadline.after(Duration.ofSeconds(9), 0);
    private static final Deadline START = Deadline.after(Duration.ofSeconds(6), 0);

    private final CurrentRole role = new CurrentRole(() -> 0);
    private final WatchDuty duty = new WatchDuty(Identities.registered("default", "m", "host", "1"), role);

    @BeforeEach
    void followLeader() {
        var leader = new LeaderRecord(new Bid("leader", 1), new Term(1), "host", Instant.EPOCH);
        role.publish(standby(Optional.of(new Role.KnownLeader(leader, EXPIRY))));
    }

    @Test
    void standbyWithLowestIdAlwaysWatches() {
        assertThat(duty.beginsAt(LEAD, 0)).as("before the first poll").isEmpty();
        poll("z", false);
        assertThat(duty.beginsAt(LEAD, 0)).isEmpty();
    }

    @Test
    void otherStandbyWatchesOnceLeaseIsAboutToExpire() {
        poll("a", false);
        assertThat(duty.beginsAt(LEAD, 0)).contains(START);
        assertThat(duty.beginsAt(LEAD, START.nanos())).isEmpty();
        assertThat(duty.beginsAt(LEAD, 2 * EXPIRY.nanos())).isEmpty();
    }

    @Test
    void otherStandbyWatchesWhileStandbyIsLocked() {
        poll("a", true);
        assertThat(duty.beginsAt(LEAD, 0)).isEmpty();
    }

    @Test
    void leaderAndStandbyWithoutLeaderWatch() {
        poll("a", false);
        role.publish(standby(Optional.empty()));
        assertThat(duty.beginsAt(LEAD, 0)).isEmpty();
        role.publish(SampleRoles.LEADER);
        assertThat(duty.beginsAt(LEAD, 0)).isEmpty();
    }

    private static Role standby(Optional<Role.KnownLeader> leader) {
        return new Role.Standby(new Bid("m", 1), EXPIRY, EXPIRY, leader, 0);
    }

    private void poll(String standby, boolean locked) {
        var peers = new Poll.Peers(
                Map.of(standby, new Rank(0, RecentFailures.NONE, false)),
                locked,
                true,
                false,
                false,
                Optional.empty(),
                GroupWork.UNKNOWN);
        duty.onPoll(new Poll(Poll.ActiveCommands.NONE, peers, RecentFailures.NONE, 0, Optional.empty()), role.get(), 0);
    }
}
