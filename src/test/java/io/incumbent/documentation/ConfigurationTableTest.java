package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.config.TestConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Verifies that the configuration reference matches the configuration interfaces. */
class ConfigurationTableTest {

    private static final Path DOCUMENT = Path.of("docs/reference/configuration.md");
    private static final Pattern ROW =
            Pattern.compile("\\| `(incumbent\\.[a-z.*-]+)` \\| (?:`([^`]*)`|\\s*) \\| .+ \\|");

    @Test
    void referenceListsEveryKeyAndDefaultExactlyOnce() throws Exception {
        var keys = ConfigurationKeys.withDefaults();
        keys.keySet().removeAll(ConfigKeys.OBSOLETE);

        assertThat(documentedDefaults()).as("%s", DOCUMENT).containsExactlyInAnyOrderEntriesOf(keys);
    }

    @Test
    void defaultFailoverTakesAtMostTenSeconds() {
        var defaults = ElectionSettings.timing(TestConfig.of(ElectionConfig.class, Map.of()));

        assertThat(defaults.worstCaseFailover()).isLessThanOrEqualTo(Duration.ofSeconds(10));
    }

    private static Map<String, String> documentedDefaults() {
        return ROW.matcher(Document.read(DOCUMENT).text())
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2) == null ? "" : row.group(2)));
    }
}
