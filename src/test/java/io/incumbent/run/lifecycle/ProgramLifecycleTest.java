package io.incumbent.run.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.run.lifecycle.ProgramCommand.Abandon;
import io.incumbent.run.lifecycle.ProgramCommand.BlockRelease;
import io.incumbent.run.lifecycle.ProgramCommand.CountFailures;
import io.incumbent.run.lifecycle.ProgramCommand.ExitAfterFailure;
import io.incumbent.run.lifecycle.ProgramCommand.ExtendDeadline;
import io.incumbent.run.lifecycle.ProgramCommand.Kill;
import io.incumbent.run.lifecycle.ProgramCommand.ReportDelayedStart;
import io.incumbent.run.lifecycle.ProgramCommand.ReportHistoryTimeout;
import io.incumbent.run.lifecycle.ProgramCommand.ReportRestart;
import io.incumbent.run.lifecycle.ProgramCommand.Start;
import io.incumbent.run.lifecycle.ProgramCommand.StepDownAndExit;
import io.incumbent.run.lifecycle.ProgramCommand.Terminate;
import io.incumbent.run.lifecycle.ProgramCommand.UnblockRelease;
import io.incumbent.run.lifecycle.ProgramEvent.Exited;
import io.incumbent.run.lifecycle.ProgramEvent.FailuresCounted;
import io.incumbent.run.lifecycle.ProgramEvent.LoginTested;
import io.incumbent.run.lifecycle.ProgramEvent.NoSuccessor;
import io.incumbent.run.lifecycle.ProgramEvent.Observed;
import io.incumbent.run.lifecycle.ProgramEvent.OfferEnded;
import io.incumbent.run.lifecycle.ProgramEvent.Requested;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the lifecycle's decisions in virtual time. */
class ProgramLifecycleTest {

    private static final Term TERM = new Term(7);
    private static final Term NEXT_TERM = new Term(8);
    private static final Trust TRUST = new Trust(TERM, ofSeconds(8), 42);
    private static final Observed LEADER = new Observed(Optional.of(TRUST), false, false);
    private static final Observed STANDBY = new Observed(Optional.empty(), true, false);
    private static final Observed NO_LEADER = new Observed(Optional.empty(), false, false);
    private static final ExtendDeadline EXTEND = new ExtendDeadline(42);

    private static final ProgramPolicy DAEMON = policy(RestartMode.NEVER);
    private static final ProgramPolicy RESTART = policy(RestartMode.IN_PLACE);

    private static final ProgramPolicy EXIT_ON_FAILURE = policy(RestartMode.EXIT_ON_FAILURE);

    private static ProgramPolicy policy(RestartMode restart) {
        return policy(restart, ExitZero.FAILURE);
    }

    private static ProgramPolicy policy(RestartMode restart, ExitZero exitZero) {
        return new ProgramPolicy(restart, exitZero, ofSeconds(10), ofSeconds(8), ofMillis(9_500), ofSeconds(5));
    }

    private static Observed leader(Term term, Duration remaining) {
        return new Observed(Optional.of(new Trust(term, remaining, 42)), false, false);
    }

    private static final class Instance {

        private final ProgramLifecycle lifecycle;
        private ProgramState state;
        private long now = Long.MAX_VALUE - 1_000; // The clock wraps around during the test.

        Instance(ProgramPolicy policy) {
            lifecycle = new ProgramLifecycle(policy);
            state = lifecycle.initialState(now);
        }

        static Instance running(ProgramPolicy policy) {
            var instance = new Instance(policy);
            assertThat(instance.on(LEADER, new FailuresCounted(TERM, RecentFailures.NONE), LEADER))
                    .containsExactly(new CountFailures(TERM), new BlockRelease(), new Start(TRUST));
            return instance;
        }

        List<ProgramCommand> on(ProgramEvent... events) {
            var commands = new ArrayList<ProgramCommand>();
            for (var event : events) {
                var step = lifecycle.step(state, event, now);
                state = step.state();
                commands.addAll(step.commands());
            }
            return commands;
        }

        Instance after(Duration duration) {
            now += duration.toNanos();
            return this;
        }

        Duration timeUntilWakeUp() {
            return lifecycle.wakeAt(state, now).orElseThrow().remaining(now);
        }
    }

    @Test
    void failureLeadsToExitOnceStandbyHasTakenOver() {
        var instance = Instance.running(EXIT_ON_FAILURE);

        assertThat(instance.on(new Exited(3, false)))
                .containsExactly(
                        new ProgramCommand.ReportFailure(WorkFailure.exited(TERM, 3), true),
                        new UnblockRelease(),
                        new ProgramCommand.RequestHandover(3));
        assertThat(instance.after(ofSeconds(5)).on(LEADER, LEADER)).isEmpty();
        assertThat(instance.on(new Requested(Goal.DRAIN), new NoSuccessor(false), STANDBY))
                .containsExactly(new ExitAfterFailure(TERM, 3, true));
    }

    @Test
    void failureWithoutStandbyLeadsToExitOnceAnOutageWouldHaveBeenNoticed() {
        var instance = Instance.running(EXIT_ON_FAILURE);
        instance.on(new Exited(3, false));

        assertThat(instance.after(ofSeconds(4)).on(LEADER, new NoSuccessor(true)))
                .isEmpty();
        assertThat(instance.after(ofSeconds(1)).on(LEADER, new NoSuccessor(true), new NoSuccessor(true)))
                .containsExactly(new ProgramCommand.TestLogin());
        assertThat(instance.on(new LoginTested(true))).containsExactly(new ExitAfterFailure(TERM, 3, false));
    }

    @Test
    void failureRestartsInPlaceIfNewProcessCouldNotLogIn() {
        var instance = Instance.running(EXIT_ON_FAILURE);
        instance.on(new Exited(3, false));
        instance.after(ofSeconds(5)).on(LEADER, new NoSuccessor(true));

        assertThat(instance.on(new LoginTested(false), LEADER, LEADER))
                .containsExactly(new ProgramCommand.ReportRestartInPlace(), new BlockRelease(), new Start(TRUST));
    }

    @Test
    void failureRestartsInPlaceWhileNoLeaderCouldBeElected() {
        var instance = Instance.running(EXIT_ON_FAILURE);
        instance.on(new Exited(3, false));

        assertThat(instance.on(new NoSuccessor(false), LEADER))
                .containsExactly(new ProgramCommand.ReportRestartInPlace());
        assertThat(instance.after(ofSeconds(1)).on(LEADER, LEADER))
                .containsExactly(new BlockRelease(), new Start(TRUST));
    }

    @Test
    void expectedExitRestartsInPlaceDespiteExitOnFailure() {
        var instance = Instance.running(policy(RestartMode.EXIT_ON_FAILURE, ExitZero.EXPECTED));
        instance.on(new Exited(0, false));

        assertThat(instance.after(ofSeconds(1)).on(new NoSuccessor(true), LEADER, LEADER))
                .containsExactly(new BlockRelease(), new Start(TRUST));
    }

    @Test
    void unhealthyProgramThatStopsGracefullyStillLeadsToFailureCode() {
        var instance = Instance.running(EXIT_ON_FAILURE);
        instance.on(new ProgramEvent.Unhealthy(), new Exited(0, false), new ProgramEvent.StoppedUnhealthy(TERM, 0));

        assertThat(instance.after(ofSeconds(5)).on(LEADER, new NoSuccessor(true), new LoginTested(true)))
                .endsWith(new ExitAfterFailure(TERM, 1, false));
    }

    @Test
    void startsWithoutDelayOnceTheHistoryIsKnown() {
        var instance = new Instance(DAEMON);
        instance.on(LEADER, new FailuresCounted(TERM, RecentFailures.NONE));

        assertThat(instance.timeUntilWakeUp()).isZero();
        assertThat(instance.on(LEADER, LEADER)).containsExactly(new Start(TRUST), EXTEND);
    }

    @Test
    void doesNotStartIfTermEndsJustBeforeTheStart() {
        var instance = new Instance(DAEMON);
        instance.on(LEADER, new FailuresCounted(TERM, RecentFailures.NONE));

        assertThat(instance.on(leader(NEXT_TERM, ofSeconds(8))))
                .containsExactly(new UnblockRelease(), new CountFailures(NEXT_TERM));
        assertThat(instance.on(new FailuresCounted(TERM, RecentFailures.NONE)))
                .as("a late response for the previous term")
                .isEmpty();
    }

    @Test
    void startsAnywayIfHistoryTimesOut() {
        var instance = new Instance(DAEMON);
        instance.on(LEADER);

        assertThat(instance.after(instance.timeUntilWakeUp()).on(LEADER, LEADER))
                .containsExactly(new ReportHistoryTimeout(ofSeconds(30)), new BlockRelease(), new Start(TRUST));
    }

    @Test
    void delaysStartAfterFailuresInEarlierTerms() {
        var instance = new Instance(DAEMON);

        assertThat(instance.on(LEADER, new FailuresCounted(TERM, new RecentFailures(5, 3, ofSeconds(1))), LEADER))
                .endsWith(new ReportDelayedStart(3, ofSeconds(3)), new ProgramCommand.OfferTerm(TERM));
        assertThat(instance.after(ofMillis(2_999)).on(new OfferEnded(TERM), LEADER))
                .isEmpty();
        assertThat(instance.after(ofMillis(1)).on(LEADER, LEADER)).endsWith(new Start(TRUST));
    }

    @Test
    void doesNotStartWhileStandbyMayTakeOver() {
        var instance = new Instance(DAEMON);
        instance.on(LEADER, new FailuresCounted(TERM, new RecentFailures(1, 1, Duration.ZERO)));

        assertThat(instance.after(ofSeconds(5)).on(new OfferEnded(NEXT_TERM), LEADER, LEADER))
                .isEmpty();
        assertThat(instance.on(new OfferEnded(TERM), LEADER, LEADER)).endsWith(new Start(TRUST));
    }

    @Test
    void drainBlocksReleaseUntilProgramIsGone() {
        var instance = Instance.running(DAEMON);

        assertThat(instance.on(new Requested(Goal.DRAIN), LEADER, LEADER))
                .containsExactly(EXTEND, new Terminate(false), EXTEND);
        assertThat(instance.on(new Exited(0, false), LEADER)).containsExactly(new UnblockRelease());
        assertThat(instance.on(new Requested(Goal.RUN), LEADER)).containsExactly(new CountFailures(TERM));
    }

    @Test
    void terminatesProgramBeforeTrustExpiresAndDoesNotRestartItUntilRenewal() {
        var instance = Instance.running(DAEMON);
        var expiring = leader(TERM, ofSeconds(2));

        assertThat(instance.timeUntilWakeUp()).isEqualTo(ofSeconds(6));
        assertThat(instance.after(ofSeconds(6)).on(expiring)).endsWith(new Terminate(true));
        assertThat(instance.on(new Exited(0, false), expiring)).containsExactly(new UnblockRelease());
        assertThat(instance.on(LEADER)).containsExactly(new CountFailures(TERM));
    }

    @Test
    void killsProgramWhenItsTermEnds() {
        assertThat(Instance.running(DAEMON).on(NO_LEADER)).containsExactly(new Kill());
        assertThat(Instance.running(DAEMON).on(leader(NEXT_TERM, ofSeconds(8)))).containsExactly(new Kill());
    }

    @Test
    void killRequestIsPermanent() {
        var instance = Instance.running(DAEMON);

        assertThat(instance.on(new Requested(Goal.KILL), LEADER)).containsExactly(new Kill());
        assertThat(instance.on(new Exited(137, false), new Requested(Goal.RUN), LEADER))
                .containsExactly(new UnblockRelease());
        assertThat(instance.state.isFinal()).isTrue();
    }

    @Test
    void abandonsUnkillableProgramWithoutUnblockingRelease() {
        var instance = Instance.running(DAEMON);
        var commands = instance.on(new Requested(Goal.DRAIN), LEADER);
        var waited = Duration.ZERO;
        while (!instance.state.isFinal() && commands.size() < 1_000) {
            waited = waited.plus(instance.timeUntilWakeUp());
            commands.addAll(instance.after(instance.timeUntilWakeUp()).on(LEADER));
        }

        assertThat(commands).endsWith(new Kill(), new Abandon()).doesNotContain(new UnblockRelease());
        assertThat(waited).isEqualTo(DAEMON.maxStopTime());
    }

    @Test
    void pauseIsNotMistakenForUnkillableProgram() {
        var instance = Instance.running(DAEMON);
        instance.on(NO_LEADER);

        assertThat(instance.after(Duration.ofHours(1)).on(NO_LEADER)).containsExactly(new Kill());
    }

    @Test
    void stepsDownOnlyIfProgramExitsOnItsOwn() {
        assertThat(Instance.running(DAEMON).on(new Exited(3, false), STANDBY))
                .containsExactly(
                        new ProgramCommand.ReportFailure(WorkFailure.exited(TERM, 3), false),
                        new UnblockRelease(),
                        new StepDownAndExit(TERM, 3));
        assertThat(Instance.running(DAEMON).on(new Exited(192, true), STANDBY)).containsExactly(new UnblockRelease());
    }

    @Test
    void restartBackoffDoublesUpToOneMinuteAndResetsAfterStableRun() {
        var instance = Instance.running(RESTART);
        for (int seconds : List.of(1, 2, 4, 8, 16, 32, 60, 60)) {
            assertThat(instance.on(new Exited(0, false))).endsWith(new ReportRestart(0, ofSeconds(seconds)));
            assertThat(instance.after(ofSeconds(seconds)).on(LEADER, LEADER)).endsWith(new Start(TRUST));
        }

        assertThat(instance.after(ofSeconds(60)).on(new Exited(1, false))).endsWith(new ReportRestart(1, ofSeconds(1)));
    }

    @Test
    void requestedStopIsNoFailure() {

        assertThat(Instance.running(RESTART).on(new Requested(Goal.DRAIN), LEADER, new Exited(143, false)))
                .containsExactly(EXTEND, new Terminate(false), new UnblockRelease());
    }

    @Test
    void reportsAProgramThatWasKilledAtItsStopTimeout() {
        var instance = Instance.running(DAEMON);
        instance.on(new Requested(Goal.DRAIN), LEADER);

        assertThat(instance.after(ofSeconds(10)).on(new Exited(137, false)))
                .containsExactly(new ProgramCommand.ReportOverrun(TERM), new UnblockRelease());
    }

    @Test
    void daemonWaitsForLeadershipIndefinitely() {
        assertThat(new Instance(DAEMON).after(Duration.ofDays(1)).on(NO_LEADER, STANDBY))
                .isEmpty();
    }
}
