package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "lease-store, postgresql, requires Redis",
        "call-timeout, 1500ms, (6s) to be less than 3/4 of ttl - margin (6s)",
        "database-outage-limit, 9s, (9s) must be longer than incumbent.election.ttl"
    })
    void rejectsRideThroughThatCannotWork(String key, String value, String reason) {
        var config = TestConfig.of(
                ElectionConfig.class,
                Map.of("incumbent.election.database-outage", "ride-through", "incumbent.election." + key, value));

        assertThatThrownBy(() -> ElectionSettings.timing(config)).hasMessageContainingAll(key, reason);
    }
}
