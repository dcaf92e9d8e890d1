package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingTest {

    @ParameterizedTest
    @CsvSource({
        "source, source, 0",
        "Source, source, 0",
        "sorce, source, 1",
        "suorce, source, 1",
        "sources, source, 1",
        "sauce, source, 2",
        "'', source, 6",
    })
    void computesEditDistance(String first, String second, int distance) {
        assertThat(Spelling.distance(first, second)).isEqualTo(distance);
        assertThat(Spelling.distance(second, first)).isEqualTo(distance);
    }
}
