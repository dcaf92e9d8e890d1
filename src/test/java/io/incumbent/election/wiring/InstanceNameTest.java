package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the configurable and the randomly generated parts of an instance's identity. */
class InstanceNameTest {

    private static InstanceIdentity identity(Map<String, String> settings, RandomGenerator random) {
        return identity(settings, RunMode.SERVE, random);
    }

    private static InstanceIdentity identity(Map<String, String> settings, RunMode mode, RandomGenerator random) {
        return ElectionSettings.identity(
                TestConfig.of(ElectionConfig.class, settings),
                TestConfig.of(InstanceConfig.class, settings),
                mode,
                "1.2.3",
                random);
    }

    private static InstanceIdentity identity(Map<String, String> settings) {
        return identity(settings, new Random(1));
    }

    @Test
    void idConsistsOfNameAndEightRandomHexDigits() {
        var random = new Random(1);
        var settings = Map.of("incumbent.instance.name", "orders");

        assertThat(identity(settings, random).instance()).matches("orders-[0-9a-f]{8}");
        assertThat(identity(settings, random).instance())
                .isNotEqualTo(identity(settings, random).instance());
    }

    @ParameterizedTest
    @CsvSource({"web-0, web-0", "my_host.example.com, my_host.example.com", "-a b/c, a-b-c", "'???', instance"})
    void nameDefaultsToSanitizedHostname(String hostname, String name) {
        var identity = identity(Map.of("incumbent.election.hostname", hostname));

        assertThat(identity.name()).isEqualTo(name);
        assertThat(identity.hostname()).isEqualTo(hostname);
        assertThat(identity.instance()).startsWith(name + "-");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "-a", "a/1", "ä"})
    void rejectsNameThatNeedsEscaping(String name) {
        assertThatThrownBy(() -> identity(Map.of("incumbent.instance.name", name)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("incumbent.instance.name", "'" + name + "'", "for example orders-eu");
    }

    @ParameterizedTest
    @CsvSource({"SERVE, ''", "SERVE, ' '", "RUN, ''"})
    void instanceRequiresGroupName(RunMode mode, String name) {
        assertThatThrownBy(() -> identity(Map.of("incumbent.election.group", name), mode, new Random(1)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(
                        "incumbent.election.group is not set",
                        "keep its current name, which is 'default' only if none was set",
                        "second leader",
                        "for this unit alone",
                        "Do not set it in /etc/incumbent.env");
    }

    @ParameterizedTest
    @EnumSource(names = {"OBSERVE", "MIGRATE", "CHECK", "STATUS"})
    void processOutsideElectionNeedsNoGroupName(RunMode mode) {
        var identity = identity(Map.of("incumbent.election.group", ""), mode, new Random(1));

        assertThat(identity.hasGroup()).isFalse();
        assertThat(ConfigRules.isValidName(identity.group())).isFalse();
    }

    @Test
    void noncesDifferForSameRandomSeed() {
        assertThat(identity(Map.of(), new Random(1)).nonce())
                .isNotEqualTo(identity(Map.of(), new Random(1)).nonce());
    }

    @Test
    void idCannotChangeAfterRegistration() {
        var identity = identity(Map.of("incumbent.instance.name", "orders"));
        var first = identity.instance();
        identity.regenerateId();
        assertThat(identity.instance()).isNotEqualTo(first).matches("orders-[0-9a-f]{8}");

        identity.markRegistered();
        assertThatThrownBy(identity::regenerateId).isInstanceOf(IllegalStateException.class);
    }
}
