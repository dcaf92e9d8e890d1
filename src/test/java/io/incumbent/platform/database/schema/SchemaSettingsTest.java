package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.TestConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that invalid schema settings are rejected with a message that states the rule and the offending values. */
class SchemaSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "initial-backoff, 0s",
        "max-backoff, 0s",
        "poll-interval, 0s",
        "give-up-after, -1s",
        "statement-timeout, 0s",
        "lock-timeout, 25d",
        "lock-holder-idle-timeout, 0s",
    })
    void rejectsDurationOutsideSupportedRange(String key, String value) {
        assertRejected(Map.of(key, value), "incumbent.schema." + key + " is " + value + ": it must be from 1ms to 24d");
    }

    @Test
    void rejectsInitialBackoffLongerThanMaxBackoff() {
        assertRejected(
                Map.of("initial-backoff", "2s", "max-backoff", "1s"),
                "incumbent.schema.initial-backoff (2s)",
                "incumbent.schema.max-backoff (1s)");
    }

    @Test
    void rejectsPollIntervalLongerThanLockHolderIdleTimeout() {
        assertRejected(
                Map.of("poll-interval", "2s", "lock-holder-idle-timeout", "1s"),
                "incumbent.schema.poll-interval (2s)",
                "incumbent.schema.lock-holder-idle-timeout (1s)");
    }

    /**
     * An excessive lock timeout is capped rather than rejected, so that configurations that still set the old default
     * keep working.
     */
    @ParameterizedTest
    @CsvSource({
        "9s, , 450ms 450ms 450ms 2s 450ms",
        "9s, 10s, 2s 2s 2s 2s 2s",
        "9s, 1s, 1s 1s 1s 1s 1s",
        "3s, 2s, 500ms 500ms 500ms 500ms 500ms"
    })
    void capsLockTimeoutToProtectRenewals(String ttl, @Nullable String configured, String expectedPerAttempt) {
        var config = TestConfig.of(
                SchemaConfig.class,
                configured == null ? Map.of() : Map.of("incumbent.schema.lock-timeout", configured));
        var timing = ElectionSettings.timing(TestConfig.of(
                ElectionConfig.class,
                Map.of(
                        "incumbent.election.ttl",
                        ttl,
                        "incumbent.election.renew-interval",
                        "900ms",
                        "incumbent.election.call-timeout",
                        "900ms")));

        var timeouts = SetupBeans.lockTimeouts(config, timing.trust(), timing.callTimeout());

        assertThat(IntStream.rangeClosed(1, 5).mapToObj(timeouts::forAttempt).map(ConfigRules::formatDuration))
                .containsExactly(expectedPerAttempt.split(" "));
    }

    private static void assertRejected(Map<String, String> settings, String... expectedFragments) {
        var values = new HashMap<String, String>();
        settings.forEach((key, value) -> values.put("incumbent.schema." + key, value));
        var config = TestConfig.of(SchemaConfig.class, values);

        assertThatThrownBy(() -> SetupBeans.validate(config))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(expectedFragments);
    }
}
