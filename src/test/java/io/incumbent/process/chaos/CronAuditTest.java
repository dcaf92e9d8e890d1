package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.chaos.CronAudit.Bounds;
import io.incumbent.process.chaos.CronAudit.Invocation;
import io.incumbent.process.chaos.CronAudit.Outcome;
import io.incumbent.process.chaos.CronAudit.Run;
import io.incumbent.run.job.JobNotices;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows that the audit of the cron chaos test detects violations. All times are in seconds. */
class CronAuditTest {

    private static final Duration WINDOW = Duration.ofSeconds(30);

    @Test
    void detectsSecondStartInWindow() {
        var audit = audit(List.of(completed(1, 0), completed(2, 29)), run(1, 0, false), run(2, 29, false));

        assertThat(audit.violations()).singleElement().asString().startsWith("two runs in one window");
    }

    @Test
    void acceptsSecondStartOnlyIfTheInvocationWasReallyLate() {
        var late = audit(List.of(completed(1, 0), completed(2, 31)), run(1, 0, false), run(2, 31, false));
        var misdated = audit(List.of(completed(1, 0), completed(2, 5)), run(1, 0, false), run(2, 31, false));

        assertThat(late.violations()).isEmpty();
        assertThat(late.lateStarts()).isOne();
        assertThat(misdated.violations()).singleElement().asString().contains("without a matching record");
    }

    @Test
    void killedJobMustShowAsUnknownOutcome() {
        var killed = new Invocation(0, "host", at(0), 137, true, "", List.of(1L), false);
        var tick = List.of(killed, skipped(0, 1, ""));

        assertThat(audit(tick, run(1, 0, true)).ticks(Outcome.UNKNOWN_OUTCOME)).isOne();
        assertThat(audit(tick, run(1, 0, false)).violations())
                .singleElement()
                .asString()
                .contains("nothing shows it");
    }

    @Test
    void skipNeedsLineOrRunInItsWindow() {
        var earlierNotice = JobNotices.unknownOutcome("backup", "host", Instant.parse("2026-01-01T03:00:00Z"));

        assertThat(audit(List.of(skipped(1, 60, "skipping job"))).violations()).isEmpty();
        assertThat(audit(List.of(skipped(1, 60, earlierNotice))).violations()).hasSize(1);
        assertThat(audit(List.of(completed(1, 0), skipped(1, 60, "")), run(1, 0, false))
                        .violations())
                .hasSize(1);
        assertThat(audit(List.of(completed(1, 40), skipped(1, 60, "")), run(1, 40, false))
                        .ticks(Outcome.MERGED))
                .isOne();
    }

    private static CronAudit audit(List<Invocation> invocations, Run... runs) {
        return new CronAudit(WINDOW, invocations, List.of(runs));
    }

    private static Invocation completed(long term, int began) {
        return new Invocation(0, "host", at(began), 0, false, "", List.of(term), true);
    }

    private static Invocation skipped(int tick, int began, String output) {
        return new Invocation(tick, "other", at(began), 75, false, output, List.of(), false);
    }

    private static Run run(long term, int invoked, boolean outcomeUnknown) {
        return new Run(term, "host", at(invoked), outcomeUnknown);
    }

    private static Bounds at(int second) {
        return new Bounds(Instant.ofEpochSecond(second), Instant.ofEpochSecond(second));
    }
}
