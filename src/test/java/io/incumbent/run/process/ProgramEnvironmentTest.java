package io.incumbent.run.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramEnvironmentTest {

    private static final Set<String> CREDENTIALS = Set.of("DATABASE_URL", "quarkus.redis.password");

    enum Settings {
        WITHHELD,
        PASSED
    }

    enum Binary {
        INSTALLED,
        PORTABLE
    }

    @ParameterizedTest
    @CsvSource({
        "WITHHELD, INSTALLED, incumbent.sources.my-shop.secret=1, ''",
        "WITHHELD, INSTALLED, QUARKUS_REDIS_PASSWORD=1, ''",
        "WITHHELD, INSTALLED, incumbent_database_password=1, ''",
        "WITHHELD, INSTALLED, _PROD_INCUMBENT_DATABASE_URL=1, ''",
        "WITHHELD, INSTALLED, %prod.incumbent.database.url=1, ''",
        "WITHHELD, INSTALLED, DATABASE_URL=1, ''",
        "PASSED, INSTALLED, DATABASE_URL=1, DATABASE_URL=1",
        "WITHHELD, PORTABLE, PROGRAM:quarkus.redis.password=1, quarkus.redis.password=1",
        "WITHHELD, INSTALLED, MY_INCUMBENT_URL=1, MY_INCUMBENT_URL=1",
        "WITHHELD, INSTALLED, _=/bin/incumbent-run, _=/bin/incumbent-run",
        "WITHHELD, INSTALLED, QUARKUS_HTTP_PORT=1, QUARKUS_HTTP_PORT=1",
        "WITHHELD, INSTALLED, PROGRAM:A=1, PROGRAM:A=1",
        "PASSED, INSTALLED, incumbent.sources.my-shop.secret=1, incumbent.sources.my-shop.secret=1",
        "PASSED, PORTABLE, QUARKUS_HTTP_PORT=1, ''",
        "PASSED, PORTABLE, PROGRAM:INCUMBENT_QUARKUS_HTTP_PORT=1, INCUMBENT_QUARKUS_HTTP_PORT=1"
    })
    void keepsSettingsFromTheProgram(Settings settings, Binary binary, String variable, String expected) {
        assertThat(new ProgramEnvironment(settings == Settings.PASSED, binary == Binary.PORTABLE, CREDENTIALS)
                        .translate(variable)
                        .orElse(""))
                .isEqualTo(expected);
    }

    @Test
    void removesOnlyCredentialsFromJavaOptions() {
        var environment = new HashMap<>(Map.of(
                "JAVA_OPTS", "-Xmx1g -Dquarkus.redis.password=it's -Dprice=$1",
                "JAVA_TOOL_OPTIONS", "\"-Dquarkus.redis.password=a b\" -Dquarkus.redis.password='c d' -Da='b c'",
                "DATABASE_URL", "postgresql://a:b@db/a"));

        new ProgramEnvironment(false, false, CREDENTIALS).applyTo(environment);

        assertThat(environment)
                .isEqualTo(Map.of("JAVA_OPTS", "-Xmx1g  -Dprice=$1", "JAVA_TOOL_OPTIONS", "  -Da='b c'"));
    }
}
