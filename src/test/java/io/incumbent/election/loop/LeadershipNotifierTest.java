package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.KnownLeader;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.wiring.ElectionTestBed;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.time.Deadline;
import io.incumbent.stores.NeedsServers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NeedsServers
@Timeout(120)
class LeadershipNotifierTest {

    private static final Bid OUR_BID = new Bid("ours", 1);
    private static final LeaderRecord LEADER_RECORD =
            new LeaderRecord(new Bid("theirs", 1), new Term(9), "host", Instant.EPOCH);
    private static final Deadline LATE_DEADLINE = new Deadline(1_000);
    private static final Deadline EARLY_DEADLINE = new Deadline(500);

    private final LeadershipNotifier notifier = new LeadershipNotifier();

    @Test
    void wakesLoopWhenLeaderLeaseExpires() {
        var standby = new Role.Standby(
                OUR_BID, LATE_DEADLINE, LATE_DEADLINE, Optional.of(new KnownLeader(LEADER_RECORD, EARLY_DEADLINE)), 0);
        var bidding = new Role.Bidding(
                OUR_BID,
                LATE_DEADLINE,
                Optional.of(new KnownLeader(LEADER_RECORD, EARLY_DEADLINE)),
                false,
                LATE_DEADLINE,
                0);

        for (var role : List.of(standby, bidding)) {
            assertThat(notifier.wakeAt(role, 0)).contains(EARLY_DEADLINE);
            assertThat(notifier.wakeAt(role, 500))
                    .as("after the expiry was reported")
                    .isEmpty();
        }
    }

    @Test
    void wakesLoopWhenValidityPeriodEnds() {
        var leader = SampleRoles.leader(
                OUR_BID,
                LEADER_RECORD,
                LATE_DEADLINE,
                EARLY_DEADLINE,
                EARLY_DEADLINE,
                LATE_DEADLINE,
                LATE_DEADLINE,
                Renewals.GRANTED,
                Optional.empty());

        assertThat(notifier.wakeAt(leader, 0)).contains(EARLY_DEADLINE);
        assertThat(notifier.wakeAt(leader, 500)).isEmpty();
    }

    @Test
    void requestsNoWakeUpWithoutKnownLeader() {
        var standby = new Role.Standby(OUR_BID, LATE_DEADLINE, LATE_DEADLINE, Optional.empty(), 0);

        assertThat(notifier.wakeAt(standby, 0)).isEmpty();
        assertThat(notifier.wakeAt(new Role.Stopped(OUR_BID), 0)).isEmpty();
    }

    @Test
    void notifiesListenersOfExpiryWhileStoresHang() {
        try (var testBed = ElectionTestBed.withOwnPostgres(TestConfig.QUICK)) {
            var instance = testBed.start(1).getFirst();
            testBed.awaitLeader();
            var roles = new CopyOnWriteArrayList<PublicRole>();
            instance.notifier().subscribe(() -> roles.add(instance.state().role()));
            testBed.redis().pause();
            testBed.postgres().pause();
            try {
                await().until(() -> instance.term().isEmpty());

                // Neither store responds, so only the timer can trigger this notification.
                await().until(() -> roles.contains(PublicRole.UNVERIFIED));
            } finally {
                testBed.postgres().resume();
                testBed.redis().resume();
            }
            await().until(() -> roles.getLast() == PublicRole.LEADER);
        }
    }
}
