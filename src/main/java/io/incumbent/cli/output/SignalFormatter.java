package io.incumbent.cli.output;

import static io.incumbent.cli.output.JsonFields.elapsedSince;
import static io.incumbent.cli.output.JsonFields.text;
import static io.incumbent.cli.output.JsonFields.time;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.signal.TraceContext;
import java.util.List;

/** Formats signals and queue statistics as text for operators. */
public final class SignalFormatter {

    private SignalFormatter() {}

    public static String list(JsonNode page) {
        var table = new TextTable("ID", "STATUS", "ATTEMPT", "SOURCE", "AGE", "KEY", "DETAIL");
        for (var entry : page.path("signals")) {
            table.addRow(
                    text(entry, "id"),
                    text(entry, "status"),
                    text(entry, "attempt"),
                    text(entry, "source"),
                    elapsedSince(entry, "receivedAt"),
                    text(entry, "key"),
                    text(entry, "detail"));
        }
        return table.toString();
    }

    public static String details(JsonNode signal) {
        var result = new TextTable("ID:", text(signal, "id"))
                .addRow("Status:", text(signal, "status"))
                .addRow("Source:", text(signal, "source"))
                .addRow("Key:", text(signal, "key"))
                .addRow("Ordering key:", text(signal, "orderingKey"))
                .addRow("Received:", time(signal, "receivedAt") + " by " + text(signal, "receivedBy"))
                .addRow("Due:", time(signal, "dueAt"))
                .addRow("Finished:", time(signal, "finishedAt"))
                .addRow("Detail:", text(signal, "detail"))
                .addRow("Content type:", text(signal, "contentType"))
                .addRow("Trace ID:", traceId(signal))
                .render(/* fitTerminal= */ false);
        if (!signal.path("attempts").isEmpty()) {
            var attempts = new TextTable("ATTEMPT", "STARTED", "BY", "OUTCOME", "DETAIL");
            for (var attempt : signal.path("attempts")) {
                attempts.addRow(
                        text(attempt, "attempt"),
                        time(attempt, "from"),
                        text(attempt, "by"),
                        text(attempt, "outcome"),
                        text(attempt, "detail"));
            }
            result += System.lineSeparator() + attempts;
        }
        return result + body(signal);
    }

    private static String traceId(JsonNode signal) {
        return TraceContext.of(List.of(text(signal, "traceparent")), List.of())
                .map(TraceContext::traceId)
                .orElse(JsonFields.NONE);
    }

    /** The body is untrusted, and could contain terminal escape sequences. */
    private static String body(JsonNode signal) {
        return signal.hasNonNull("body")
                ? "%nBody:%n%s%n".formatted(LogText.oneLine(signal.path("body").toString()))
                : "%nBody (Base64):%n%s%n".formatted(LogText.oneLine(text(signal, "bodyBase64")));
    }

    public static String pauses(JsonNode pauses) {
        var table = new TextTable("PAUSED SOURCE", "SINCE", "REASON");
        for (var pause : pauses) {
            table.addRow(
                    pause.hasNonNull("source") ? text(pause, "source") : "(all)",
                    time(pause, "since"),
                    text(pause, "reason"));
        }
        return pauses.isEmpty() ? "Delivery is not paused." + System.lineSeparator() : table.toString();
    }

    /** Formats the deliveries in the status. Returns nothing for a group without dead letters or waiting signals. */
    static String deliveries(JsonNode deliveries) {
        int dead = deliveries.path("dead").asInt();
        var oldest = JsonFields.seconds(deliveries, "oldestWaitingSeconds");
        var text = "";
        if (dead > 0) {
            text += "Dead letters: %d%s%n".formatted(dead, dead >= QueueCounts.MAX_COUNT ? " or more" : "");
        }
        if (oldest.isPositive()) {
            text += "Oldest waiting signal: %s%n".formatted(DurationText.of(oldest));
        }
        return text;
    }

    /** Formats the rejected webhooks, followed by a blank line. Returns nothing if there are none. */
    static String rejected(JsonNode entries) {
        var table = new TextTable("SOURCE", "REASON", "COUNT", "FIRST", "LAST");
        for (var entry : entries) {
            table.addRow(
                    text(entry, "source"),
                    text(entry, "reason"),
                    text(entry, "count"),
                    time(entry, "firstAt"),
                    time(entry, "lastAt"));
        }
        return entries.isEmpty() ? "" : "Rejected webhooks:%n%s%n".formatted(table);
    }

    public static String queue(JsonNode counts) {
        var oldestDue = JsonFields.seconds(counts, "oldestDueSeconds");
        return new TextTable("QUEUED", "PROCESSING", "FAILED", "DEAD", "HELD", "EXPIRED CLAIMS", "OLDEST DUE")
                .addRow(
                        text(counts, "queued"),
                        text(counts, "processing"),
                        text(counts, "failed"),
                        text(counts, "dead"),
                        text(counts, "held"),
                        text(counts, "expiredClaims"),
                        oldestDue.isPositive() ? DurationText.of(oldestDue) : JsonFields.NONE)
                .toString();
    }
}
