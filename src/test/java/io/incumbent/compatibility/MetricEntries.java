package io.incumbent.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Lists the metrics in {@code docs/reference/metrics.md}. Another test verifies that page against a running leader. */
final class MetricEntries {

    private static final Pattern ROW = Pattern.compile("\\| *`(incumbent_\\w+)` *\\| *([a-z]+) *\\|([^|]*)\\|");
    private static final Pattern LABEL = Pattern.compile("`(\\w+)`");

    private MetricEntries() {}

    static Set<String> collect() throws IOException {
        var entries = new TreeSet<String>();
        ROW.matcher(Files.readString(Path.of("docs/reference/metrics.md")))
                .results()
                .forEach(row -> {
                    entries.add(row.group(1) + " " + row.group(2));
                    LABEL.matcher(row.group(3))
                            .results()
                            .forEach(label -> entries.add(row.group(1) + "{" + label.group(1) + "}"));
                });
        return entries;
    }
}
