package io.incumbent.check;

import io.incumbent.check.Result.Status;
import io.incumbent.platform.logging.LogText;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The output of {@code incumbent check}. Secrets are redacted in both formats.
 *
 * @param jobs the jobs of the crontab, or empty if none was checked
 */
public record Report(List<Setting> settings, List<Result> results, Optional<List<PlannedJob>> jobs) {

    public Report(List<Setting> settings, List<Result> results) {
        this(settings, results, Optional.empty());
    }

    /** Returns 1 if a check failed, and 0 otherwise. */
    public int exitCode() {
        return count(Status.FAILED) > 0 ? 1 : 0;
    }

    public String toText() {
        var text = new StringBuilder("Settings:\n");
        for (var setting : settings) {
            var value = setting.value().map(LogText::oneLine).map("="::concat).orElse(" is not set");
            text.append("  %s%s (%s)\n".formatted(setting.key(), value, setting.origin()));
        }
        text.append(settings.isEmpty() ? "  (none)\n" : "");
        jobs.ifPresent(list -> text.append("\nJobs:\n").append(PlannedJob.toText(list)));
        text.append("\nChecks:\n");
        int width = results.stream()
                .mapToInt(result -> result.name().length())
                .max()
                .orElse(1);
        var row = "  %-7s  %-" + width + "s  %s\n";
        for (var result : results) {
            text.append(row.formatted(result.status().code(), result.name(), clean(result.message())));
            result.fix().ifPresent(fix -> text.append(row.formatted("", "", "Fix: " + clean(fix))));
        }
        var summary = Stream.of(Status.values())
                .map(status -> status.code() + ": " + count(status))
                .collect(Collectors.joining(", "));
        return text.append("\n").append(summary).append("\n").toString();
    }

    public JsonObject toJson() {
        var checks = new JsonArray();
        results.forEach(result -> checks.add(new JsonObject()
                .put("name", result.name())
                .put("status", result.status().code())
                .put("message", clean(result.message()))
                .put("fix", result.fix().map(Report::clean).orElse(null))));
        var values = new JsonArray();
        settings.forEach(setting -> values.add(new JsonObject()
                .put("key", setting.key())
                .put("value", setting.value().orElse(null))
                .put("origin", setting.origin())));
        var worst = Stream.of(Status.FAILED, Status.WARNING)
                .filter(status -> count(status) > 0)
                .findFirst()
                .orElse(Status.OK);
        var json = new JsonObject()
                .put("status", worst.code())
                .put("checks", checks)
                .put("settings", values);
        jobs.ifPresent(list -> json.put(
                "jobs", new JsonArray(list.stream().map(PlannedJob::toJson).toList())));
        return json;
    }

    private long count(Status status) {
        return results.stream().filter(result -> result.status() == status).count();
    }

    /** Messages can quote a server's response, so they are sanitized as well as redacted. */
    private static String clean(String text) {
        return LogText.oneLine(Redaction.text(text));
    }
}
