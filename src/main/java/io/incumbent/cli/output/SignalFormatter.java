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
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats signals and queue statistics as text for operators. */
public final class SignalFormatter {

    private SignalFormatter() {}

    public static String list(JsonNode signals) {
        var table = new TextTable("ID", "STATUS", "ATTEMPT", "SOURCE", "TYPE", "AGE", "KEY", "DETAIL");
        for (var entry : signals) {
            table.addRow(
                    text(entry, "id"),
                    text(entry, "status"),
                    text(entry, "attempt"),
                    text(entry, "source"),
                    text(entry, "eventType"),
                    elapsedSince(entry, "receivedAt"),
                    text(entry, "key"),
                    text(entry, "detail"));
        }
        return table.toString();
    }

    /** Formats the sample in the result of a dry run. Returns nothing if it is empty. */
    public static String sample(JsonNode preview) {
        var sample = preview.path("sample");
        long others = sum(preview.path("pending")) - sample.size();
        return sample.isEmpty() ? "" : list(sample) + (others > 0 ? "... and %d more%n".formatted(others) : "");
    }

    public static String count(long signals) {
        return signals + (signals == 1 ? " signal" : " signals");
    }

    /** Formats counts by status, as in "15 signals (12 COMPLETED, 3 DEAD)". */
    public static String count(JsonNode statuses) {
        var parts = statuses.propertyStream()
                .map(status -> status.getValue().asLong() + " " + LogText.oneLine(status.getKey()))
                .collect(Collectors.joining(", ", " (", ")"));
        return count(sum(statuses)) + (statuses.isEmpty() ? "" : parts);
    }

    public static long sum(JsonNode statuses) {
        return statuses.valueStream().mapToLong(JsonNode::asLong).sum();
    }

    /** Explains in one line why an operation has left signals unchanged. Returns nothing if there are none. */
    public static String left(JsonNode left) {
        var reasons = left.valueStream()
                .map(entry -> entry.path("count").asLong() + " " + LogText.oneLine(text(entry, "reason")))
                .collect(Collectors.joining(", "));
        long total = left.valueStream()
                .mapToLong(entry -> entry.path("count").asLong())
                .sum();
        return left.isEmpty() ? "" : "%s left unchanged: %s.%n".formatted(count(total), reasons);
    }

    /** @param jsonBody the text of the body, unless the signal has it in Base64 */
    public static String details(JsonNode signal, Optional<String> jsonBody) {
        var result = new TextTable("ID:", text(signal, "id"))
                .addRow("Status:", text(signal, "status"))
                .addRow("Source:", text(signal, "source"))
                .addRow("Event type:", text(signal, "eventType"))
                .addRow("Key:", text(signal, "key"))
                .addRow("Ordering key:", text(signal, "orderingKey"))
                .addRow("Received:", time(signal, "receivedAt") + " by " + text(signal, "receivedBy"))
                .addRow("Due:", time(signal, "dueAt"))
                .addRow("Finished:", time(signal, "finishedAt"))
                .addRow("Detail:", text(signal, "detail"))
                .addRow("Content type:", text(signal, "contentType"))
                .addRow("Trace ID:", traceId(signal))
                .render(/* fitTerminal= */ false);
        if (!signal.path("headers").isEmpty()) {
            var headers = new TextTable("HEADER", "VALUE");
            signal.path("headers")
                    .fieldNames()
                    .forEachRemaining(
                            name -> headers.addRow(LogText.oneLine(name), text(signal.path("headers"), name)));
            result += System.lineSeparator() + headers.render(/* fitTerminal= */ false);
        }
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
        return result + body(signal, jsonBody);
    }

    private static String traceId(JsonNode signal) {
        return TraceContext.of(List.of(text(signal, "traceparent")), List.of())
                .map(TraceContext::traceId)
                .orElse(JsonFields.NONE);
    }

    /** The body is untrusted, and could contain terminal escape sequences. */
    private static String body(JsonNode signal, Optional<String> jsonBody) {
        return jsonBody.isPresent()
                ? "%nBody:%n%s%n".formatted(LogText.oneLine(jsonBody.get()))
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

    /** Formats rejected requests under a heading, followed by a blank line. Returns nothing if there are none. */
    static String rejected(String heading, JsonNode entries) {
        var table = new TextTable("SOURCE", "REASON", "COUNT", "FIRST", "LAST", "CAUSE");
        for (var entry : entries) {
            table.addRow(
                    text(entry, "source"),
                    text(entry, "reason"),
                    text(entry, "count"),
                    time(entry, "firstAt"),
                    time(entry, "lastAt"),
                    text(entry, "description"));
        }
        return entries.isEmpty() ? "" : "%s:%n%s%n".formatted(heading, table.render(/* fitTerminal= */ false));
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
