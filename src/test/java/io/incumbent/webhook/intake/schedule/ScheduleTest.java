package io.incumbent.webhook.intake.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.time.Deadline;
import io.incumbent.schedule.Task;
import io.incumbent.schedule.Task.CatchUp;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests cron parsing and the calculation of due occurrences. */
class ScheduleTest {

    /**
     * Covers daylight saving time in Berlin, where the hour from 02:00 to 03:00 is skipped on 2026-03-29 and repeated
     * on 2026-10-25.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 6 * * MON-FRI | 2026-12-24 | 4 | 24T06:00+01:00 25T06:00+01:00",
                "0 6 ? 12 fri-sun,2 | 2026-12-01 | 6 | 01T06:00+01:00 04T06:00+01:00 05T06:00+01:00 06T06:00+01:00",
                "0 6 * * SUN-THU | 2026-11-06 | 4 | 08T06:00+01:00 09T06:00+01:00",
                "5/20 6-8/2 1 * ? | 2026-12-01 | 9 | 01T06:05+01:00 01T06:25+01:00 01T06:45+01:00"
                        + " 01T08:05+01:00 01T08:25+01:00 01T08:45+01:00",
                "30 2 * * *      | 2026-03-28 | 3 | 28T02:30+01:00 29T03:00+02:00 30T02:30+02:00",
                "0,30 2,3 * * *  | 2026-03-29 | 1 | 29T03:00+02:00 29T03:30+02:00",
                "*/30 1-3 * * *  | 2026-03-29 | 1 | 29T01:00+01:00 29T01:30+01:00 29T03:00+02:00 29T03:30+02:00",
                "30 */2 * * *    | 2026-03-29 | 1 | 29T00:30+01:00 29T04:30+02:00 29T06:30+02:00"
                        + " 29T08:30+02:00 29T10:30+02:00"
                        + " 29T12:30+02:00 29T14:30+02:00 29T16:30+02:00 29T18:30+02:00 29T20:30+02:00 29T22:30+02:00",
                "30 2 * * *      | 2026-10-24 | 3 | 24T02:30+02:00 25T02:30+02:00 26T02:30+01:00",
                "*/30 1-3 * * *  | 2026-10-25 | 1 | 25T01:00+02:00 25T01:30+02:00 25T02:00+02:00 25T02:30+02:00"
                        + " 25T02:00+01:00 25T02:30+01:00 25T03:00+01:00 25T03:30+01:00",
                "0 0 13 * 5      | 2026-11-12 | 9 | 13T00:00+01:00 20T00:00+01:00",
                "0 0 1 * 7       | 2026-11-28 | 5 | 29T00:00+01:00 01T00:00+01:00",
                "0 9 1-7 * */7   | 2026-11-01 | 36 | 01T09:00+01:00 06T09:00+01:00",
                "0 3 */2 * 1     | 2026-11-01 | 30 | 09T03:00+01:00 23T03:00+01:00"
            })
    void firesAtSameTimesAsCron(String cron, String day, int days, String expected) {
        var zone = ZoneId.of("Europe/Berlin");
        var from = Instant.parse(day + "T12:00:00Z").atZone(zone).toLocalDate().atStartOfDay(zone);

        var schedule = schedule(cron, "all").schedule();
        var times = Stream.iterate(schedule.next(from.toInstant().minusNanos(1)), schedule::next)
                .takeWhile(time -> time.isBefore(from.plusDays(days).toInstant()))
                .toList();

        assertThat(times.stream()
                        .map(time ->
                                time.atZone(zone).toOffsetDateTime().toString().substring(8)))
                .containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "@hourly, 0 * * * *",
        "@daily, 0 0 * * *",
        "@midnight, 0 0 * * *",
        "@weekly, 0 0 * * SUN",
        "@monthly, 0 0 1 * *",
        "@yearly, 0 0 1 JAN *",
        "@annually, 0 0 1 JAN *"
    })
    void macroIsEquivalentToFiveFieldExpression(String macro, String fields) {
        assertThat(schedule(macro, "all").schedule().times())
                .isEqualTo(schedule(fields, "all").schedule().times());
    }

    @Test
    void missedPolicySelectsWhichRunsStartLate() {
        assertThat(schedule("@daily", "skip").catchUp()).isEqualTo(new CatchUp.WithinTerm());
        assertThat(schedule("@daily", "once").catchUp()).isEqualTo(new CatchUp.Latest(Deadline.MAX_DELAY));
        assertThat(schedule("@daily", "all").catchUp()).isEqualTo(new CatchUp.All());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 25 * * *    | UTC    | cron is '0 25 * * *', which is not a valid cron expression: the hour is '25',"
                        + " but it must be from 0 to 23. The fields are minute, hour, day of"
                        + " month, month and day of week, for example 0 6 * * MON-FRI.",
                "0 22-2 * * *  | UTC    | the hour is '2', but it must be from 22 to 23.",
                "*/0 * * * *   | UTC    | the step is '0', but it must be from 1 to 59.",
                "0 ? * * *     | UTC    | the hour is '?', but it must be from 0 to 23.",
                "0 0 L * *     | UTC    | the day of month is 'L', but it must be from 1 to 31.",
                "0 0 * * 1,    | UTC    | the day of week is '', but it must be from 0"
                        + " to 7 or one of SUN, MON, TUE, WED, THU, FRI, SAT, SUN.",
                "0 0 * * FRI-2 | UTC    | the day of week is '2', but it must be from 5 to 7 or one of FRI, SAT, SUN.",
                "0 6 * *       | UTC    | expected five fields or one of @annually,",
                "@reboot       | UTC    | expected five fields or one of @annually,"
                        + " @daily, @hourly, @midnight, @monthly, @weekly, @yearly.",
                "0 0 30 2 *    | UTC    | the expression does not match any date",
                "0 6 * * *     | Berlin | zone is 'Berlin', but it must be a time zone name, for example Europe/Berlin"
            })
    void rejectsInvalidSchedule(String cron, String zone, String message) {
        assertThatThrownBy(() -> schedule(Map.of("cron", cron, "zone", zone)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("incumbent.schedules.report.")
                .hasMessageContaining(message);
    }

    private static Task schedule(String cron, String missedPolicy) {
        return schedule(Map.of("cron", cron, "zone", "Europe/Berlin", "missed", missedPolicy));
    }

    private static Task schedule(Map<String, String> settings) {
        var values = new HashMap<String, String>();
        settings.forEach((key, value) -> values.put("incumbent.schedules.report." + key, value));
        var config = TestConfig.of(SchedulesConfig.class, values).all();
        return Schedule.of("report", Objects.requireNonNull(config.get("report")), /* maxStarts= */ 1);
    }
}
