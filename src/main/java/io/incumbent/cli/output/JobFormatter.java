package io.incumbent.cli.output;

import static io.incumbent.cli.output.JsonFields.NONE;
import static io.incumbent.cli.output.JsonFields.text;
import static io.incumbent.cli.output.JsonFields.time;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.ResultCode;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.ArrayUtils;

/** Formats jobs and their runs as text for operators. */
public final class JobFormatter {

    private JobFormatter() {}

    /** Returns the distinct groups of a list of jobs or runs. */
    public static List<String> groups(JsonNode entries) {
        return entries.valueStream()
                .map(entry -> text(entry, "group"))
                .distinct()
                .toList();
    }

    public static boolean hasResult(JsonNode run, ResultCode expected) {
        return text(run, "result").equals(expected.code());
    }

    public static String runs(JsonNode runs) {
        if (runs.isEmpty()) {
            return "No runs were found." + System.lineSeparator();
        }
        return table(
                runs,
                List.of("ID", "JOB", "DUE", "HOST", "DURATION", "RESULT"),
                run -> List.of(
                        text(run, "id"),
                        text(run, "job"),
                        time(run, "dueAt"),
                        text(run, "hostname"),
                        HistoryFormatter.runDuration(run),
                        result(run)));
    }

    public static String jobs(JsonNode jobs) {
        if (jobs.isEmpty()) {
            return "No crontab jobs are loaded. For the jobs of 'incumbent run --once', use 'incumbent groups'."
                    + System.lineSeparator();
        }
        return table(
                jobs,
                List.of("JOB", "SCHEDULE", "NEXT RUN", "LAST RUN", "STATE"),
                job -> List.of(
                        text(job, "name"), text(job, "schedule"), time(job, "nextRunAt"), lastRun(job), state(job)));
    }

    /** If the entries are from several groups, the group is the second column. The first is a command's argument. */
    private static String table(JsonNode entries, List<String> headers, Function<JsonNode, List<String>> cells) {
        boolean showsGroup = groups(entries).size() > 1;
        BiFunction<List<String>, String, String[]> row = (values, group) -> {
            var all = values.toArray(String[]::new);
            return showsGroup ? ArrayUtils.insert(1, all, group) : all;
        };
        var table = new TextTable(row.apply(headers, "GROUP"));
        entries.forEach(entry -> table.addRow(row.apply(cells.apply(entry), text(entry, "group"))));
        return table.toString();
    }

    /** The cause comes last, because a terminal may truncate the line. */
    private static String result(JsonNode run) {
        var notes = new StringJoiner(", ", " (", ")").setEmptyValue("");
        if (hasResult(run, ResultCode.FAILED) && run.hasNonNull("exitCode")) {
            notes.add("exit code " + text(run, "exitCode"));
        }
        if (run.path("manual").asBoolean()) {
            notes.add("manual");
        }
        var unexplained = hasResult(run, ResultCode.UNKNOWN) ? ": its term ended before a result was recorded" : "";
        return resultName(run) + notes + (run.hasNonNull("detail") ? ": " + text(run, "detail") : unexplained);
    }

    private static String resultName(JsonNode run) {
        return text(run, "result").replace('_', ' ');
    }

    private static String lastRun(JsonNode job) {
        var run = job.path("lastRun");
        return run.isObject() ? "%s, %s ago".formatted(resultName(run), JsonFields.elapsedSince(run, "dueAt")) : NONE;
    }

    private static String state(JsonNode job) {
        var suspension = job.path("suspension");
        if (suspension.isObject()) {
            var until = suspension.hasNonNull("until") ? " until " + time(suspension, "until") : "";
            return "suspended%s: %s".formatted(until, text(suspension, "reason"));
        }
        var problems = Stream.of("failed", "overdue")
                .filter(problem -> job.path(problem).asBoolean())
                .toList();
        if (problems.equals(List.of("failed")) && hasResult(job.path("lastRun"), ResultCode.SUCCEEDED)) {
            return "failed: a recent run was missed or interrupted";
        }
        return problems.isEmpty() ? "ok" : String.join(", ", problems);
    }

    /** Formats the field {@code jobs} of a status, as in "8 jobs, 1 failed". */
    public static String counts(JsonNode counts) {
        int total = counts.path("total").asInt();
        return Stream.of("failed", "overdue", "suspended")
                .filter(state -> counts.path(state).asInt() > 0)
                .map(state -> ", " + text(counts, state) + " " + state)
                .collect(Collectors.joining("", total + (total == 1 ? " job" : " jobs"), ""));
    }

    /** Describes a run in one line, without a line break. */
    public static String summary(JsonNode run) {
        var summary = new StringBuilder(run.hasNonNull("id") ? "Run " + text(run, "id") : "Run")
                .append(" of %s in group %s".formatted(text(run, "job"), text(run, "group")))
                .append(", due " + time(run, "dueAt"));
        if (run.hasNonNull("hostname")) {
            summary.append(", on " + text(run, "hostname"));
        }
        if (run.hasNonNull("millis")) {
            summary.append(", " + HistoryFormatter.runDuration(run));
        }
        return LogText.oneLine(summary + ": " + result(run));
    }

    /** Explains why the document of {@code GET /runs/{id}/output} has no output, or only a part of it. */
    public static Optional<String> outputNotice(JsonNode document) {
        var output = document.path("output");
        if (!output.isTextual()) {
            return Optional.of(LogText.oneLine(whyNoOutput(document.path("run"))));
        }
        long omitted = document.path("omittedBytes").asLong();
        if (omitted > 0) {
            return Optional.of(
                    "only the end of the output is stored. The first %d bytes are omitted.".formatted(omitted));
        }
        return output.asText().isEmpty() ? Optional.of("the job printed nothing.") : Optional.empty();
    }

    private static String whyNoOutput(JsonNode run) {
        var host = text(run, "hostname");
        if (hasResult(run, ResultCode.QUEUED)) {
            return "a schedule has no output. To see its signals, use 'incumbent signals'.";
        }
        if (!run.hasNonNull("startedAt")) {
            return hasResult(run, ResultCode.PENDING)
                    ? "there is no output yet, because the run is waiting for the leader."
                    : "there is no output, because the job did not start.";
        }
        if (!run.hasNonNull("id")) {
            return "'incumbent run --once' stores no output. Check the scheduler that started it on %s."
                    .formatted(host);
        }
        String cause;
        if (hasResult(run, ResultCode.RUNNING)) {
            cause = "the output is stored when the run ends.";
        } else if (run.path("hasOutput").asBoolean()) {
            cause = "the output is no longer stored.";
        } else if (run.hasNonNull("endedAt")) {
            cause = "no output was stored for this run.";
        } else {
            cause = "the leader was lost before it stored the output.";
        }
        return cause + " Check the log of 'incumbent cron' on %s.".formatted(host);
    }

    /** Formats the response to an operator command, with a line break. */
    public static String confirmation(JobAction action, JsonNode response) {
        var job = response.path("job");
        var name = text(job, "name");
        var suspension = job.path("suspension");
        var until = suspension.hasNonNull("until") ? time(suspension, "until") : "you resume it";
        var sentences = switch (action) {
            case RUN ->
                "Requested run %2$s of %1$s, which the leader will start. For the result, use 'incumbent logs %2$s'."
                        .formatted(name, text(response.path("run"), "id"));
            case SUSPEND ->
                "Job %s is suspended until %s.".formatted(name, until)
                        + (hasResult(job.path("lastRun"), ResultCode.RUNNING) ? " Its current run continues." : "");
            case RESUME -> "Job %s is active. Its next run is due at %s.".formatted(name, time(job, "nextRunAt"));
        };
        return LogText.oneLine(sentences) + System.lineSeparator();
    }
}
