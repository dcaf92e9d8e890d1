package io.incumbent.monitoring;

import io.incumbent.documentation.Document;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics listed in {@code docs/reference/metrics.md}. Another test compares that page with a running instance. */
final class DocumentedMetrics {

    /** The labels that Prometheus, the Prometheus Operator or a multi-cluster collector adds to every series. */
    static final Set<String> SCRAPE_LABELS = Set.of("cluster", "namespace", "job", "instance");

    private static final Pattern ROW = Pattern.compile("\\| `(incumbent_[a-z_]+)` \\| (\\w+) \\|([^|]*)\\|");
    private static final Pattern PREFIX_ROW = Pattern.compile("^\\| `([a-z_]+_)` \\|", Pattern.MULTILINE);
    private static final Pattern LABEL = Pattern.compile("`([a-z_]+)`");

    private final Map<String, Set<String>> labels = new HashMap<>();
    private final Set<String> prefixes;

    DocumentedMetrics() {
        var text = Document.read(Path.of("docs/reference/metrics.md")).text();
        ROW.matcher(text)
                .results()
                .forEach(row -> series(row.group(1), row.group(2))
                        .forEach(series -> labels.put(series, labels(series, row.group(3)))));
        prefixes =
                PREFIX_ROW.matcher(text).results().map(match -> match.group(1)).collect(Collectors.toSet());
    }

    /** Returns the label names of every Incumbent series, keyed by series name. */
    Map<String, Set<String>> labels() {
        return labels;
    }

    /** Returns whether the metric is registered by Quarkus or one of its extensions. */
    boolean isThirdParty(String metric) {
        return prefixes.stream().anyMatch(metric::startsWith);
    }

    private static Stream<String> series(String name, String type) {
        return switch (type) {
            case "histogram" -> Stream.of(name, name + "_bucket", name + "_sum", name + "_count", name + "_max");
            case "summary" -> Stream.of(name, name + "_sum", name + "_count", name + "_max");
            default -> Stream.of(name);
        };
    }

    private static Set<String> labels(String series, String cell) {
        var labels = LABEL.matcher(cell)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(HashSet::new));
        labels.add("group");
        if (series.matches("incumbent_(queue|dispatch|deliver).*")) {
            labels.add("target");
        }
        if (series.endsWith("_bucket")) {
            labels.add("le");
        }
        return labels;
    }
}
