package io.incumbent.election.handover;

import static io.incumbent.election.protocol.SampleRoles.BIDDING;
import static io.incumbent.election.protocol.SampleRoles.LEADER;
import static io.incumbent.election.protocol.SampleRoles.NOW;
import static io.incumbent.election.protocol.SampleRoles.STANDBY;
import static io.incumbent.election.protocol.SampleRoles.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.StepDownPhase;
import io.incumbent.election.protocol.Step;
import io.incumbent.platform.time.Deadline;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HandoverWindowTest {

    private static final long AFTER_ROUTING_DELAY = NOW + HandoverWindow.ROUTING_DELAY.toNanos();

    private final HandoverWindow window = new HandoverWindow();

    @ParameterizedTest
    @EnumSource(names = {"STEPPED_DOWN", "UNHEALTHY", "SHUTDOWN", "EXITED"})
    void staysOpenForRoutingDelayAfterPlannedStepDown(EndReason reason) {
        assertThat(window.isOpen(steppingDown(reason), NOW))
                .as("before the listener is notified")
                .isTrue();

        transitionThrough(LEADER, steppingDown(reason), STANDBY);

        assertThat(window.isOpen(STANDBY, AFTER_ROUTING_DELAY - 1)).isTrue();
        assertThat(window.isOpen(STANDBY, AFTER_ROUTING_DELAY)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"SUPERSEDED", "SPLIT_BRAIN"})
    void staysClosedWhenLeadershipIsLost(EndReason reason) {
        transitionThrough(LEADER, steppingDown(reason), STANDBY);

        assertThat(window.isOpen(steppingDown(reason), NOW)).isFalse();
        assertThat(window.isOpen(STANDBY, NOW)).isFalse();
    }

    @Test
    void staysOpenUntilFormerLeaderExits() {
        transitionThrough(LEADER, steppingDown(EndReason.SHUTDOWN), STOPPED, STOPPED);

        assertThat(window.isOpen(STOPPED, AFTER_ROUTING_DELAY)).isTrue();
    }

    @Test
    void staysClosedWhenStandbyShutsDown() {
        transitionThrough(LEADER, steppingDown(EndReason.STEPPED_DOWN), STANDBY);
        transitionThrough(STANDBY, BIDDING, steppingDown(EndReason.SHUTDOWN), STOPPED);

        assertThat(window.isOpen(STOPPED, AFTER_ROUTING_DELAY)).isFalse();
    }

    private void transitionThrough(Role... roles) {
        for (int i = 1; i < roles.length; i++) {
            window.onTransition(roles[i - 1], new Event.Tick(), new Step(roles[i], List.of()), NOW);
        }
    }

    private static Role steppingDown(EndReason reason) {
        return new Role.SteppingDown(
                LEADER.bid(), reason, StepDownPhase.DRAINING, new Deadline(NOW), false, Optional.empty(), 0);
    }
}
