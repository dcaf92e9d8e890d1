package io.incumbent.platform.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the lazy computation for regular days with one that resolves every local minute. */
class CronTimesTest {

    private static final List<String> EXPRESSIONS =
            List.of("*/20 * * * *", "0 0 * * *", "59 23 * * *", "15,45 0-3,23 * * *", "*/30 0,2,23 * * *");

    /** Reaches beyond the days around a change, so that both computations and their boundaries are covered. */
    private static final Duration MARGIN = Duration.ofDays(5);

    private static final Duration STEP = Duration.ofMinutes(173).plusMillis(500);

    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, 2026-03-29",
        "Europe/Berlin, 2026-10-25",
        "Australia/Lord_Howe, 2026-04-05", // Half an hour
        "Australia/Lord_Howe, 2026-10-04",
        "Antarctica/Troll, 2026-10-25", // Two hours
        "Pacific/Chatham, 2026-09-27", // At 2:45
        "America/Havana, 2026-03-08", // Skips midnight
        "America/Havana, 2026-11-01", // Repeats midnight
        "America/Santiago, 2026-04-05", // Repeats the last hour of a day
        "America/Nuuk, 2026-03-29", // Skips the last hour of a day
        "America/St_Johns, 2026-11-01",
        "Pacific/Apia, 2011-12-30", // Skips a day
        "Africa/Monrovia, 1972-01-07", // From an offset with seconds
        "Pacific/Kiritimati, 2026-01-01",
        "UTC-00:00:10, 2026-01-01"
    })
    void equalsExhaustiveComputationInBothDirections(ZoneId zone, LocalDate change) {
        var center = change.atStartOfDay(zone).toInstant();
        for (var expression : EXPRESSIONS) {
            var times = CronTimes.parse(expression, zone);
            var expected = allOccurrences(times, change.minusDays(10), change.plusDays(10));
            var starts = new TreeSet<Instant>();
            for (var time = center.minus(MARGIN); time.isBefore(center.plus(MARGIN)); time = time.plus(STEP)) {
                starts.add(time);
            }
            for (var time : expected.subSet(center.minus(MARGIN), center.plus(MARGIN))) {
                starts.addAll(List.of(time.minusNanos(1), time, time.plusNanos(1)));
            }

            for (var start : starts) {
                assertThat(times.next(start).orElseThrow())
                        .as("%s after %s", expression, start)
                        .isEqualTo(expected.higher(start));
                assertThat(times.occurrencesUpTo(start).limit(3).toList())
                        .as("%s up to %s", expression, start)
                        .isEqualTo(expected.headSet(start, true).descendingSet().stream()
                                .limit(3)
                                .toList());
            }
        }
    }

    private static NavigableSet<Instant> allOccurrences(CronTimes times, LocalDate from, LocalDate to) {
        var rules = times.zone().getRules();
        var occurrences = new TreeSet<Instant>();
        for (long minute = 0; minute < ChronoUnit.DAYS.between(from, to) * 24 * 60; minute++) {
            var time = from.atStartOfDay().plusMinutes(minute);
            if (!times.hours().get(time.getHour()) || !times.minutes().get(time.getMinute())) {
                continue;
            }
            var offsets = rules.getValidOffsets(time);
            if (times.hasWildcardTime()) {
                offsets.forEach(offset -> occurrences.add(time.toInstant(offset)));
            } else {
                var gap = rules.getTransition(time);
                occurrences.add(offsets.isEmpty() ? gap.getInstant() : time.toInstant(offsets.getFirst()));
            }
        }
        return occurrences;
    }
}
