package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.webhook.intake.SignalsConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizeConverterTest {

    @ParameterizedTest
    @CsvSource({
        "100, 100",
        "100B, 100",
        "2k, 2048",
        "2KB, 2048",
        "2 KiB, 2048",
        "1M, 1048576",
        "1MB, 1048576",
        "1mb, 1048576",
        "1Mi, 1048576",
        "'1\u00A0MiB ', 1048576",
        "1.5MB, 1572864",
        "1T, 1099511627776"
    })
    void readsSize(String text, long bytes) {
        assertThat(maxBody(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MB", "-1MB", "1,5MB", "1.000", "1iB", "1 megabyte", "9000P"})
    void explainsInvalidSize(String text) {
        assertThatThrownBy(() -> maxBody(text)).hasMessageContainingAll("incumbent.signals.max-body", "such as 512KB");
    }

    private static long maxBody(String text) {
        return TestConfig.of(SignalsConfig.class, Map.of("incumbent.signals.max-body", text))
                .maxBodyBytes();
    }
}
