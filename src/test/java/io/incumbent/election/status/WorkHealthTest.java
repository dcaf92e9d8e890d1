package io.incumbent.election.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.election.history.WorkSnapshot.Holder;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failures are given by their age in seconds. They occurred on web-0, and are quick unless marked as slow. */
class WorkHealthTest {

    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final Leader LEADER = leader("web-0", 7);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # failures       | stable | state   | led for | count | degraded
            ''               |        | stopped | 100     | 0     | false
            1 2              |        | stopped | 100     | 2     | false
            1 2 3            |        | running | 100     | 3     | true
            1 2 3slow 90 91  |        | running | 100     | 2     | false
            1 2 3 90         | 4      | running | 100     | 3     | true
            70 71 72         | 1      | running | 100     | 0     | false
            3599 4000 5000   |        | stopped | 100     | 3     | true
            3601 4000 5000   |        | stopped | 100     | 0     | false
            70 71 72         |        |         | 59      | 3     | true
            70 71 72         |        |         | 60      | 0     | false
            """)
    void countsQuickFailuresSinceLastStableRun(
            String failures,
            @Nullable Long stableAge,
            @Nullable String state,
            long ledFor,
            long count,
            boolean degraded) {
        var health = health(failures, stableAge, state, ledFor);

        assertThat(health.consecutiveFailures()).isEqualTo(count);
        assertThat(health.degradation(LEADER).isPresent()).isEqualTo(degraded);
    }

    @ParameterizedTest
    @CsvSource({
        "web-0, stopped, ''",
        "web-0, running, ' It has been restarted there.'",
        "web-1, running, ' It is now running on web-1.'"
    })
    void saysWhereFailingWorkIsRunning(String leader, String state, String sentence) {
        var summary = health("1 2 3", state).degradation(leader(leader, 7)).orElseThrow();

        assertThat(summary.reason())
                .contains("on web-0 (the program exited with code 3)." + sentence + " This state clears");
        assertThat(summary.runbook()).contains("IncumbentWorkFailing");
    }

    @Test
    void overdueStopIsDegradedAndNamesRemedy() {
        var summary = health("", "overdue").degradation(LEADER).orElseThrow();

        assertThat(summary.state()).isEqualTo(State.DEGRADED);
        assertThat(summary.reason()).contains("failback");
        assertThat(summary.action().orElseThrow()).contains("incumbent step-down");
    }

    @ParameterizedTest
    @CsvSource({"1 2 3 4 5 6, 5", "86399 86401, 1"})
    void listsFiveFailuresOfLastDay(String failures, int listed) {
        assertThat(health(failures, null)
                        .describe(Optional.empty())
                        .orElseThrow()
                        .failures())
                .hasSize(listed);
    }

    @Test
    void reportsNothingWithoutStateOfThisLeader() {
        assertThat(health("", null).describe(Optional.of(LEADER))).isEmpty();
        assertThat(health("", "running").describe(Optional.of(leader("web-1", 6))))
                .isEmpty();
    }

    private static WorkHealth health(String failures, @Nullable String state) {
        return health(failures, null, state, 0);
    }

    private static WorkHealth health(String failures, @Nullable Long stableAge, @Nullable String state, long ledFor) {
        return new WorkHealth(new WorkSnapshot(
                NOW,
                Optional.of(new Holder(7, Duration.ofSeconds(ledFor), Optional.ofNullable(state))),
                Optional.ofNullable(stableAge).map(NOW::minusSeconds),
                Stream.of(failures.split(" "))
                        .filter(age -> !age.isEmpty())
                        .map(WorkHealthTest::failure)
                        .toList()));
    }

    private static Failure failure(String age) {
        var failedAt = NOW.minusSeconds(Long.parseLong(age.replace("slow", "")));
        return new Failure(7, LEADER.instance(), "host", failedAt, "exited", 3, !age.endsWith("slow"));
    }

    private static Leader leader(String name, long term) {
        return new Leader(name + "-1c9e04ab", name, "host", term, NOW);
    }
}
