package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Each change of the reported role is an event, and a standby bids several times per second during an outage. */
@NeedsServers
class StandbyRoleTest {

    @Test
    void standbyKeepsItsRoleBeforeAndAfterItRecognizesRedisOutage() {
        try (var testBed = new ElectionTestBed(TestConfig.DEFAULT)) {
            testBed.redis().stop();
            var standby = testBed.start(1).getFirst();
            var states = new CopyOnWriteArrayList<LeadershipState>();
            standby.notifier().subscribe(() -> states.add(standby.state()));

            await("several election steps during the outage")
                    .until(() -> states.stream()
                                    .filter(StandbyRoleTest::reportsOutage)
                                    .count()
                            > 5);

            assertThat(states).extracting(LeadershipState::role).containsOnly(PublicRole.FOLLOWER);
        }
    }

    private static boolean reportsOutage(LeadershipState state) {
        return state.stores().redis().filter(redis -> !redis.reachable()).isPresent();
    }
}
