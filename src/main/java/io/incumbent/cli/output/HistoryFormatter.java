package io.incumbent.cli.output;

import static io.incumbent.cli.output.JsonFields.NONE;
import static io.incumbent.cli.output.JsonFields.text;
import static io.incumbent.cli.output.JsonFields.time;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.DurationText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;

/** Formats past terms, outages and the runs of a job as text for operators. */
public final class HistoryFormatter {

    private HistoryFormatter() {}

    public static String history(JsonNode response) {
        var table = new TextTable("TERM", "INSTANCE", "STARTED", "DURATION", "REASON", "DETAIL");
        for (var entry : response.path("history")) {
            table.addRow(entry.hasNonNull("run") ? runRow(entry) : historyRow(entry));
        }
        return table.toString();
    }

    private static String[] historyRow(JsonNode entry) {
        var term = text(entry, "term");
        var outage = entry.path("outage");
        var started = time(outage.has("from") ? outage : entry, "from");
        var duration = duration(entry);
        if (text(entry, "kind").equals("gap")) {
            var label = entry.path("idle").asBoolean() ? "(idle)" : "(no leader)";
            return new String[] {term, label, started, duration, text(entry, "cause"), text(outage, "description")};
        }
        var instance = text(entry, "instance");
        return new String[] {term, instance, started, duration, text(entry, "whyLost"), lostDetail(entry)};
    }

    /** The note about work that stopped late precedes the detail, because a terminal may truncate the line. */
    private static String lostDetail(JsonNode entry) {
        var detail = text(entry, "lostDetail");
        return entry.path("workOverran").asBoolean()
                ? "work did not stop in time" + (detail.equals(NONE) ? "" : "; " + detail)
                : detail;
    }

    private static String[] runRow(JsonNode entry) {
        var run = entry.path("run");
        return new String[] {
            text(entry, "term"),
            text(entry, "instance"),
            time(run, "startedAt"),
            runDuration(run),
            text(entry, "whyLost"),
            runResult(run)
        };
    }

    private static String duration(JsonNode entry) {
        var outageMillis = entry.path("outage").path("millis");
        return outageMillis.isNumber()
                ? outageDuration(outageMillis.asLong())
                : DurationText.of(JsonFields.seconds(entry, "seconds"));
    }

    /** Formats an outage exactly like {@code formatDuration} in the web UI, including JavaScript's rounding. */
    public static String outageDuration(long millis) {
        var duration = Duration.ofMillis(millis);
        if (duration.toMinutes() > 0) {
            return DurationText.of(duration);
        }
        var seconds = new BigDecimal(Math.max(0.01, millis / 1000.0));
        return seconds.setScale(millis < 1000 ? 2 : 1, RoundingMode.HALF_UP) + " s";
    }

    /** Formats the recent runs of a job, followed by a blank line. Returns nothing if there are none. */
    static String runs(JsonNode runs) {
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

    /** The host comes last, because a terminal may truncate the line. */
    public static String runResult(JsonNode run) {
        var result = switch (text(run, "outcome")) {
            case "exited" -> "exit code " + text(run, "exitCode");
            case "unknown" -> "unknown outcome";
            default -> outcome(run) + (run.hasNonNull("exitCode") ? " (" + text(run, "exitCode") + ")" : "");
        };
        return result + leftovers(run) + " on " + text(run, "hostname");
    }

    static String runDuration(JsonNode run) {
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
}
