package io.incumbent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Formats the JSON responses of an instance as text for operators. */
final class ResponseFormatter {

    static final String NONE = "-";
    private static final String STANDBY = "standby";

    private ResponseFormatter() {}

    /** Formats the verdict of the status model, followed by a blank line. Returns nothing if there is no model. */
    static String summary(JsonNode model) {
        var lines = line("", model.path("title"))
                + line("", model.path("reason"))
                + line("Action: ", model.path("action"))
                + line("Runbook: ", model.path("runbookUrl"))
                + line("Group: ", model.path("group"))
                + termLine(model.path("leader"))
                + workLine(model.path("work").path("state"))
                + jobLine(model.path("job"))
                + rideThroughLine(model.path("rideThrough"))
                + outageLine(model.path("outage"))
                + SignalFormatter.deliveries(model.path("deliveries"));
        return lines.isEmpty()
                ? ""
                : lines
                        + System.lineSeparator()
                        + SignalFormatter.rejected(model.path("deliveries").path("rejected"))
                        + runs(model.path("runs"))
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

    /** Formats the recent runs of a job, followed by a blank line. Returns nothing if there are none. */
    private static String runs(JsonNode runs) {
        var table = new TextTable("HOST", "STARTED", "DURATION", "OUTCOME", "EXIT CODE");
        for (var run : runs) {
            table.addRow(
                    text(run, "hostname"),
                    time(run, "startedAt"),
                    runDuration(run),
                    outcome(run) + leftovers(run),
                    text(run, "exitCode"));
        }
        return runs.isEmpty() ? "" : "Recent runs:%n%s%n".formatted(table);
    }

    private static String runDuration(JsonNode run) {
        return run.hasNonNull("millis")
                ? DurationText.of(Duration.ofMillis(run.path("millis").asLong()))
                : NONE;
    }

    private static String leftovers(JsonNode run) {
        return run.path("leftoversKilled").asBoolean() ? " (remaining processes killed)" : "";
    }

    private static String outcome(JsonNode run) {
        return text(run, "outcome").replace('_', ' ');
    }

    static String groupLine(String group) {
        return "Group: " + LogText.oneLine(group) + System.lineSeparator();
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
                        outageDuration(outage.path("millis").asLong()),
                        time(outage, "from"),
                        LogText.oneLine(text(outage, "description")));
    }

    private static String line(String label, JsonNode value) {
        return value.isTextual() && !value.asText().isBlank()
                ? label + LogText.oneLine(value.asText()) + System.lineSeparator()
                : "";
    }

    /** Formats the responses to {@code GET /leadership}, one row for each instance that was queried. */
    static String views(List<JsonNode> responses) {
        var table = new TextTable("INSTANCE", "ROLE", "LEADER", "TERM", "PAUSED", "WAITING FOR");
        for (var state : responses) {
            table.addRow(
                    text(state, "instance"),
                    reportedRole(state),
                    text(state.path("leader"), "instance"),
                    text(state.path("leader"), "term"),
                    pauseStatus(state.path("pause")),
                    text(state.path("waitingFor"), "detail"));
        }
        return table.toString();
    }

    private static String pauseStatus(JsonNode pause) {
        if (!pause.isObject()) {
            return "no";
        }
        var reasonSuffix = pause.path("reason").isTextual() ? ": " + text(pause, "reason") : "";
        return "for " + elapsedSince(pause, "since") + reasonSuffix;
    }

    static String leaderSummary(JsonNode result) {
        return text(result, "leader").equals(NONE)
                ? "There is no leader." + System.lineSeparator()
                : "%s is the leader (term %s).%n"
                        .formatted(LogText.oneLine(text(result, "leader")), text(result, "term"));
    }

    static String history(JsonNode response) {
        var table = new TextTable("TERM", "INSTANCE", "STARTED", "DURATION", "REASON", "DETAIL");
        for (var entry : response.path("history")) {
            table.addRow(entry.hasNonNull("run") ? runRow(entry, entry.path("run")) : historyRow(entry));
        }
        return table.toString();
    }

    private static String[] historyRow(JsonNode entry) {
        boolean isGap = text(entry, "kind").equals("gap");
        var gapLabel = entry.path("idle").asBoolean() ? "(idle)" : "(no leader)";
        return new String[] {
            text(entry, "term"),
            isGap ? gapLabel : text(entry, "instance"),
            time(entry.path("outage").has("from") ? entry.path("outage") : entry, "from"),
            duration(entry),
            text(entry, isGap ? "cause" : "whyLost"),
            isGap ? text(entry.path("outage"), "description") : lostDetail(entry)
        };
    }

    /** An overrun comes first, because a terminal may truncate the line. */
    private static String lostDetail(JsonNode entry) {
        var detail = text(entry, "lostDetail");
        return entry.path("workOverran").asBoolean()
                ? "work did not stop in time" + (detail.equals(NONE) ? "" : "; " + detail)
                : detail;
    }

    /** The host comes last, because a terminal may truncate the line. */
    static String runResult(JsonNode run) {
        var result =
                switch (text(run, "outcome")) {
                    case "exited" -> "exit code " + text(run, "exitCode");
                    case "unknown" -> "unknown outcome";
                    default -> outcome(run) + (run.hasNonNull("exitCode") ? " (" + text(run, "exitCode") + ")" : "");
                };
        return result + leftovers(run) + " on " + text(run, "hostname");
    }

    private static String[] runRow(JsonNode entry, JsonNode run) {
        return new String[] {
            text(entry, "term"),
            text(entry, "instance"),
            time(run, "startedAt"),
            runDuration(run),
            text(entry, "whyLost"),
            runResult(run)
        };
    }

    private static String duration(JsonNode historyEntry) {
        var outageMillis = historyEntry.path("outage").path("millis");
        return outageMillis.isNumber()
                ? outageDuration(outageMillis.asLong())
                : DurationText.of(Duration.ofMillis(
                        Math.round(historyEntry.path("seconds").asDouble() * 1000)));
    }

    /** Formats an outage exactly like {@code formatDuration} in the web UI, including JavaScript's rounding. */
    static String outageDuration(long millis) {
        var duration = Duration.ofMillis(millis);
        if (duration.toMinutes() > 0) {
            return DurationText.of(duration);
        }
        var seconds = new BigDecimal(Math.max(0.01, millis / 1000.0));
        return seconds.setScale(millis < 1000 ? 2 : 1, RoundingMode.HALF_UP) + " s";
    }

    static String instances(JsonNode response) {
        var table = new TextTable("INSTANCE", "ROLE", "LAST HEARTBEAT", "CAN TAKE OVER", "VERSION", "PRIORITY");
        for (var entry : response) {
            boolean isLeader = entry.path("leader").asBoolean();
            table.addRow(
                    text(entry, "instance"),
                    role(entry),
                    "%d s ago".formatted(entry.path("secondsSinceHeartbeat").asLong()),
                    takeOverStatus(entry, isLeader),
                    text(entry, "version"),
                    String.valueOf(entry.path("priority").asInt(0))); // An older server has no priorities.
        }
        return table.toString();
    }

    private static String takeOverStatus(JsonNode instance, boolean isLeader) {
        if (instance.path("mayTakeOver").asBoolean()) {
            return "yes";
        }
        return isLeader ? NONE : "no";
    }

    /** Returns the role of an instance. An older server does not compute it, so it is derived from other fields. */
    static String role(JsonNode instance) {
        var role = instance.hasNonNull("roleLabel")
                ? text(instance, "roleLabel").toLowerCase(Locale.ROOT)
                : derivedRole(instance);
        return role.equals("leader") ? role + cordonedSuffix(instance) : role;
    }

    private static String derivedRole(JsonNode instance) {
        if (instance.path("leader").asBoolean()) {
            return "leader";
        }
        var candidacy = text(instance, "candidacy");
        if (instance.path("stale").asBoolean()) {
            return candidacy.equals("draining") ? "stopped" : "no heartbeat";
        }
        return candidacy.equals("standing") ? STANDBY : candidacy;
    }

    /** Returns the role from a {@code GET /leadership} response. The API's "follower" is displayed as "standby". */
    private static String reportedRole(JsonNode leadership) {
        var role = text(leadership, "role");
        return role.equals("follower") ? STANDBY : role;
    }

    /** Returns the suffix for the role of a cordoned leader, which remains the leader despite the cordon. */
    private static String cordonedSuffix(JsonNode leader) {
        return text(leader, "candidacy").equals("cordoned") ? ", cordoned" : "";
    }

    static String elapsedSince(JsonNode node, String name) {
        try {
            var elapsed = Duration.between(Instant.parse(text(node, name)), Instant.now());
            return DurationText.of(Duration.ofSeconds(Math.max(0, elapsed.toSeconds())));
        } catch (RuntimeException e) {
            return NONE;
        }
    }

    /** Returns a timestamp without fractional seconds. */
    static String time(JsonNode node, String name) {
        return text(node, name).replaceAll("\\.\\d+", "");
    }

    static String text(JsonNode node, String name) {
        var value = node.path(name);
        return value.isMissingNode() || value.isNull() ? NONE : value.asText();
    }
}
