package io.incumbent.run.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramEnvironmentTest {

    @ParameterizedTest
    @CsvSource({
        "false, false, incumbent.sources.my-shop.secret=1, ''",
        "false, false, QUARKUS_REDIS_PASSWORD=1, ''",
        "false, false, QUARKUS_HTTP_PORT=1, QUARKUS_HTTP_PORT=1",
        "false, false, PROGRAM:A=1, PROGRAM:A=1",
        "true, false, incumbent.sources.my-shop.secret=1, incumbent.sources.my-shop.secret=1",
        "true, true, QUARKUS_HTTP_PORT=1, ''",
        "true, true, PROGRAM:INCUMBENT_QUARKUS_HTTP_PORT=1, INCUMBENT_QUARKUS_HTTP_PORT=1"
    })
    void keepsSettingsFromTheProgram(boolean passSettings, boolean portable, String variable, String expected) {
        assertThat(new ProgramEnvironment(passSettings, portable)
                        .translate(variable)
                        .orElse(""))
                .isEqualTo(expected);
    }
}
