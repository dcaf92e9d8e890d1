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

/**
 * Each failure occurred on web-0, and has the format {@code AGE:READY_FOR:READY_AFTERWARD:CAUSE}, in seconds.
 * A failure that an earlier release recorded has only an age, and is quick unless it is marked as slow.
 */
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
            1 2 3 690        | 4      | running | 100     | 3     | true
            70 71 72         | 1      | running | 100     | 0     | false
            3599 4000 5000   |        | stopped | 100     | 3     | true
            3601 4000 5000   |        | stopped | 100     | 0     | false
            70 71 72         |        |         | 59      | 3     | true
            70 71 72         |        |         | 60      | 0     | false
            """)
    void countsQuickFailuresOfEarlierRelease(
            String failures,
            @Nullable Long stableAge,
            @Nullable String state,
            long ledFor,
            long count,
            boolean degraded) {
        var health = health(failures, stableAge, state, ledFor);

        assertThat(health.consecutiveFailures()).isEqualTo(count);
        assertThat(health.findings(Optional.of(LEADER))).hasSize(degraded ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web-0 | stopped | ''
            web-0 | running | ' It is running there again. This state clears once the work has run for 1 min.'
            web-1 | running | ' It is now running on web-1. This state clears once the work has run for 1 min.'
            """)
    void saysWhereFailingWorkIsRunning(String leader, String state, String sentence) {
        var finding =
                health("1 2 3", state).findings(Optional.of(leader(leader, 7))).getFirst();

        assertThat(finding.reason())
                .isEqualTo(
                        "The work keeps failing, most recently on web-0 (the program exited with code 3)." + sentence);
        assertThat(finding.runbook()).contains("IncumbentWorkFailing");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # failures                                                  | state   | count | listed
            200:65:129 270:65:129 340:65:129                            | running | 3     | 3
            200:65:130 270:65:130 340:65:130                            | running | 0     | 3
            1:599:0 700:1:599 710:1:599                                 | stopped | 3     | 3
            1:1:0 5:600:0 710:1:590                                     | stopped | 2     | 3
            1:1:0 700:1:600 710:1:600                                   | stopped | 1     | 3
            700:500:600 1300:500:600 1900:500:600                       | running | 0     | 3
            70:900:59:unhealthy                                         | running | 3     | 1
            70:900:60:unhealthy                                         | running | 1     | 1
            90000:900:0:unhealthy                                       | failed  | 3     | 0
            1:0:0:exited_early 2:0:0:exited_early 3:0:0:exited_early    | stopped | 3     | 3
            1:0:0:exited_early 2:0:0:exited_early 30:0:10:exited_early  | stopped | 0     | 0
            """)
    void countsFailuresInARowUntilTheWorkRecovers(String failures, String state, long count, int listed) {
        var health = health(failures, state);

        assertThat(health.consecutiveFailures()).isEqualTo(count);
        assertThat(health.findings(Optional.of(LEADER))).hasSize(count >= 3 ? 1 : 0);
        assertThat(health.describe(Optional.of(LEADER)).orElseThrow().failures())
                .hasSize(listed);
    }

    @Test
    void overdueStopIsDegradedAndNamesRemedy() {
        var finding = health("", "overdue").findings(Optional.of(LEADER)).getFirst();

        assertThat(finding.state()).contains(State.DEGRADED);
        assertThat(finding.reason()).contains("failback");
        assertThat(finding.action().orElseThrow()).contains("incumbent step-down");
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
                Optional.of(new Holder(7, Duration.ofSeconds(ledFor), Optional.ofNullable(state), Optional.empty())),
                Optional.ofNullable(stableAge).map(NOW::minusSeconds),
                Stream.of(failures.split(" "))
                        .filter(age -> !age.isEmpty())
                        .map(WorkHealthTest::failure)
                        .toList()));
    }

    private static Failure failure(String age) {
        var fields = age.split(":", -1);
        if (fields.length > 1) {
            var times = Stream.of(fields)
                    .limit(3)
                    .map(Long::parseLong)
                    .map(Duration::ofSeconds)
                    .toList();
            var cause = fields.length > 3 ? fields[3] : "exited";
            return new Failure(
                    7,
                    LEADER.instance(),
                    "host",
                    NOW.minus(times.get(0)),
                    cause,
                    3,
                    false,
                    Optional.of(times.get(1)),
                    times.get(2));
        }
        var failedAt = NOW.minusSeconds(Long.parseLong(age.replace("slow", "")));
        return new Failure(
                7,
                LEADER.instance(),
                "host",
                failedAt,
                "exited",
                3,
                !age.endsWith("slow"),
                Optional.empty(),
                Duration.ZERO);
    }

    private static Leader leader(String name, long term) {
        return new Leader(name + "-1c9e04ab", name, "host", term, NOW);
    }
}
