package io.incumbent.election.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.platform.time.Recurrence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobDeadlineTest {

    /** The times are in UTC. January 2 is a Friday, and Berlin changes its clocks on March 29 and October 25. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            weekend          | 0 2 * * 1-5 | 01-02T01:00:02 | 01-05T02:00:00
            weekday          | 0 2 * * 1-5 | 01-05T01:00:02 | 01-06T02:00:00
            clock is ahead   | 0 2 * * 1-5 | 01-05T00:59:50 | 01-06T02:00:00
            minutes ahead    | 0 2 * * 1-5 | 01-05T00:55:00 | 01-06T02:00:00
            manual run       | 0 2 * * 1-5 | 01-05T00:30:00 | 01-05T02:00:00
            skipped time     | 30 2 * * *  | 03-28T01:30:02 | 03-29T02:00:00
            repeated time    | 30 2 * * *  | 10-25T00:30:02 | 10-26T02:30:00
            every hour       | @hourly     | 01-02T01:00:02 | 01-02T02:06:00
            every minute     | * * * * *   | 01-02T01:00:02 | 01-02T01:02:00
            """)
    void cronJobIsOverdueAfterItsNextScheduledTime(String name, String cron, String succeeded, String overdue) {
        var job = job(Recurrence.Cron.parse(cron, "Europe/Berlin"));

        assertThat(new JobDeadline(job, List.of(success(succeeded))).overdueAt())
                .as(name)
                .contains(at(overdue));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PT5M                    | 05:00 | PT4M | 09:00
            PT5M                    | 05:00 | PT1S | 05:30
            PT5M                    | 05:00 |      | 05:30
            PT5M                    | 06:00 | PT4M | 05:30
            CRON_TZ=UTC */5 * * * * | 05:00 | PT4M | 09:00
            CRON_TZ=UTC */5 * * * * | 05:00 |      | 10:00
            CRON_TZ=UTC */5 * * * * | 10:00 | PT4M | 06:00
            """)
    void onlyPunctualRunPostponesTheDeadline(
            String expected, String started, @Nullable Duration timeout, String overdue) {
        var hour = "01-02T00:";
        var running = new JobRun(
                2, "b", "b", at(hour + started), null, 0L, JobRun.RUNNING, null, false, Optional.ofNullable(timeout));
        var runs = List.of(running, success(hour + "00:00"));
        var recurrence = expected.startsWith("PT")
                ? new Recurrence.Interval(Duration.parse(expected))
                : Recurrence.Cron.parse(expected, "UTC");

        assertThat(new JobDeadline(job(recurrence), runs).overdueAt()).contains(at(hour + overdue));
    }

    private static JobRecord job(Recurrence expected) {
        var never = Optional.<Instant>empty();
        return new JobRecord(
                Optional.of(expected), Optional.of(Instant.EPOCH), never, never, Optional.empty(), Optional.empty());
    }

    private static JobRun success(String time) {
        return new JobRun(1, "a", "a", at(time), at(time), 0L, "exited", 0, false, Optional.empty());
    }

    private static Instant at(String time) {
        return Instant.parse("2026-" + time + "Z");
    }
}
