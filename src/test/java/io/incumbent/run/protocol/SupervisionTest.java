package io.incumbent.run.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.run.protocol.Event.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests individual decisions of the supervisor in virtual time. */
class SupervisionTest {

    private static final int PID = 100;
    private static final int SIGHUP = 1;
    private static final long DEADLINE = Duration.ofMinutes(1).toNanos();
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private Supervision supervision = new Supervision(STOP_TIMEOUT, false, KillMode.CONTROL_GROUP);
    private State state = new State.Idle();
    private long now;

    private List<Command> apply(Event event) {
        var step = supervision.step(state, event, now);
        state = step.state();
        return step.commands();
    }

    private List<Command> awaitAlarm() {
        now = state.wakeAt();
        return apply(new Event.Tick());
    }

    private void start() {
        apply(new Message.Start(DEADLINE));
        apply(new Event.Spawned(PID));
    }

    private void finishFirstProcess(Duration stopTimeout) {
        supervision = new Supervision(stopTimeout, true, KillMode.CONTROL_GROUP);
        start();
        assertThat(apply(new Event.ChildExited(PID, 0))).containsExactly(new Command.ReportJobExit(0));
    }

    @Test
    void jobEndsAsSoonAsRemainingProcessesHaveFinished() {
        finishFirstProcess(STOP_TIMEOUT);

        assertThat(apply(new Event.ChildExited(PID + 1, 3))).isEmpty();
        assertThat(apply(new Event.NoChildrenLeft())).isEmpty();
        assertThat(state).isEqualTo(new State.Exited(0));
    }

    @Test
    void remainingProcessesAreReportedAndStoppedAfterFiveSeconds() {
        finishFirstProcess(STOP_TIMEOUT);

        assertThat(awaitAlarm()).containsExactly(new Command.ReportLeftovers(), new Command.TerminateAll());
        assertThat(Duration.ofNanos(now)).hasSeconds(5);
        assertThat(awaitAlarm()).containsExactly(new Command.KillAll());
    }

    @Test
    void remainingProcessesAreReportedEvenWithoutStopTimeout() {
        finishFirstProcess(Duration.ZERO);

        assertThat(awaitAlarm()).startsWith(new Command.KillLeftovers());
    }

    @Test
    void mixedModeSignalsOtherProcessesOnlyAfterMainProcessHasExited() {
        supervision = new Supervision(STOP_TIMEOUT, false, KillMode.MIXED);
        start();

        assertThat(apply(new Event.PipeClosed())).containsExactly(new Command.TerminateMain(PID));
        assertThat(apply(new Event.ChildExited(PID + 1, 0))).isEmpty();
        now += STOP_TIMEOUT.toNanos() / 2;
        assertThat(apply(new Event.ChildExited(PID, 143))).containsExactly(new Command.TerminateOrphans());
        assertThat(awaitAlarm()).containsExactly(new Command.KillAll());
        assertThat(now).isEqualTo(STOP_TIMEOUT.toNanos());
    }

    @Test
    void daemonReceivesSignalsAndDeterminesExitCode() {
        start();
        assertThat(apply(new Event.ChildExited(PID, 0))).isEmpty();
        assertThat(awaitAlarm()).containsExactly(new Command.ArmDeadManSwitch(), new Command.CheckForDaemon(PID));
        apply(new Event.DaemonChecked(true));

        assertThat(apply(new Message.Signal(SIGHUP))).containsExactly(new Command.SignalChildren(SIGHUP));
        apply(new Event.ChildExited(PID + 1, 5));
        apply(new Event.NoChildrenLeft());

        assertThat(state).isEqualTo(new State.Exited(5));
    }

    @Test
    void reportsDaemonThatFailsBeforeItIsDetected() {
        start();
        apply(new Event.ChildExited(PID, 0));

        apply(new Event.ChildExited(PID + 2, 3));
        apply(new Event.ChildExited(PID + 1, 0)); // The intermediate process of a double fork can be reaped last.
        apply(new Event.NoChildrenLeft());

        assertThat(state).isEqualTo(new State.Exited(3));
    }

    @Test
    void stoppedBackgroundProcessDoesNotHideFailureOfDaemon() {
        start();
        apply(new Event.ChildExited(PID, 0));
        apply(new Event.ChildExited(PID + 1, 3));
        awaitAlarm();

        assertThat(apply(new Event.DaemonChecked(false))).containsExactly(new Command.TerminateAll());
        apply(new Event.ChildExited(PID + 2, 143));
        apply(new Event.NoChildrenLeft());

        assertThat(state).isEqualTo(new State.Exited(3));
    }

    @Test
    void reportsDaemonThatFailsWhileItIsBeingDetected() {
        start();
        apply(new Event.ChildExited(PID, 0));
        awaitAlarm();

        apply(new Event.ChildExited(PID + 1, 3));
        apply(new Event.DaemonChecked(true));
        apply(new Event.NoChildrenLeft());

        assertThat(state).isEqualTo(new State.Exited(3));
    }

    @Test
    void deliversSignalsThatArriveDuringSpawn() {
        apply(new Message.Start(DEADLINE));
        assertThat(apply(new Message.Signal(SIGHUP))).isEmpty();
        assertThat(apply(new Message.Terminate())).isEmpty();

        assertThat(apply(new Event.Spawned(PID)))
                .containsExactly(new Command.SignalProcess(PID, SIGHUP), new Command.TerminateAll());
    }

    @Test
    void renewalRearmsKillSwitchAndNeverShortensDeadline() {
        start();

        assertThat(apply(new Message.ExtendDeadline(DEADLINE - 1))).containsExactly(new Command.ArmDeadManSwitch());
        assertThat(state.wakeAt()).isEqualTo(DEADLINE);
    }

    @Test
    void enforcesDeadlineAndGivesUpWhileSpawnIsBlocked() {
        apply(new Message.Start(DEADLINE));

        assertThat(awaitAlarm()).containsExactly(new Command.KillAll());
        assertThat(now).isEqualTo(DEADLINE);
        int attempts = 1;
        while (!awaitAlarm().contains(new Command.ReportSurvivors())) {
            assertThat(++attempts).as("the attempts back off").isLessThan(120);
        }

        assertThat(now - DEADLINE).isGreaterThanOrEqualTo(Supervision.KILL_TIMEOUT.toNanos());
        assertThat(state).isEqualTo(new State.Exited(70));
    }

    @Test
    void suspensionDoesNotCountTowardKillTimeout() {
        start();
        apply(new Message.Kill());

        now += Duration.ofHours(1).toNanos();

        assertThat(apply(new Event.Tick())).containsExactly(new Command.KillAll());
    }
}
