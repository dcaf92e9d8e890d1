package io.incumbent.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.schedule.Progress.DueRun;
import io.incumbent.schedule.Task.CatchUp;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimetableTest {

    private static final String HOURLY = "0 * * * * UTC";
    private static final CatchUp FIVE_MINUTES = new CatchUp.Latest(Duration.ofMinutes(5));

    private String storedSchedule = HOURLY;
    private String storedDefinition = "v1";
    private Instant suspendedAt = Instant.EPOCH;
    private Instant suspendedUntil = Instant.EPOCH;
    private List<DueRun> pending = List.of();
    private Instant loadedAt = at("00:00:00");
    private Instant electedAt = at("00:00:00");

    private static Instant at(String time) {
        return Instant.parse("2026-06-01T" + time + "Z");
    }

    private static Task task(CatchUp catchUp, boolean exclusive) {
        return new Task(
                "job", CronSchedule.ofStored(HOURLY).orElseThrow(), catchUp, exclusive, 2, "v1", Optional.empty());
    }

    private Plan plan(Task task, Instant firedUntil, String now) {
        var progress = new Progress(
                storedSchedule, firedUntil, storedDefinition, suspendedAt, suspendedUntil, Optional.of("bug"), pending);
        return new Timetable(task, loadedAt, electedAt, at(now))
                .plan(Optional.of(progress))
                .limited();
    }

    private Plan plan(String firedUntil, String now) {
        return plan(task(FIVE_MINUTES, true), at(firedUntil), now);
    }

    private static List<String> verdicts(Plan plan) {
        return plan.decisions().stream()
                .map(it -> it.run().dueAt().toString().substring(11, 16) + " " + it.verdict())
                .toList();
    }

    @Test
    void newTaskHasNoEarlierRuns() {
        var plan = new Timetable(task(FIVE_MINUTES, true), loadedAt, electedAt, at("02:00:01")).plan(Optional.empty());

        assertThat(plan.decisions()).isEmpty();
        assertThat(plan.firedUntil()).isEqualTo(at("02:00:01"));
    }

    @Test
    void runStartsOnceAndNeverEarly() {
        assertThat(verdicts(plan("01:00:00", "01:59:59.999"))).isEmpty();
        assertThat(verdicts(plan("01:00:00", "02:00:00"))).containsExactly("02:00 START");
        assertThat(plan("01:00:00", "02:00:03").firedUntil()).isEqualTo(at("02:00:00"));
        assertThat(verdicts(plan("02:00:00", "02:00:03"))).isEmpty();
    }

    @Test
    void onlyTheLatestRunStartsLateAndOnlyUntilItsDeadline() {
        assertThat(verdicts(plan("01:00:00", "03:05:00"))).containsExactly("02:00 MISSED", "03:00 START");
        assertThat(verdicts(plan("01:00:00", "03:05:01"))).containsExactly("02:00 MISSED", "03:00 MISSED");
        assertThat(verdicts(plan(task(new CatchUp.Latest(Duration.ofDays(1)), false), at("01:00:00"), "03:30:00")))
                .containsExactly("02:00 MISSED", "03:00 START");
    }

    @Test
    void skipPolicyStartsOnlyRunsOfTheCurrentTerm() {
        var task = task(new CatchUp.WithinTerm(), false);
        electedAt = at("02:00:01");

        assertThat(verdicts(plan(task, at("01:00:00"), "02:00:02"))).containsExactly("02:00 MISSED");
        assertThat(verdicts(plan(task, at("02:00:00"), "03:30:00"))).containsExactly("03:00 START");
    }

    @Test
    void backlogStartsInBatches() {
        var plan = plan(task(new CatchUp.All(), false), at("01:00:00"), "04:30:00");

        assertThat(verdicts(plan)).containsExactly("02:00 START", "03:00 START");
        assertThat(plan.firedUntil()).isEqualTo(at("03:00:00"));
        assertThat(plan.isComplete()).isFalse();
    }

    @Test
    void backlogIsCapped() {
        var plan = plan(task(FIVE_MINUTES, true), Instant.parse("2020-01-01T00:00:00Z"), "12:00:00");

        assertThat(plan.decisions()).hasSize(Timetable.MAX_BACKLOG);
        assertThat(verdicts(plan)).endsWith("11:00 MISSED", "12:00 START");
    }

    @Test
    void changedJobHasNoRunsFromBeforeItWasLoaded() {
        storedDefinition = "v0";
        assertThat(verdicts(plan("01:00:00", "02:01:00"))).containsExactly("02:00 START");

        loadedAt = at("02:00:30");
        assertThat(verdicts(plan("01:00:00", "02:01:00"))).containsExactly("02:00 MISSED");
    }

    @Test
    void restartAloneDoesNotChangeAJob() {
        loadedAt = at("02:00:30");

        assertThat(verdicts(plan("01:00:00", "02:01:00"))).containsExactly("02:00 START");
    }

    @Test
    void changedScheduleRecordsTheOldTimesAsMissedAndStartsOver() {
        storedSchedule = "58 * * * * UTC";
        loadedAt = at("02:00:30");

        var plan = plan("00:58:00", "02:01:00");

        assertThat(verdicts(plan)).containsExactly("01:58 MISSED");
        assertThat(plan.firedUntil()).isEqualTo(at("02:01:00"));
    }

    @Test
    void scheduleThatAStandbyHasLoadedAppliesAfterAFailover() {
        storedSchedule = "58 * * * * UTC";
        loadedAt = at("01:30:00");
        assertThat(verdicts(plan("01:58:00", "02:00:05"))).containsExactly("02:00 START");

        storedSchedule = "0 * * * * Etc/UTC";
        assertThat(verdicts(plan("01:00:00", "02:00:05"))).containsExactly("02:00 START");
        assertThat(verdicts(plan("02:00:00", "02:00:05"))).isEmpty();
    }

    @Test
    void suspensionDoesNotHideEarlierRuns() {
        suspendedAt = at("03:01:00");
        suspendedUntil = at("03:02:00");

        assertThat(verdicts(plan("01:00:00", "03:01:30"))).containsExactly("02:00 MISSED", "03:00 SKIPPED");
        assertThat(verdicts(plan("01:00:00", "03:02:30"))).containsExactly("02:00 MISSED", "03:00 START");
    }

    @Test
    void jobOfOtherHostsIsMissed() {
        var task = Task.ofOtherHosts("job", CronSchedule.ofStored(HOURLY).orElseThrow());

        assertThat(verdicts(plan(task, at("01:00:00"), "02:00:00"))).containsExactly("02:00 MISSED");
    }

    @Test
    void suspensionSkipsScheduledRunsButNotManualOnes() {
        suspendedUntil = at("02:01:00");
        pending = List.of(new DueRun(at("01:59:00"), true));

        var plan = plan("01:00:00", "02:02:00");

        assertThat(verdicts(plan)).containsExactly("01:59 START", "02:00 SKIPPED");
        assertThat(plan.decisions().getLast().cause()).isEqualTo("the job was suspended (bug)");
    }

    @Test
    void manualRunNeverReplacesAScheduledOne() {
        pending = List.of(new DueRun(at("02:01:00"), true));
        assertThat(verdicts(plan("01:00:00", "02:01:01"))).containsExactly("02:00 START", "02:01 SKIPPED");

        var alone = plan("02:00:00", "02:01:01");
        assertThat(verdicts(alone)).containsExactly("02:01 START");
        assertThat(alone.firedUntil()).isEqualTo(at("02:00:00"));
        assertThat(verdicts(plan("02:00:00", "02:06:01"))).containsExactly("02:01 MISSED");
    }

    @Test
    void runThatWasGivenBackFollowsTheRulesForLateRuns() {
        pending = List.of(new DueRun(at("02:00:00"), false));

        assertThat(verdicts(plan("02:00:00", "02:01:00"))).containsExactly("02:00 START");
        assertThat(verdicts(plan("02:00:00", "03:00:00"))).containsExactly("02:00 MISSED", "03:00 START");
    }

    @Test
    void startsOverAfterTheClockWasAhead() {
        assertThat(plan("09:00:00", "02:30:00").firedUntil()).isEqualTo(at("02:30:00"));
    }
}
