package io.incumbent.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.routing.RoutingConfig;
import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.platform.database.connection.PoolConfig;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.quarkus.runtime.QuarkusBindException;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.BindException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the error messages for values that SmallRye Config cannot parse or would misinterpret. */
@Isolated("Reading a setting replaces its entry in KnownSecrets")
class StartupErrorMessageTest {

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(delimiter = '|', textBlock = """
            incumbent.election.renew-interval | banana | is 'banana': | 10s or 500ms
            incumbent.election.ttl | 10 | is '10'. Specify a number and a unit | 10s or 500ms
            incumbent.election.redis-outage | panic | is 'panic': | ride-through
            incumbent.election.ttl | '' | is empty. Set a value | default
            incumbent.election.tll | 5s | unknown setting | Did you mean incumbent.election.ttl?
            incumbent.routing | banana | is 'banana': | endpointslice
            incumbent.redis.hosts | http:/x | is 'http:/x': | redis://host:6379
            incumbent.redis.hosts | redis://h:99999 | is 'redis://h:99999': | redis://host:6379
            incumbent.database.url | mysql://h/d | is 'mysql://h/d': | jdbc:postgresql://
            incumbent.database.url | jdbc:postgresql://h:banana/d | is 'jdbc:postgresql://h:banana/d': | 5432
            incumbent.pool.max-size | 0 | is '0': | from 1 to
            incumbent.pool.max-size | banana | is 'banana': | a whole number
            incumbent.pool.acquisition-timeout | 0s | is '0s': | for example
            incumbent.pool.max-lifetime | banana | is 'banana': | 10s or 500ms
            """)
    void reportsInvalidValueWithKeyAndExpectedFormat(String key, String value, String problem, String hint) {
        assertThat(errorMessage(key, value)).hasLineCount(1).contains(key, problem, hint);
    }

    @Test
    void redactsPasswordInUrl() {
        assertThat(errorMessage("incumbent.database.url", "mysql://user:hunter2@host/db?password=hunter3"))
                .contains("incumbent.database.url")
                .doesNotContain("hunter2", "hunter3");
    }

    @Test
    void redactsPasswordThatMakesDatabaseUrlMalformed() {
        for (var password :
                new String[] {"hunter2 x/hunter3", "123/hunter2", "hunter2@x/hunter3", "hunter2?/hunter3"}) {
            assertThat(errorMessage("incumbent.database.url", "postgres://user:" + password + "@host/db"))
                    .contains("incumbent.database.url", "Percent-encode")
                    .doesNotContain("hunter");
        }
    }

    /** As in libpq, a question mark does not end the password, so only the port is wrong. */
    @Test
    void redactsPasswordWithQuestionMark() {
        assertThat(errorMessage("incumbent.database.url", "postgres://user:hunter2?hunter3@host:99999/db"))
                .contains("incumbent.database.url", "the port must be between")
                .doesNotContain("hunter");
    }

    @Test
    void reportsPortInUseWithBothPortKeys() {
        assertThat(StartupErrorMessage.explain(
                        new IllegalStateException(new QuarkusBindException("127.0.0.1", 8080, new BindException()))))
                .hasValueSatisfying(line -> assertThat(line)
                        .contains("port 8080 is already in use", "quarkus.http.port", "quarkus.management.port"));
    }

    @Test
    void doesNotExplainUnexpectedException() {
        assertThat(StartupErrorMessage.explain(new IllegalStateException("a defect")))
                .isEmpty();
    }

    private static String errorMessage(String key, String value) {
        var failure = catchThrowable(() -> new SmallRyeConfigBuilder()
                .withMapping(ElectionConfig.class)
                .withMapping(RedisConfig.class)
                .withMapping(DatabaseConfig.class)
                .withMapping(PoolConfig.class)
                .withMapping(RoutingConfig.class)
                .addDiscoveredConverters()
                .addDiscoveredInterceptors()
                .withDefaultValues(Map.of(key, value))
                .build());
        return StartupErrorMessage.explain(failure).orElseThrow();
    }
}
