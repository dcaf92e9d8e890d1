package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.wiring.ElectionConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyAliasesTest {

    private static final String CURRENT_KEY = "incumbent.election.renew-interval";
    private static final String ALIAS_KEY = "incumbent.election.heartbeat";

    static Stream<Map.Entry<String, String>> renamedKeys() {
        return RenamedKeys.CURRENT_NAMES.entrySet().stream();
    }

    @ParameterizedTest
    @MethodSource("renamedKeys")
    void aliasWorksInFilesAndEnvironment(Map.Entry<String, String> names) {
        var variable = names.getKey().replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);

        var fromFile = configBuilder(Map.of(names.getKey(), "7s"), Map.of()).build();
        var fromEnvironment = configBuilder(Map.of(), Map.of(variable, "7s")).build();

        assertThat(ConfigKeys.ALL).contains(names.getValue()).doesNotContain(names.getKey());
        assertThat(fromFile.getValue(names.getValue(), String.class)).isEqualTo("7s");
        assertThat(fromEnvironment.getValue(names.getValue(), String.class)).isEqualTo("7s");
    }

    @Test
    void aliasOverridesDefault() {
        assertThat(renewInterval(Map.of(), Map.of())).hasSeconds(3);
        assertThat(renewInterval(Map.of(ALIAS_KEY, "2s"), Map.of())).hasSeconds(2);
    }

    @Test
    void aliasSupportsProfilesAndExpressions() {
        assertThat(renewInterval(Map.of("%prod." + ALIAS_KEY, "${INTERVAL}"), Map.of("INTERVAL", "2s")))
                .hasSeconds(2);
    }

    @Test
    void expressionCanReferToAlias() {
        var config = electionConfig(
                Map.of(CURRENT_KEY, "2s", "incumbent.election.margin", "${" + ALIAS_KEY + "}"), Map.of());

        assertThat(config.getConfigMapping(ElectionConfig.class).margin()).hasSeconds(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2s", "2000ms", "PT2S"})
    void acceptsBothNamesWithTheSameValue(String value) {
        assertThat(renewInterval(Map.of(ALIAS_KEY, "2s", CURRENT_KEY, value), Map.of()))
                .hasSeconds(2);
    }

    @Test
    void rejectsKeyAndAliasWithDifferentValues() {
        var config = configBuilder(Map.of(ALIAS_KEY, "2s"), Map.of("INCUMBENT_ELECTION_RENEW_INTERVAL", "1s"))
                .build();

        assertThatThrownBy(() -> config.getConfigValue(CURRENT_KEY))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(CURRENT_KEY + " ('1s')", ALIAS_KEY + " ('2s')", "Remove " + ALIAS_KEY);
    }

    @Test
    void missingUnitErrorNamesConfiguredAlias() {
        var config = configBuilder(Map.of(ALIAS_KEY, "2"), Map.of()).build();

        assertThatThrownBy(() -> config.getConfigValue(CURRENT_KEY)).hasMessageStartingWith(ALIAS_KEY + " is '2'");
    }

    private static Duration renewInterval(Map<String, String> file, Map<String, String> environment) {
        return electionConfig(file, environment)
                .getConfigMapping(ElectionConfig.class)
                .renewInterval();
    }

    private static SmallRyeConfig electionConfig(Map<String, String> file, Map<String, String> environment) {
        return configBuilder(file, environment)
                .withMapping(ElectionConfig.class)
                .build();
    }

    private static SmallRyeConfigBuilder configBuilder(Map<String, String> file, Map<String, String> environment) {
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .addDiscoveredInterceptors()
                .addDiscoveredConverters()
                .withProfile("prod")
                .withSources(new PropertiesConfigSource(file, "file", 250), new EnvConfigSource(environment, 300));
    }
}
