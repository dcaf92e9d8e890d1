package io.incumbent.webhook.intake.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the rules that {@code senders.properties} states for its entries. */
class ProviderTableTest {

    private static final Map<String, Map<String, String>> ROWS = ProviderTable.readRows();

    private static final Set<String> INTERNAL_SETTINGS = Set.of(
            "always-ordered",
            "secret-format",
            "signed-id",
            "resends",
            "resend-interval",
            "retry-period",
            "request-id",
            "event-type",
            "retry-changes-body");

    static Stream<Provider> providers() {
        return ProviderTable.load().values().stream()
                .filter(provider -> !"generic".equals(row(provider).get("status")));
    }

    private static Map<String, String> row(Provider provider) {
        return Objects.requireNonNull(ROWS.get(provider.scheme()));
    }

    private static List<String> userSettings() {
        return Stream.of(SourcesConfig.Entry.class.getMethods())
                .map(Method::getName)
                .map(name -> name.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("providers")
    void namesReferenceAndStatesRetryBehavior(Provider provider) {
        assertThat(row(provider)).containsKey("reference");
        assertThat(row(provider).get("status")).isIn("confirmed", "unconfirmed", "retired");
        assertThat(provider.settings()).containsKeys("retries", "retries-may-differ", "body-window");
        if (!"confirmed".equals(row(provider).get("status"))) {
            assertThat(provider.settings())
                    .containsAllEntriesOf(
                            Map.of("retries", "false", "retries-may-differ", "false", "body-window", "0s"));
        }
    }

    @ParameterizedTest
    @MethodSource("providers")
    void authenticatesItsRequests(Provider provider) {
        assertThat(provider.kind()).isNotEqualTo(Provider.Kind.NONE);
    }

    @Test
    void usesOnlyKnownSettings() {
        assertThat(providers()
                        .flatMap(provider -> provider.settings().keySet().stream())
                        .filter(name -> !INTERNAL_SETTINGS.contains(name))
                        .map(name -> name.replaceFirst("^extra-handshake-", "handshake-")))
                .isSubsetOf(userSettings());
    }

    @Test
    void neverIdentifiesBatchByOneElement() {
        assertThat(providers()
                        .flatMap(provider -> Stream.of("id", "secret-pointer")
                                .map(name -> provider.settings().getOrDefault(name, ""))))
                .noneMatch(location -> location.matches(".*/[0-9]+(/.*)?"));
    }

    /** The names of some settings end with the name of another one, such as {@code body}. */
    @ParameterizedTest
    @ValueSource(strings = {"asana", "mailchimp", "monday", "twitch"})
    void providerCanBeDefinedWithEnvironmentVariables(String scheme) {
        var provider = Objects.requireNonNull(ProviderTable.load().get(scheme));
        var settings = new HashMap<>(provider.settings());
        settings.remove("retries-may-differ");
        settings.remove("retry-period");
        settings.remove("event-type");
        settings.putAll(Map.of("scheme", provider.kind().name().toLowerCase(Locale.ROOT), "secret", "the-secret"));
        var environment = new HashMap<String, String>();
        settings.forEach((name, value) -> environment.put(
                "INCUMBENT_SOURCES_SHOP_" + name.replace('-', '_').toUpperCase(Locale.ROOT), value));

        var sources = Source.all(new SmallRyeConfigBuilder()
                .withMapping(SourcesConfig.class)
                .addDiscoveredConverters()
                .withSources(new EnvConfigSource(environment, EnvConfigSource.ORDINAL))
                .build()
                .getConfigMapping(SourcesConfig.class));

        var builtIn = Source.all(TestConfig.of(
                SourcesConfig.class,
                Map.of("incumbent.sources.shop.scheme", scheme, "incumbent.sources.shop.secret", "the-secret")));
        assertThat(sources)
                .usingRecursiveComparison()
                .ignoringFieldsMatchingRegexes(".*authentication.*", ".*resends.*", ".*eventType.*")
                .isEqualTo(builtIn);
    }
}
