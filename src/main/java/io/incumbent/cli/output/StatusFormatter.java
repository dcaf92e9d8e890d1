package io.incumbent.cli.output;

import static io.incumbent.cli.output.JsonFields.text;
import static io.incumbent.cli.output.JsonFields.time;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;

/** Formats the document of {@code GET /status} as text for operators. */
public final class StatusFormatter {

    private StatusFormatter() {}

    /** Formats the group's state, rejected signals, runs and failures. Returns nothing if the document is missing. */
    public static String summary(JsonNode model) {
        var lines = line("", model.path("title"))
                + line("", model.path("reason"))
                + line("Action: ", model.path("action"))
                + line("Runbook: ", model.path("runbookUrl"))
                + line("Group: ", model.path("group"))
                + termLine(model.path("leader"))
                + workLine(model.path("work").path("state"))
                + jobLine(model.path("job"))
                + crontabLine(model.path("jobs"))
                + rideThroughLine(model.path("rideThrough"))
                + outageLine(model.path("outage"))
                + SignalFormatter.deliveries(model.path("deliveries"));
        if (lines.isEmpty()) {
            return "";
        }
        return lines
                + System.lineSeparator()
                + SignalFormatter.rejected(
                        "Rejected webhooks", model.path("deliveries").path("rejected"))
                + SignalFormatter.rejected(
                        "Failed authentication", model.path("deliveries").path("unauthenticated"))
                + HistoryFormatter.runs(model.path("runs"))
                + failures(model.path("work").path("failures"));
    }

    private static String jobLine(JsonNode job) {
        if (!job.isObject()) {
            return "";
        }
        var deadline = job.hasNonNull("overdueAt") ? " (overdue after %s)".formatted(time(job, "overdueAt")) : "";
        return "Last success: %s%s%n"
                .formatted(job.hasNonNull("lastSuccessAt") ? time(job, "lastSuccessAt") : "none", deadline);
    }

    private static String crontabLine(JsonNode counts) {
        return counts.isObject() ? "Crontab: %s%n".formatted(JobFormatter.counts(counts)) : "";
    }

    private static String rideThroughLine(JsonNode rideThrough) {
        var warning = rideThrough.hasNonNull("warning") ? ", but unsafe" : "";
        return rideThrough.path("available").asBoolean()
                ? "Ride-through: available" + warning + System.lineSeparator()
                : line("Ride-through: unavailable. ", rideThrough.path("reason"));
    }

    private static String workLine(JsonNode state) {
        return switch (state.asText()) {
            case "stopped" -> "Work: not running" + System.lineSeparator();
            case "overdue" -> "Work: stopping (overdue)" + System.lineSeparator();
            default -> line("Work: ", state);
        };
    }

    /** Formats the recent failures of the work, followed by a blank line. Returns nothing if there are none. */
    private static String failures(JsonNode failures) {
        var table = new TextTable("HOST", "FAILED", "CAUSE", "EXIT CODE", "INSTANCE");
        for (var failure : failures) {
            table.addRow(
                    text(failure, "hostname"),
                    time(failure, "failedAt"),
                    text(failure, "cause"),
                    text(failure, "exitCode"),
                    text(failure, "instance"));
        }
        return failures.isEmpty() ? "" : "Recent failures:%n%s%n".formatted(table);
    }

    private static String termLine(JsonNode leader) {
        return leader.isObject() ? "Term: %s, since %s%n".formatted(text(leader, "term"), time(leader, "since")) : "";
    }

    private static String outageLine(JsonNode outage) {
        if (!outage.isObject()) {
            return "";
        }
        return "%s outage: %s, from %s (%s)%n"
                .formatted(
                        outage.path("ongoing").asBoolean() ? "Current" : "Last",
                        HistoryFormatter.outageDuration(outage.path("millis").asLong()),
                        time(outage, "from"),
                        LogText.oneLine(text(outage, "description")));
    }

    private static String line(String label, JsonNode value) {
        return value.isTextual() && !value.asText().isBlank()
                ? label + LogText.oneLine(value.asText()) + System.lineSeparator()
                : "";
    }

    public static String groupLine(String group) {
        return "Group: %s%n".formatted(LogText.oneLine(group));
    }
}
