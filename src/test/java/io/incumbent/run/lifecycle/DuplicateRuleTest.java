package io.incumbent.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.platform.time.Recurrence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits of the rules, and the reasons for a skip. {@link JobScheduleSimulation} tests their guarantees. */
class DuplicateRuleTest {

    /** Host {@code a} started the run. Host {@code known} skipped an earlier run, and {@code skipped} this one. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PT24H     | 02:00:00 | a       | 02:00:30 | SAME_HOST
            PT24H     | 02:00:00 | a       | 02:00:31 | starts
            PT24H     | 02:00:00 | new     | 02:01:30 | DUPLICATE
            PT24H     | 02:00:00 | new     | 02:01:31 | starts
            PT24H     | 02:00:00 | known   | 02:10:00 | DUPLICATE
            PT24H     | 02:00:00 | known   | 02:10:01 | starts
            PT24H     | 02:00:00 | known   | 01:55:00 | DUPLICATE
            PT24H     | 02:00:00 | skipped | 02:00:31 | starts
            PT2M      | 02:00:00 | new     | 02:01:01 | starts
            PT10S     | 02:00:00 | new     | 02:00:05 | DUPLICATE
            PT10S     | 02:00:00 | new     | 02:00:06 | starts
            0 2 * * * | 02:00:00 | skipped | 04:00:00 | DUPLICATE
            0 2 * * * | 02:00:00 | new     | 14:00:00 | OFF_SCHEDULE
            0 2 * * * | 02:00:00 | a       | 14:00:00 | starts
            0 2 * * * | 01:59:31 | new     | 02:00:45 | DUPLICATE
            0 2 * * * | 01:50:01 | new     | 02:00:00 | OFF_SCHEDULE
            0 2 * * * | 01:50:00 | new     | 02:00:00 | starts
            @hourly   | 02:00:00 | new     | 02:54:00 | OFF_SCHEDULE
            @hourly   | 02:00:00 | new     | 02:54:01 | starts
            @hourly   | 02:53:50 | new     | 02:54:10 | DUPLICATE
            * * * * * | 01:59:45 | new     | 02:00:20 | starts
            """)
    void decidesAfterOneRun(String expected, String runTime, String host, String time, String outcome) {
        var rule = DuplicateRule.of(
                expected.startsWith("PT")
                        ? new Recurrence.Interval(Duration.parse(expected))
                        : Recurrence.Cron.parse(expected, "UTC"));
        var term = new Term(7);
        var run = new RecordedRun(
                term, "a-1", "a", at(runTime), Instant.EPOCH, Optional.empty(), RecordedRun.Status.FINISHED, false);
        Optional<Term> lastRunOfHost = switch (host) {
            case "known" -> Optional.of(new Term(6));
            case "skipped" -> Optional.of(term);
            default -> Optional.empty();
        };

        var decision = RunDecision.of(new JobInvocation("id", host, at(time), "", lastRunOfHost), rule, List.of(run));

        assertThat(decision instanceof RunDecision.Skip skip ? skip.reason().name() : "starts")
                .isEqualTo(outcome);
    }

    private static InvocationTime at(String time) {
        var instant = Instant.parse("2026-01-05T" + time + "Z");
        return new InvocationTime(instant, instant);
    }
}
