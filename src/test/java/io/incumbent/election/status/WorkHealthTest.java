package io.incumbent.election.status;

import static io.incumbent.election.status.FailureBuilder.exited;
import static io.incumbent.election.status.FailureBuilder.exitedEarly;
import static io.incumbent.election.status.FailureBuilder.legacyQuickExit;
import static io.incumbent.election.status.FailureBuilder.legacySlowExit;
import static io.incumbent.election.status.FailureBuilder.unhealthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.election.history.WorkSnapshot.Holder;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times are in seconds, and failures are listed newest first. A legacy failure comes from an earlier release. */
class WorkHealthTest {

    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final long HOUR = 3600;
    private static final long DAY = 24 * HOUR;
    private static final long TERM = 7;
    private static final Optional<Leader> LEADER = leader("web-0", TERM);

    @Test
    void keepsFailingUntilReadyForTwiceTheFailedRun() {
        var health = health(
                workIs("running"),
                failures(
                        exited().ago(200).readyFor(65).readyAfterward(129),
                        exited().ago(270).readyFor(65).readyAfterward(129),
                        exited().ago(340).readyFor(65).readyAfterward(129)));

        assertFailing(health);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void recoversOnceReadyForTwiceTheFailedRun() {
        var health = health(
                workIs("running"),
                failures(
                        exited().ago(200).readyFor(65).readyAfterward(130),
                        exited().ago(270).readyFor(65).readyAfterward(130),
                        exited().ago(340).readyFor(65).readyAfterward(130)));

        assertNotFailingWithCount(health, 0);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void failingTaskDegradesTheGroupAlthoughTheWorkRuns() {
        var tasks = List.of(new WorkSnapshot.FailingTask("Billing.close", "host-2"));
        var holder = new Holder(TERM, Duration.ofHours(1), Optional.of("running"), Optional.empty(), tasks);
        var health = health(holder, List.of());

        assertFailing(health);
        var finding = health.findings(LEADER).getFirst();
        assertThat(finding.state()).contains(GroupStatus.State.DEGRADED);
        assertThat(finding.problem()).contains(GroupStatus.Problem.WORK_FAILING);
        assertThat(finding.reason()).startsWith("The scheduled task Billing.close keeps failing.");
        assertThat(finding.action().orElseThrow()).contains("host-2");
        assertThat(health.findings(Optional.empty()).getFirst().reason()).contains("Billing.close");
    }

    @Test
    void recoveryTakesAtMostTenMinutes() {
        var health = health(
                workIs("running"),
                failures(
                        exited().ago(700).readyFor(500).readyAfterward(600),
                        exited().ago(1300).readyFor(500).readyAfterward(600),
                        exited().ago(1900).readyFor(500).readyAfterward(600)));

        assertNotFailingWithCount(health, 0);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void runOfLessThanTenMinutesDoesNotResetTheCount() {
        var health = health(
                workIs("stopped"),
                failures(
                        exited().ago(1).readyFor(599),
                        exited().ago(700).readyFor(1).readyAfterward(599),
                        exited().ago(710).readyFor(1).readyAfterward(599)));

        assertFailing(health);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void failureAfterTenMinutesStartsANewCount() {
        var health = health(
                workIs("stopped"),
                failures(
                        exited().ago(1).readyFor(1),
                        exited().ago(5).readyFor(600),
                        exited().ago(710).readyFor(1).readyAfterward(590)));

        assertNotFailingWithCount(health, 2);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void tenMinutesOfReadinessBetweenFailuresResetTheCount() {
        var health = health(
                workIs("stopped"),
                failures(
                        exited().ago(1).readyFor(1),
                        exited().ago(700).readyFor(1).readyAfterward(600),
                        exited().ago(710).readyFor(1).readyAfterward(600)));

        assertNotFailingWithCount(health, 1);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void singleHealthFailureIsFailingUntilReadyForAMinute() {
        var health = health(
                workIs("running"), failures(unhealthy().ago(70).readyFor(900).readyAfterward(59)));

        assertFailing(health);
        assertThat(listedFailures(health)).hasSize(1);
    }

    @Test
    void singleHealthFailureCountsOnceAfterAMinuteOfReadiness() {
        var health = health(
                workIs("running"), failures(unhealthy().ago(70).readyFor(900).readyAfterward(60)));

        assertNotFailingWithCount(health, 1);
        assertThat(listedFailures(health)).hasSize(1);
    }

    @Test
    void workThatRemainsUnhealthyIsFailingAfterItsFailureIsNoLongerListed() {
        var health = health(workIs("failed"), failures(unhealthy().ago(90000).readyFor(900)));

        assertFailing(health);
        assertThat(listedFailures(health)).isEmpty();
    }

    @Test
    void earlyExitsThatThePreviousReleaseStoredCountAsFailures() {
        var health = health(
                workIs("stopped"),
                failures(
                        exitedEarly().ago(1),
                        exitedEarly().ago(2),
                        exitedEarly().ago(3)));

        assertFailing(health);
        assertThat(listedFailures(health)).hasSize(3);
    }

    @Test
    void workWithoutFailuresIsNotFailing() {
        var health = health(workIs("stopped"), List.of());

        assertNotFailingWithCount(health, 0);
    }

    @Test
    void twoLegacyFailuresAreNotFailing() {
        var health = health(workIs("stopped"), legacyQuickExitsAgo(1, 2));

        assertNotFailingWithCount(health, 2);
    }

    @Test
    void threeLegacyFailuresAreFailing() {
        var health = health(workIs("running"), legacyQuickExitsAgo(1, 2, 3));

        assertFailing(health);
    }

    @Test
    void slowLegacyFailureResetsTheCount() {
        var health = health(
                workIs("running"),
                failures(
                        legacyQuickExit().ago(1),
                        legacyQuickExit().ago(2),
                        legacySlowExit().ago(3),
                        legacyQuickExit().ago(90),
                        legacyQuickExit().ago(91)));

        assertNotFailingWithCount(health, 2);
    }

    @Test
    void legacyFailureLongBeforeAStableRunIsNotCounted() {
        var health = health(workIs("running"), legacyQuickExitsAgo(1, 2, 3, 690), stableAgo(4));

        assertFailing(health);
    }

    @Test
    void recoversFromLegacyFailuresOnceStable() {
        var health = health(workIs("running"), legacyQuickExitsAgo(70, 71, 72), stableAgo(1));

        assertNotFailingWithCount(health, 0);
    }

    @Test
    void remembersLegacyFailuresForAnHour() {
        var health = health(workIs("stopped"), legacyQuickExitsAgo(HOUR - 1, 4000, 5000));

        assertFailing(health);
    }

    @Test
    void forgetsLegacyFailuresAfterAnHour() {
        var health = health(workIs("stopped"), legacyQuickExitsAgo(HOUR + 1, 4000, 5000));

        assertNotFailingWithCount(health, 0);
    }

    @Test
    void keepsFailingWhileALeaderWithoutWorkStateIsNew() {
        var health = health(noWorkStateAfterLeadingFor(59), legacyQuickExitsAgo(70, 71, 72));

        assertFailing(health);
    }

    @Test
    void recoversAfterAMinuteUnderALeaderWithoutWorkState() {
        var health = health(noWorkStateAfterLeadingFor(60), legacyQuickExitsAgo(70, 71, 72));

        assertNotFailingWithCount(health, 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # leader | state   | last sentences of the reason
            web-0    | stopped | ''
            web-0    | running | ' It is running there again. This state clears once the work has run for 1 min.'
            web-1    | running | ' It is now running on web-1. This state clears once the work has run for 1 min.'
            """)
    void saysWhereFailingWorkIsRunning(String leaderName, String state, String ending) {
        var health = health(workIs(state), legacyQuickExitsAgo(1, 2, 3));

        var finding = health.findings(leader(leaderName, TERM)).getFirst();

        assertThat(finding.reason())
                .isEqualTo("The work keeps failing, most recently on web-0 (the program exited with code 3)." + ending);
        assertThat(finding.runbook()).contains("IncumbentWorkFailing");
    }

    @Test
    void overdueStopIsDegradedAndNamesRemedy() {
        var finding = health(workIs("overdue"), List.of()).findings(LEADER).getFirst();

        assertThat(finding.state()).contains(State.DEGRADED);
        assertThat(finding.reason()).contains("still working after the stop timeout");
        assertThat(finding.action().orElseThrow()).contains("incumbent step-down --force --term 7");
    }

    @Test
    void listsAtMostFiveFailures() {
        var health = health(noWorkStateAfterLeadingFor(0), legacyQuickExitsAgo(1, 2, 3, 4, 5, 6));

        assertThat(health.describe(Optional.empty()).orElseThrow().failures()).hasSize(5);
    }

    @Test
    void listsOnlyFailuresOfTheLastDay() {
        var health = health(noWorkStateAfterLeadingFor(0), legacyQuickExitsAgo(DAY - 1, DAY + 1));

        assertThat(health.describe(Optional.empty()).orElseThrow().failures()).hasSize(1);
    }

    @Test
    void reportsNothingWithoutStateOfThisLeader() {
        var formerLeader = leader("web-1", TERM - 1);

        assertThat(health(noWorkStateAfterLeadingFor(0), List.of()).describe(LEADER))
                .isEmpty();
        assertThat(health(workIs("running"), List.of()).describe(formerLeader)).isEmpty();
    }

    /** Failing work has a finding, and its count is raised to the limit of three if it has fewer failures. */
    private static void assertFailing(WorkHealth health) {
        assertThat(health.consecutiveFailures()).isEqualTo(3);
        assertThat(health.findings(LEADER)).hasSize(1);
    }

    private static void assertNotFailingWithCount(WorkHealth health, long consecutiveFailures) {
        assertThat(health.consecutiveFailures()).isEqualTo(consecutiveFailures);
        assertThat(health.findings(LEADER)).isEmpty();
    }

    private static List<Failure> listedFailures(WorkHealth health) {
        return health.describe(LEADER).orElseThrow().failures();
    }

    private static WorkHealth health(Holder holder, List<Failure> failures) {
        return health(holder, failures, Optional.empty());
    }

    private static WorkHealth health(Holder holder, List<Failure> failures, Optional<Instant> stableAt) {
        return new WorkHealth(new WorkSnapshot(NOW, Optional.of(holder), stableAt, failures));
    }

    /** The leader has led for more than a minute, which must not count as a recovery because it reports a state. */
    private static Holder workIs(String state) {
        return new Holder(TERM, Duration.ofSeconds(100), Optional.of(state), Optional.empty(), List.of());
    }

    private static Holder noWorkStateAfterLeadingFor(long seconds) {
        return new Holder(TERM, Duration.ofSeconds(seconds), Optional.empty(), Optional.empty(), List.of());
    }

    private static Optional<Instant> stableAgo(long seconds) {
        return Optional.of(NOW.minusSeconds(seconds));
    }

    private static List<Failure> failures(FailureBuilder... failures) {
        return Stream.of(failures).map(failure -> failure.build(NOW)).toList();
    }

    private static List<Failure> legacyQuickExitsAgo(long... ages) {
        return LongStream.of(ages)
                .mapToObj(age -> legacyQuickExit().ago(age).build(NOW))
                .toList();
    }

    private static Optional<Leader> leader(String name, long term) {
        return Optional.of(new Leader(name + "-1c9e04ab", name, "host", term, NOW));
    }
}
