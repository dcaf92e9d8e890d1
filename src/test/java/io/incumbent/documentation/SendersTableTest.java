package io.incumbent.documentation;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.intake.source.Provider;
import io.incumbent.webhook.intake.source.ProviderTable;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the provider table in the manual matches the built-in schemes. */
class SendersTableTest {

    private static final Map<String, Map<String, String>> ROWS = ProviderTable.readRows();

    @Test
    void listsEveryProviderWithItsRequiredSettings() {
        assertThat(Document.read(Path.of("docs/webhooks/providers.md")).text()).contains(table());
    }

    static String table() {
        return ProviderTable.load().values().stream()
                .filter(provider -> !metadata(provider, "status").equals("generic"))
                .map(SendersTableTest::row)
                .sorted(String.CASE_INSENSITIVE_ORDER)
                .collect(joining("\n"));
    }

    private static String metadata(Provider provider, String property) {
        return requireNonNull(requireNonNull(ROWS.get(provider.scheme())).get(property));
    }

    private static String row(Provider provider) {
        var row = provider.settings();
        var allValues = String.join("\n", row.values());
        var settings = (provider.kind() == Provider.Kind.NONE ? ", no `secret`" : "")
                + (allValues.contains("{url") ? ", `public-url`" : "")
                + (allValues.contains("{verify-token}") ? ", `verify-token`" : "");
        return "| [%s](%s) | `scheme=%s`%s | %s | %s | %s | %s |"
                .formatted(
                        provider.name(),
                        metadata(provider, "reference"),
                        provider.scheme(),
                        settings,
                        inlineCode(row.getOrDefault("signature-header", row.getOrDefault("secret-pointer", ""))),
                        inlineCode(row.getOrDefault("id", "")),
                        "false".equals(row.get("retries")) ? "no" : "yes",
                        metadata(provider, "status"));
    }

    /** Formats the first of several alternative locations as inline code. */
    private static String inlineCode(String locations) {
        return locations.isEmpty() ? "" : "`" + locations.split("\\|", 2)[0].replace(" ", "`, `") + "`";
    }
}
