package io.incumbent.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;

/** Reads the alert rules in {@code deploy/prometheus/incumbent-rules.yaml}. */
public final class AlertRules {

    public static final Path FILE = Path.of("deploy/prometheus/incumbent-rules.yaml");

    /** Matches the durations in the rules: {@code for} clauses, ranges, subquery steps and offsets. */
    private static final Pattern DURATION = Pattern.compile("(?<=for: |\\[|:|offset )(\\d+)(s|m|h|d)\\b");

    /** An alert rule. A field that the rule does not define is an empty string. */
    public record Alert(
            String name, String expression, String severity, String summary, String description, String runbook) {}

    private AlertRules() {}

    /** Returns all alerts in file order. */
    public static List<Alert> all() {
        try {
            var groups = new YAMLMapper().readTree(FILE.toFile()).path("groups");
            return elements(groups).stream()
                    .flatMap(group -> elements(group.path("rules")).stream())
                    .map(AlertRules::parseAlert)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    private static Alert parseAlert(JsonNode rule) {
        var annotations = rule.path("annotations");
        return new Alert(
                rule.path("alert").asText(),
                rule.path("expr").asText(),
                rule.path("labels").path("severity").asText(),
                annotations.path("summary").asText(),
                annotations.path("description").asText(),
                annotations.path("runbook_url").asText());
    }

    /**
     * Returns the rules with every duration divided by {@code factor}, for tests that cannot wait for hours. The scrape
     * and evaluation intervals must be shortened by the same factor.
     */
    public static String accelerated(int factor) {
        try {
            return DURATION.matcher(Files.readString(FILE))
                    .replaceAll(match -> scaleDuration(match.group(1), match.group(2), factor));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String scaleDuration(String number, String unit, int factor) {
        long millis = Long.parseLong(number)
                * switch (unit) {
                    case "s" -> 1_000;
                    case "m" -> 60_000;
                    case "h" -> 3_600_000;
                    default -> 86_400_000;
                };
        return millis / factor + "ms";
    }
}
