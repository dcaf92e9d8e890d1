package io.incumbent.run.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.ProgramCommand.BlockRelease;
import io.incumbent.run.lifecycle.ProgramCommand.EndJob;
import io.incumbent.run.lifecycle.ProgramCommand.ReadRuns;
import io.incumbent.run.lifecycle.ProgramCommand.RecordResult;
import io.incumbent.run.lifecycle.ProgramCommand.RecordRun;
import io.incumbent.run.lifecycle.ProgramCommand.Start;
import io.incumbent.run.lifecycle.ProgramCommand.Terminate;
import io.incumbent.run.lifecycle.ProgramCommand.UnblockRelease;
import io.incumbent.run.lifecycle.ProgramEvent.CheckFailed;
import io.incumbent.run.lifecycle.ProgramEvent.Exited;
import io.incumbent.run.lifecycle.ProgramEvent.Observed;
import io.incumbent.run.lifecycle.ProgramEvent.Requested;
import io.incumbent.run.lifecycle.ProgramEvent.ResultRecorded;
import io.incumbent.run.lifecycle.ProgramEvent.RunsChecked;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.lifecycle.ProgramState.Goal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the decisions of one invocation in virtual time. */
class JobLifecycleTest {

    private static final Term TERM = new Term(7);
    private static final Trust TRUST = new Trust(TERM, ofSeconds(8), 42);
    private static final Observed LEADER = new Observed(Optional.of(TRUST), false, false);
    private static final Observed EXPIRING = new Observed(Optional.of(new Trust(TERM, ofSeconds(2), 42)), false, false);
    private static final Observed STANDBY = new Observed(Optional.empty(), true, false);
    private static final Observed NO_LEADER = new Observed(Optional.empty(), false, false);
    private static final RunsChecked RECORDED = new RunsChecked(new RunDecision.Recorded(TERM, Optional.empty()));
    private static final RunsChecked VACANT = new RunsChecked(new RunDecision.Vacant(Optional.empty()));

    private JobLifecycle lifecycle = lifecycle(ofMillis(9_500));
    private long now = Long.MAX_VALUE - 1_000; // The clock wraps around during the test.
    private ProgramState state = lifecycle.initialState(now);

    private static JobLifecycle lifecycle(Duration failover) {
        return new JobLifecycle(
                new ProgramPolicy(
                        RestartMode.NEVER, ExitZero.EXPECTED, ofSeconds(10), ofSeconds(8), failover, ofSeconds(5)),
                Optional.of(ofSeconds(5)),
                Optional.empty(),
                ofSeconds(60));
    }

    private void useOptions(boolean restart, Duration startDeadline) {
        var policy = new ProgramPolicy(
                restart ? RestartMode.IN_PLACE : RestartMode.NEVER,
                ExitZero.EXPECTED,
                ofSeconds(10),
                ofSeconds(8),
                ofMillis(9_500),
                ofSeconds(5));
        lifecycle = new JobLifecycle(policy, Optional.empty(), Optional.of(startDeadline), Duration.ZERO);
        state = lifecycle.initialState(now);
    }

    private List<ProgramCommand> on(ProgramEvent... events) {
        var commands = new ArrayList<ProgramCommand>();
        for (var event : events) {
            var step = lifecycle.step(state, event, now);
            state = step.state();
            commands.addAll(step.commands());
        }
        return commands;
    }

    private Duration sleep() {
        var duration = lifecycle.wakeAt(state, now).orElseThrow().remaining(now);
        now += duration.toNanos();
        return duration;
    }

    private void start() {
        assertThat(on(LEADER, LEADER, RECORDED, LEADER))
                .containsExactly(new RecordRun(Duration.ZERO), new BlockRelease(), new Start(TRUST));
    }

    private void assertEndsWith(List<ProgramCommand> commands, RunResult result) {
        assertThat(commands).endsWith(new RecordResult(TERM, result)).doesNotContain(new UnblockRelease());
        assertThat(on(LEADER, new ResultRecorded(), new Requested(Goal.RUN), LEADER))
                .containsExactly(new UnblockRelease(), new EndJob(new JobEnding.Ran(TERM, result)));
    }

    @Test
    void keepsTheTermUntilTheResultIsStored() {
        start();

        assertEndsWith(on(new Exited(3, false)), new RunResult.Exited(3, false));
    }

    @Test
    void endsEvenIfTheResultCannotBeStored() {
        start();
        on(new Exited(0, false));

        assertThat(sleep()).isEqualTo(JobLifecycle.RESULT_TIMEOUT);
        assertThat(on(NO_LEADER)).endsWith(new EndJob(new JobEnding.Ran(TERM, new RunResult.Exited(0, false))));
    }

    @ParameterizedTest
    @CsvSource({"RUN, 65", "DRAIN, 5", "STOP, 5"})
    void leaderTriesToStoreTheResultUntilTheOutageLimitUnlessItMustStop(Goal goal, int seconds) {
        start();
        on(new Exited(0, false), new Requested(goal));

        var waited = Duration.ZERO;
        while (on(LEADER).isEmpty() && waited.toHours() == 0) {
            waited = waited.plus(sleep());
        }

        assertThat(waited).hasSeconds(seconds);
    }

    @Test
    void invocationThatWaitedForAnOutageLetsThePreviousRunRecordItsResult() {
        var at = Instant.EPOCH;
        var run = new RecordedRun(
                TERM, "a", "a", new InvocationTime(at, at), at, Optional.empty(), RecordedRun.Status.RUNNING, false);
        var running = new RunsChecked(new RunDecision.Skip(RunDecision.SkipReason.STILL_RUNNING, run));

        assertThat(on(new CheckFailed("outage"), running, running)).isEmpty();
        sleep();
        assertThat(on(LEADER)).containsExactly(new RecordRun(Duration.ZERO));

        now += JobLifecycle.RESULT_TIMEOUT.toNanos();
        assertThat(on(running))
                .containsExactly(new EndJob(new JobEnding.Skipped(RunDecision.SkipReason.STILL_RUNNING, run)));
    }

    @Test
    void podWaitsForTheResultOfItsRunUntilAnOutageOutlastsTheStartDeadline() {
        var at = Instant.EPOCH;
        var running = new RunsChecked(new RunDecision.Shared(new RecordedRun(
                TERM, "a", "a", new InvocationTime(at, at), at, Optional.empty(), RecordedRun.Status.RUNNING, false)));
        for (int i = 0; i < 100; i++) {
            assertThat(on(STANDBY, running)).containsExactly(new ReadRuns());
            assertThat(sleep()).isEqualTo(ofSeconds(1));
        }

        assertThat(on(STANDBY)).containsExactly(new ReadRuns());
        assertThat(sleep()).isEqualTo(ofSeconds(29));
        assertThat(on(STANDBY))
                .containsExactly(
                        new EndJob(new JobEnding.Unconfirmed(ofSeconds(30), "PostgreSQL did not respond in time")));
    }

    @Test
    void jobThatAnOutageInterruptsIsNotStartedAgain() {
        start();

        assertThat(on(EXPIRING)).endsWith(new Terminate(true));
        assertEndsWith(on(LEADER, new Exited(0, false)), new RunResult.LostLeadership());
    }

    @Test
    void jobThatTheSupervisorKilledAtItsDeadlineWasInterrupted() {
        start();

        assertEndsWith(on(new Exited(192, true)), new RunResult.LostLeadership());
    }

    @Test
    void timeoutAfterTheFirstProcessHasExitedDoesNotChangeTheOutcome() {
        start();
        sleep();

        assertThat(on(LEADER)).endsWith(new Terminate(false));
        assertEndsWith(on(new Exited(0, false, true, true)), new RunResult.Exited(0, true));
    }

    @Test
    void deadlineAfterTheFirstProcessHasExitedDoesNotChangeTheOutcome() {
        start();

        assertEndsWith(on(new Exited(3, true, true, false)), new RunResult.Exited(3, false));
    }

    @Test
    void jobIsNotStartedAgainAfterAnAbandonedSwitchover() {
        start();

        assertEndsWith(
                on(new Requested(Goal.DRAIN), LEADER, new Requested(Goal.RUN), new Exited(143, false)),
                new RunResult.Stopped());
    }

    @Test
    void timeoutCountsFromTheStartOfTheJob() {
        now += ofSeconds(20).toNanos();
        start();

        assertThat(sleep()).isEqualTo(ofSeconds(5));
        assertThat(on(LEADER)).endsWith(new Terminate(false));
        assertEndsWith(on(new Exited(0, false)), new RunResult.TimedOut());
    }

    @Test
    void doesNotStartUnderAnotherTermThanTheOneThatRecordedTheRun() {
        var nextTerm = new Observed(Optional.of(new Trust(new Term(8), ofSeconds(8), 42)), false, false);

        assertEndsWith(on(LEADER, RECORDED, nextTerm), new RunResult.NotStarted());
    }

    @Test
    void repeatsAFailedCheckAndNeverStartsWithoutConfirmation() {
        assertThat(on(LEADER, new CheckFailed("timeout"), LEADER)).containsExactly(new RecordRun(Duration.ZERO));
        assertThat(sleep()).isEqualTo(JobLifecycle.CHECK_INTERVAL);
        assertThat(on(LEADER)).containsExactly(new RecordRun(Duration.ZERO));
        sleep();

        assertThat(on(LEADER, RECORDED, LEADER))
                .containsExactly(new EndJob(new JobEnding.Unconfirmed(ofSeconds(30), "timeout")));
    }

    @Test
    void standbyWaitsForTheLeadersRunAndTakesOverIfThereIsNone() {
        assertThat(on(STANDBY, VACANT, STANDBY)).containsExactly(new ReadRuns());
        sleep();

        start();
    }

    @Test
    void reportsALeaderThatRecordsNoRun() {
        on(STANDBY, VACANT);
        now += ofSeconds(30).toNanos();

        assertThat(on(STANDBY)).containsExactly(new EndJob(new JobEnding.LeaderWithoutRun(ofSeconds(30))));
    }

    @Test
    void givesUpAfterThirtySecondsWithoutLeader() {
        assertThat(on(NO_LEADER)).isEmpty();

        assertThat(sleep()).isEqualTo(ofSeconds(30));
        assertThat(on(NO_LEADER, LEADER)).containsExactly(new EndJob(new JobEnding.NoLeader(ofSeconds(30))));
    }

    @Test
    void outlastsAFailoverWithALongTtl() {
        lifecycle = lifecycle(Duration.ofMinutes(2));
        state = lifecycle.initialState(now);
        now += ofSeconds(125).toNanos();

        start();
    }

    @Test
    void waitsOutAnOutageUntilTheStartDeadline() {
        useOptions(false, Duration.ofMinutes(10));
        now += ofSeconds(599).toNanos();

        assertThat(on(NO_LEADER)).isEmpty();
        start();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 600})
    void givesUpAtTheStartDeadline(int seconds) {
        useOptions(false, ofSeconds(seconds));

        assertThat(sleep()).isEqualTo(ofSeconds(seconds));
        assertThat(on(NO_LEADER)).containsExactly(new EndJob(new JobEnding.NoLeader(ofSeconds(seconds))));
    }

    @Test
    void waitAfterPromotionDoesNotCountAgainstTheStartDeadline() {
        useOptions(false, ofSeconds(5));
        now += ofSeconds(4).toNanos();
        for (int i = 0; i < 30; i++) {
            assertThat(on(new ProgramEvent.Observed(Optional.empty(), false, true)))
                    .isEmpty();
            now += ofSeconds(1).toNanos();
        }

        assertThat(on(LEADER)).containsExactly(new RecordRun(ofSeconds(30)));
        assertThat(sleep()).isEqualTo(ofSeconds(1));
    }

    @Test
    void pauseOfTheProcessDuringThatWaitCounts() {
        useOptions(false, ofSeconds(5));
        on(new ProgramEvent.Observed(Optional.empty(), false, true));
        now += Duration.ofHours(1).toNanos();

        assertThat(on(NO_LEADER)).containsExactly(new EndJob(new JobEnding.NoLeader(ofSeconds(5))));
    }

    @Test
    void restartsOnlyAfterAFailure() {
        useOptions(true, ofSeconds(30));
        start();
        on(new Exited(3, false));
        sleep();

        assertThat(on(LEADER, LEADER)).endsWith(new Start(TRUST));
        assertEndsWith(on(new Exited(0, false)), new RunResult.Exited(0, false));
    }
}
