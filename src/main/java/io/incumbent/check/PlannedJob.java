package io.incumbent.check;

import io.incumbent.run.crontab.CronJob;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A job of a crontab with its next scheduled times. It omits the command, which can contain secrets. */
public record PlannedJob(String name, int line, String schedule, ZoneId timeZone, List<Instant> nextRuns) {

    private static final int RUNS = 3;
    private static final DateTimeFormatter LOCAL_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT);

    static PlannedJob of(CronJob job, Instant now) {
        var schedule = job.schedule();
        var runs =
                Stream.iterate(schedule.next(now), schedule::next).limit(RUNS).toList();
        return new PlannedJob(
                job.name(), job.line(), schedule.expression(), schedule.times().zone(), runs);
    }

    static String toText(List<PlannedJob> jobs) {
        if (jobs.isEmpty()) {
            return "  (none)\n";
        }
        int width = Stream.concat(Stream.of("NAME"), jobs.stream().map(PlannedJob::name))
                .mapToInt(String::length)
                .max()
                .orElseThrow();
        var row = "  %-" + width + "s  %4s  %s\n";
        return jobs.stream()
                .map(job -> row.formatted(job.name, job.line, job.localRuns()))
                .collect(Collectors.joining("", row.formatted("NAME", "LINE", "NEXT RUNS"), ""));
    }

    private String localRuns() {
        return nextRuns.stream()
                .map(LOCAL_TIME.withZone(timeZone)::format)
                .collect(Collectors.joining(", ", "", " (" + timeZone.getId() + ")"));
    }

    JsonObject toJson() {
        return new JsonObject()
                .put("name", name)
                .put("line", line)
                .put("schedule", schedule)
                .put("timeZone", timeZone.getId())
                .put(
                        "nextRuns",
                        new JsonArray(nextRuns.stream().map(Instant::toString).toList()));
    }
}
