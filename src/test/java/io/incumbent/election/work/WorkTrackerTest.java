package io.incumbent.election.work;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.ApplicationHealth;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.loop.HealthCheckTask;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.work.WorkMachine.FailedTerm;
import io.incumbent.platform.probe.Probe;
import io.incumbent.platform.probe.Probe.Kind;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkTrackerTest {

    private static final Duration RENEW_INTERVAL = ofSeconds(3);
    private static final Term TERM = new Term(1);

    private long now;
    private final Eligibility eligibility = new Eligibility(() -> now, _ -> {}, true);
    private final WorkTracker work = eligibility.work();

    /** Runs the program until it fails, and returns whether the leader would then hand over. */
    private boolean fail(long term, Duration runTime) {
        work.reportState(WorkState.RUNNING, new Term(term));
        now += runTime.toNanos();
        work.reportFailure(WorkFailure.exited(new Term(term), 1), true);
        work.reportState(WorkState.STOPPED, Term.NONE);
        return work.current().failedTerm().isPresent();
    }

    private void poll(RecentFailures saved, long lastSavedFailure) {
        eligibility.onPoll(
                new Poll(ActiveCommands.NONE, Peers.NONE, saved, lastSavedFailure, Optional.empty()),
                now,
                RENEW_INTERVAL);
    }

    @Test
    void handsOverAfterThreeFailuresInARow() {
        assertThat(Stream.of(2, 2, 600, 599, 65).map(seconds -> fail(1, ofSeconds(seconds))))
                .containsExactly(false, false, false, false, true);
        assertThat(eligibility.current().maySucceed()).isTrue();
    }

    @Test
    void keepsFailingFromTheThirdFailureOfATermUntilItHasRecovered() {
        fail(1, ofSeconds(2));
        fail(1, ofSeconds(2));
        assertThat(work.keepsFailing(TERM)).isFalse();

        fail(1, ofSeconds(2));
        assertThat(work.keepsFailing(TERM)).isTrue();
        assertThat(work.keepsFailing(new Term(2))).isFalse();

        work.reportState(WorkState.RUNNING, TERM);
        now += ofSeconds(59).toNanos();
        work.apply(new WorkEvent.Tick());
        assertThat(work.keepsFailing(TERM)).isTrue();
        now += ofSeconds(1).toNanos();
        work.apply(new WorkEvent.Tick());
        assertThat(work.keepsFailing(TERM)).isFalse();
    }

    @Test
    void keepsFailingWhileLateOrUnhealthy() {
        work.apply(new WorkEvent.ChecksEnabled(
                new HealthPolicy(RENEW_INTERVAL, 1, /* checksProgram= */ true, ofMinutes(5))));
        work.reportState(WorkState.RUNNING, TERM);
        long run = work.current().run().number();
        work.apply(new WorkEvent.NotReady(run));
        assertThat(work.keepsFailing(TERM)).isFalse();

        now += ofMinutes(6).toNanos();
        assertThat(work.keepsFailing(TERM)).isTrue();

        work.apply(new WorkEvent.Checked(run, true));
        assertThat(work.keepsFailing(TERM)).isFalse();

        work.apply(new WorkEvent.Checked(run, false));
        assertThat(work.keepsFailing(TERM)).isTrue();
    }

    @Test
    void failureInAnEarlierTermCountsForAnHour() {
        fail(1, ofSeconds(2));

        assertThat(fail(2, ofMinutes(59))).isTrue();
        assertThat(fail(2, ofMinutes(60))).isFalse();
    }

    @Test
    void inheritedFailureCountsAsAnEarlierTerm() {
        poll(new RecentFailures(1, 1, ofSeconds(5)), 0);

        assertThat(fail(2, ofSeconds(2))).isTrue();
    }

    @Test
    void backoffDoublesUpToEightMinutes() {
        for (int seconds : List.of(30, 60, 120, 240, 480, 480)) {
            fail(1, ofSeconds(2));
            assertThat(eligibility.backoff().failures().backoff(RENEW_INTERVAL)).hasSeconds(seconds);
        }
    }

    @Test
    void failureCountsOnceBeforeAndAfterItIsSaved() {
        fail(1, ofSeconds(2));
        var one = new RecentFailures(1, 1, Duration.ZERO);

        poll(RecentFailures.NONE, 0);
        assertThat(eligibility.backoff().failures()).isEqualTo(one);
        poll(one, 1);
        assertThat(eligibility.backoff().failures()).isEqualTo(one);
        assertThat(eligibility.backoff().unsaved()).isEmpty();
    }

    @Test
    void exitDuringAShutdownIsNoFailure() {
        eligibility.report(Eligibility.Source.SHUTDOWN, Optional.of(new Ineligibility.ShuttingDown()));
        fail(1, ofSeconds(2));

        assertThat(eligibility.backoff().unsaved()).isEmpty();
    }

    @Test
    void deliveriesResumeForOverdueWorkUnlessTheApplicationIsShuttingDown() {
        start();
        work.reportState(WorkState.OVERDUE, TERM);
        assertThat(work.acceptsDeliveries()).isTrue();

        work.apply(new WorkEvent.Closing());

        assertThat(work.acceptsDeliveries()).isFalse();
    }

    @Test
    void trafficWaitsForAPassedCheckOfTheSameRun() {
        checkProgram();
        assertThat(work.acceptsDeliveries()).isFalse();
        long first = start();
        work.apply(new WorkEvent.Checked(first, true));
        work.reportState(WorkState.STOPPED, Term.NONE);
        long second = start();

        work.apply(new WorkEvent.Checked(first, true));
        assertThat(work.state()).contains(WorkState.STARTING);
        assertThat(List.of(work.acceptsRequests(TERM), work.acceptsDeliveries()))
                .containsOnly(false);

        work.apply(new WorkEvent.Checked(second, true));
        work.apply(new WorkEvent.Checked(first, false));
        assertThat(work.state()).contains(WorkState.RUNNING);
        assertThat(List.of(work.acceptsRequests(TERM), work.acceptsDeliveries()))
                .containsOnly(true);
        assertThat(work.acceptsRequests(new Term(2))).isFalse();
    }

    @Test
    void unhealthyRunCountsOnceAndALateRejectionRestartsNoOtherRun() {
        checkProgram();
        var first = hang();
        work.reportFailure(WorkFailure.exited(TERM, 1), true);
        work.reportState(WorkState.STOPPED, Term.NONE);
        assertThat(work.failureCount()).isOne();
        var second = hang();

        work.apply(new WorkEvent.HandoverRejected(first));
        assertThat(work.needsRestart()).isFalse();
        work.apply(new WorkEvent.HandoverRejected(second));
        assertThat(work.needsRestart()).isTrue();
    }

    @Test
    void restartedProgramStillHandsOverUntilItIsReady() {
        checkProgram();
        var failed = hang();
        work.reportState(WorkState.STOPPED, Term.NONE);
        long run = start();
        assertThat(work.current().failedTerm()).contains(failed);

        work.apply(new WorkEvent.Checked(run, true));
        assertThat(work.current().failedTerm()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, FAILED", "STOPPING, STARTING"})
    void onlyARequestedStopResetsTheStartTimeout(WorkState beforeExit, WorkState expected) {
        checkProgram();
        start();
        now += ofMinutes(3).toNanos();
        work.reportState(beforeExit, TERM);
        work.reportState(WorkState.STOPPED, Term.NONE);
        long run = start();
        now += ofMinutes(3).toNanos();

        work.apply(new WorkEvent.Checked(run, false));

        assertThat(work.state()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"CLOSED, 59, true", "CLOSED, 60, false", "DISCONNECTED, 60, true"})
    void closeThatMayBeIntendedAffectsTheStatusOnlyIfItIsQuick(WorkFailure.Cause cause, int seconds, boolean counts) {
        start();
        now += ofSeconds(seconds).toNanos();
        work.reportFailure(new WorkFailure(TERM, cause), false);

        assertThat(eligibility
                        .backoff()
                        .unsaved()
                        .getFirst()
                        .run()
                        .storedReadyFor()
                        .isPresent())
                .isEqualTo(counts);
    }

    @Test
    void readinessProbeOnlyDelaysTheFirstRequest() {
        var failing = EnumSet.of(Kind.READINESS);
        var task = probeProgram(failing);
        now += ofMinutes(60).toNanos();
        runCheck(task);
        assertThat(work.state()).contains(WorkState.STARTING);
        assertThat(List.of(work.acceptsRequests(TERM), work.acceptsDeliveries(), work.hasFailed()))
                .containsOnly(false);

        failing.clear();
        runCheck(task);
        failing.add(Kind.READINESS);
        runCheck(task);
        runCheck(task);

        assertThat(work.state()).contains(WorkState.RUNNING);
        assertThat(work.acceptsRequests(TERM)).isTrue();
        assertThat(work.failureCount()).isZero();
    }

    @Test
    void livenessProbeKeepsItsPeriodAndThresholdBeforeTheProgramIsReady() {
        var task = probeProgram(EnumSet.of(Kind.LIVENESS, Kind.READINESS));
        runCheck(task); // The startup probe passes.
        assertThat(task.dueAt()).isEqualTo(Deadline.after(Duration.ofMillis(50), now));

        runCheck(task);
        assertThat(work.state()).contains(WorkState.STARTING);
        assertThat(task.dueAt()).isEqualTo(Deadline.after(RENEW_INTERVAL, now));

        runCheck(task);
        assertThat(work.state()).contains(WorkState.FAILED);
    }

    @Test
    void startupProbeMustPassWithinTheStartTimeoutWhateverTheOthersSay() {
        var task = probeProgram(EnumSet.of(Kind.STARTUP));
        runCheck(task);
        runCheck(task);
        assertThat(work.state()).contains(WorkState.STARTING);

        now += ofMinutes(5).toNanos();
        runCheck(task);
        assertThat(work.state()).contains(WorkState.FAILED);
    }

    @Test
    void initialDelaysProtectAProgramThatOpensItsPortEarly() {
        var task = probeProgram(
                EnumSet.of(Kind.LIVENESS), Map.of(Kind.READINESS, ofMinutes(1), Kind.LIVENESS, ofMinutes(2)));
        for (var expected : List.of(WorkState.STARTING, WorkState.RUNNING, WorkState.FAILED)) {
            for (int check = 0; check < 3; check++) {
                runCheck(task);
            }
            assertThat(work.state()).contains(expected);
            now += ofMinutes(1).toNanos();
        }
    }

    private HealthCheckTask probeProgram(Set<Kind> failing) {
        return probeProgram(failing, Map.of());
    }

    private HealthCheckTask probeProgram(Set<Kind> failing, Map<Kind, Duration> delays) {
        var probes = new EnumMap<Kind, Probe>(Kind.class);
        for (var kind : Kind.values()) {
            probes.put(kind, new Probe() {
                @Override
                public Result run() {
                    return failing.contains(kind) ? new Failed("HTTP 503") : PASSED;
                }

                @Override
                public Duration initialDelay() {
                    return delays.getOrDefault(kind, Duration.ZERO);
                }
            });
        }
        var check = new HealthSettings(
                probes, new HealthPolicy(RENEW_INTERVAL, 2, /* checksProgram= */ true, ofMinutes(5)));
        var health = new ApplicationHealth(eligibility, check);
        start();
        return new HealthCheckTask(health, work, () -> now, Runnable::run, _ -> {});
    }

    private void runCheck(HealthCheckTask task) {
        task.run(new Role.Stopped(new Bid("a", 0)), now);
    }

    private void checkProgram() {
        work.apply(new WorkEvent.ChecksEnabled(
                new HealthPolicy(RENEW_INTERVAL, 1, /* checksProgram= */ true, ofMinutes(5))));
    }

    private long start() {
        work.reportState(WorkState.RUNNING, TERM);
        return work.current().run().number();
    }

    private FailedTerm hang() {
        long run = start();
        work.apply(new WorkEvent.Checked(run, true));
        work.apply(new WorkEvent.Checked(run, false));
        return work.current().failedTerm().orElseThrow();
    }
}
