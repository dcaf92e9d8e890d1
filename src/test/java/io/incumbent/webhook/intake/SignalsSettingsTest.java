package io.incumbent.webhook.intake;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsServers
class SignalsSettingsTest {

    private static final long HEAP_BYTES = 128L * 1024 * 1024;

    @Test
    void acceptsDefaults() {
        assertThatCode(() -> SignalsSettings.validate(IntakeFixture.config(Map.of()), 20, HEAP_BYTES))
                .doesNotThrowAnyException();
    }

    @Test
    void rejectsOutageBufferIfStandbysMayNotStore() {
        var config = IntakeFixture.config(Map.of("outage-buffer", "5m", "standby-policy", "reject"));

        assertThatThrownBy(() -> SignalsSettings.validate(config, 20, HEAP_BYTES))
                .hasMessageContainingAll("incumbent.signals.outage-buffer", "standby-policy=reject");
    }

    @ParameterizedTest
    @CsvSource({
        "batch-size, 0, from 1 to 10000",
        "batch-size, -1, from 1 to 10000",
        "max-waiting, 0, from 1 to 1000000",
        "max-body, 0, from 1 to 67108864",
        "max-body, 65M, from 1 to 67108864",
        "max-body, 25M, the heap is only 128 MB",
        "max-body, 9M, Lower the limit to 8 MB or less",
        "writers, 0, must be at least 1",
        "writers, 21, (20)",
        "retry-after, 1500ms, a whole number of seconds",
        "retry-after, 0s, a whole number of seconds",
        "retry-after, -1s, a whole number of seconds",
        "retry-after, 25h, 1d",
        "tolerance, 0s, 1ms or more",
        "tolerance, -1s, 1ms or more",
        "body-window, 999ms, or from 1s",
        "body-window, -5m, or from 1s",
        "outage-buffer, 4s, from 5s",
        "outage-buffer, 25h, from 5s",
        "retention, 0s, from 1s",
        "retention, -7d, from 1s",
        "dead-retention, 0s, from 1s",
        "dead-retention, 4000d, from 1s",
    })
    void rejectsInvalidSettingAndReportsKeyAndRule(String key, String value, String expectedMessage) {
        var config = IntakeFixture.config(Map.of(key, value));

        assertThatThrownBy(() -> SignalsSettings.validate(config, 20, HEAP_BYTES))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.signals." + key)
                .hasMessageContaining(expectedMessage);
    }
}
