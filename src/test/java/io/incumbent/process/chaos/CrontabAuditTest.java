package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.chaos.CrontabAudit.Entry;
import io.incumbent.process.chaos.CrontabAudit.Event;
import io.incumbent.process.chaos.CrontabAudit.PlannedChange;
import io.incumbent.process.chaos.CrontabAudit.Run;
import io.incumbent.process.chaos.CrontabJob.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shows that the audit of the crontab chaos test detects violations. One scheduled time must have a record. */
class CrontabAuditTest {

    private static final Instant DUE = Instant.parse("2027-01-01T00:00:10Z");
    private static final CrontabAudit.Key KEY = new CrontabAudit.Key("job", DUE);
    private static final CrontabAudit.Key NEXT = new CrontabAudit.Key("job", DUE.plus(CrontabJob.PERIOD));
    private static final long TERM = 7;

    private CrontabJob job = new CrontabJob("job", Kind.SLOW, DUE, /* hasShortDeadline= */ true);
    private List<PlannedChange> changes = List.of();

    @Test
    void acceptsFinishedMissedAndInterruptedRuns() {
        assertThat(audit(List.of(run("succeeded")), Event.START, Event.END)).isEmpty();
        assertThat(audit(List.of(run("missed")))).isEmpty();
        assertThat(audit(List.of(run("interrupted")), Event.START)).isEmpty();
        assertThat(audit(List.of(run("interrupted")))).isEmpty();
    }

    @Test
    void detectsMissingDuplicateAndUnscheduledRecords() {
        var unscheduled = run(new CrontabAudit.Key("job", DUE.plusSeconds(1)), "missed");

        assertThat(audit(List.of())).containsExactly("0 records");
        assertThat(audit(List.of(run("missed"), run("missed")))).containsExactly("2 records");
        assertThat(audit(List.of(run("missed"), unscheduled)))
                .containsExactly("record of a time that is not scheduled");
    }

    @Test
    void detectsRunsThatStayOpen() {
        assertThat(audit(List.of(run("pending")))).containsExactly("run without a result");
        assertThat(audit(List.of(run("running")), Event.START)).containsExactly("run without a result");
    }

    @Test
    void detectsSecondStartAndOverlaps() {
        var runs = List.of(run("interrupted"));

        assertThat(audit(runs, Event.START, Event.START)).containsExactly("started more than once");
        assertThat(audit(runs, Event.START, Event.JOB_OVERLAP)).containsExactly("overlaps another run of its job");
        assertThat(audit(runs, Event.START, Event.TERM_OVERLAP)).containsExactly("overlaps a run of an earlier term");
    }

    @Test
    void detectsStartThatItsRecordDenies() {
        var otherTerm = new Run(KEY, "interrupted", "cause", TERM + 1, Optional.empty());

        assertThat(audit(List.of(run("missed")), Event.START)).containsExactly("start without a matching record");
        assertThat(audit(List.of(run("skipped")), Event.START)).contains("start without a matching record");
        assertThat(audit(List.of(otherTerm), Event.START)).containsExactly("start without a matching record");
    }

    @Test
    void detectsFalseResults() {
        assertThat(audit(List.of(run("succeeded")), Event.START))
                .containsExactly("recorded as finished, but did not finish");
        assertThat(audit(List.of(run("failed")), Event.START, Event.END)).containsExactly("wrong result");
        assertThat(audit(List.of(run("timed_out")), Event.START)).containsExactly("wrong result");
    }

    @Test
    void detectsInterruptionWithoutCause() {
        assertThat(audit(List.of(new Run(KEY, "interrupted", "", TERM, Optional.empty()))))
                .containsExactly("interrupted without a cause");
    }

    @Test
    void detectsInterruptionByPlannedChangeButNotByEarlierFault() {
        changes = List.of(new PlannedChange(TERM, DUE.plusSeconds(2)));

        assertThat(audit(List.of(run("interrupted")))).containsExactly("interrupted by a planned change");
        assertThat(audit(List.of(interruptedAfter(3)))).containsExactly("interrupted by a planned change");
        assertThat(audit(List.of(interruptedAfter(1)))).isEmpty();
    }

    @Test
    void detectsRunsThatShouldHaveStarted() {
        job = new CrontabJob("job", Kind.LONG, DUE, /* hasShortDeadline= */ false);
        var runs = List.of(run("interrupted"), run(NEXT, "skipped"));

        assertThat(audit(List.of(run("missed")))).containsExactly("missed within its deadline");
        assertThat(audit(runs)).containsExactly("skipped without a running predecessor");
        assertThat(audit(runs, Event.START)).isEmpty();
    }

    private static Run run(String result) {
        return run(KEY, result);
    }

    private static Run run(CrontabAudit.Key key, String result) {
        return new Run(key, result, "cause", TERM, Optional.empty());
    }

    private static Run interruptedAfter(int seconds) {
        return new Run(KEY, "interrupted", "cause", TERM, Optional.of(DUE.plusSeconds(seconds)));
    }

    /** Returns the violations without their subjects. */
    private List<String> audit(List<Run> runs, Event... events) {
        var log = Stream.of(events).map(event -> new Entry(event, KEY, TERM)).toList();
        return new CrontabAudit(List.of(job), DUE.minusSeconds(1), DUE, runs, log, changes)
                .violations().stream()
                        .map(violation -> violation.substring(0, violation.indexOf(':')))
                        .toList();
    }
}
