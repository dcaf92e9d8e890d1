package io.incumbent.app.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.Extended;
import io.incumbent.RandomPassword;
import io.incumbent.Seeds;
import io.incumbent.Slice;
import io.incumbent.check.ConfigChecks;
import io.incumbent.check.Report;
import io.incumbent.check.Setting;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.redis.client.RedisConfig;
import io.incumbent.election.redis.client.RedisErrorMessage;
import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.platform.logging.LogFilter;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.vertx.redis.client.impl.RedisURI;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Puts arbitrary passwords into the settings without encoding them, and searches the report of {@code incumbent check},
 * the startup error and the log for any part of them. {@code PasswordOutputTest} does the same with real processes.
 */
@Isolated("Reading a setting replaces its entry in KnownSecrets")
class PasswordRedactionTest {

    private static final int SEEDS = Slice.all() ? 400 : 50;

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(delimiter = '|', textBlock = """
            incumbent.database.url           | postgresql://app:PASSWORD@db:5432/orders?sslmode=require
            incumbent.database.url           | postgresql://db/orders?user=app&password=PASSWORD&sslmode=require
            incumbent.database.url           | jdbc:postgresql://app:PASSWORD@db/orders
            incumbent.database.url           | jdbc:postgresql://db/orders?password=PASSWORD
            incumbent.database.url           | host=db user=app password=PASSWORD
            incumbent.database.url           | app:PASSWORD@db/orders
            incumbent.database.url           | Host=db;Uid=app;Pwd=PASSWORD
            incumbent.database.url           | jdbc:sqlserver://db;user=app;pwd=PASSWORD
            incumbent.redis.hosts            | cache:6379,ssl=true,pwd=PASSWORD
            incumbent.database.password      | PASSWORD
            incumbent.redis.hosts            | redis://:PASSWORD@cache:6379
            incumbent.redis.hosts            | rediss://app:PASSWORD@a:6379/1,rediss://app:PASSWORD@b:6379/1
            incumbent.redis.hosts            | redis://cache?password=PASSWORD
            incumbent.redis.sentinel-password | PASSWORD
            incumbent.application.health-url | http://app:PASSWORD@localhost:3000/health
            """)
    @Extended
    void noOutputContainsPartOfPassword(String key, String template) {
        Seeds.forEach(SEEDS, random -> {
            var password = RandomPassword.next(random);
            var value = template.replace("PASSWORD", password.text());

            var output = outputFor(key, value);

            assertThat(output).contains(key);
            assertThat(password.partsIn(output)).as("%s%n%s", value, output).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"TigerZebra", "Tiger'Zebra", "Tiger@Zebra", "Tiger Zebra"})
    void startupErrorOmitsQueryParameters(String token) {
        var url = "http://u:p@localhost:3000/health?token=" + token;
        var failure = catchThrowable(() -> {
            var config = builder("incumbent.application.health-url", url)
                    .withMapping(ApplicationConfig.class)
                    .build();
            var healthUrl = config.getConfigMapping(ApplicationConfig.class).healthUrl();
            throw new ConfigurationException("incumbent.application.health-url is " + healthUrl.orElseThrow());
        });
        assertThat(ExitMessage.format(
                        Map.of(), StartupErrorMessage.explain(failure).orElseThrow()))
                .contains("health-url")
                .doesNotContain("Tiger", "Zebra");
    }

    private static String outputFor(String key, String value) {
        var settings = Setting.listAll(builder(key, value).build()).stream()
                .filter(setting -> !setting.isDefault())
                .toList();
        SmallRyeConfig config;
        try {
            config = builder(key, value)
                    .withMapping(RedisConfig.class)
                    .withMapping(DatabaseConfig.class)
                    .withMapping(ApplicationConfig.class)
                    .build();
        } catch (RuntimeException e) {
            var error = StartupErrorMessage.explain(e).orElseThrow();
            return ExitMessage.format(Map.of(), error) + "\n" + report(settings, error) + logged(error, e);
        }
        var redis = config.getConfigMapping(RedisConfig.class);
        var address = new RedisURI(redis.hosts().getFirst());
        // The client names the host that it has parsed, and a server can repeat the password that it has received.
        var redisError = new RedisErrorMessage(redis)
                .explain(new UnknownHostException(address.socketAddress() + " rejected '" + address.password() + "'"))
                .text();
        var databaseError = DatabaseErrorMessages.of(config.getConfigMapping(DatabaseConfig.class))
                .explain(new SQLException("connection refused", "08001"))
                .text();
        var libraryError = "cannot use " + config.getConfigValue(key).getValue();
        return report(settings, redisError)
                + report(List.of(), databaseError)
                + logged(redisError + " " + databaseError, new IllegalStateException())
                + logged(libraryError, new IllegalStateException(libraryError));
    }

    private static SmallRyeConfigBuilder builder(String key, String value) {
        assertThat(ConfigKeys.ALL).contains(key);
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .addDiscoveredInterceptors()
                .addDiscoveredConverters()
                .withSources(new EnvConfigSource(Map.of(key, value), 300));
    }

    private static String report(List<Setting> settings, String error) {
        var report = new Report(settings, List.of(ConfigChecks.invalidSettings(error)));
        return report.toText() + report.toJson().encode() + "\n";
    }

    private static String logged(String message, Throwable cause) {
        var record = new ExtLogRecord(Level.ERROR, "%s", ExtLogRecord.FormatStyle.PRINTF, "library");
        record.setParameters(new Object[] {message});
        record.setThrown(cause);
        assertThat(new LogFilter(true).isLoggable(record)).isTrue();
        return new PatternFormatter("%s %e{0}%n").format(record);
    }
}
