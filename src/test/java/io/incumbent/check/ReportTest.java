package io.incumbent.check;

import static io.incumbent.check.Result.Status.FAILED;
import static io.incumbent.check.Result.Status.SKIPPED;
import static io.incumbent.check.Result.Status.WARNING;
import static io.incumbent.check.ResultAssertions.assertResult;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.wiring.ElectionConfig;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.config.file.ConfigFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            incumbent.database.password           | hunter2                         | ***
            incumbent.delivery.authorization      | Bearer hunter2                  | ***
            incumbent.sources.a.verify-token      | hunter2                         | ***
            incumbent.sources.a.response-headers  | X-Key: hunter2                  | ***
            quarkus.redis.password                | hunter2                         | ***
            incumbent.database.password-file      | /run/password                   | /run/password
            incumbent.database.url                | postgres://a:hun/te?r@2@db/x    | postgres://***@db/x
            incumbent.database.url                | postgres://a:hun ter2@db/x      | postgres://***@db/x
            incumbent.database.url                | jdbc:postgresql:x?password=a b  | jdbc:postgresql:x?password=***
            incumbent.database.url                | postgres://db?sslmode=require   | postgres://db?sslmode=require
            incumbent.redis.hosts                 | a:hunter2@redis                 | ***
            incumbent.redis.hosts                 | redis://:x@a,redis://:y@b       | redis://***@a,redis://***@b
            incumbent.dispatch.url                | https://a/b?code=hunter2&hunter2 | https://a/b?code=***&***
            incumbent.dispatch.url                | https://a/b?aHVudGVyMg==        | https://a/b?***
            incumbent.dispatch.url                | https://a/b/hunter2hunter2hunter2 | https://a/b/***
            incumbent.schedules.a.cron            | 0 0 6 ? * MON                   | 0 0 6 ? * MON
            """)
    void redactsSettings(String key, String value, String expected) {
        assertThat(Redaction.value(key, value)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "3s, default, 300ms, derived",
        "300ms, default, 300ms, default",
        "PT0.3S, environment, PT0.3S, environment"
    })
    void showsDerivedTimingInsteadOfDefault(String value, String origin, String shownValue, String shownOrigin) {
        var timing = ElectionSettings.timing(TestConfig.of(ElectionConfig.class, TestConfig.QUICK));
        var key = "incumbent.election.renew-interval";

        assertThat(new Setting(key, Optional.of(value), origin, origin.equals("default")).withDerivedValue(timing))
                .isEqualTo(new Setting(key, Optional.of(shownValue), shownOrigin, shownOrigin.equals("default")));
    }

    @Test
    void redactsMessagesInBothFormats() {
        var result = Result.failed("target", "'https://a:hunter2@b/c?key=hunter2' is invalid", "Did you mean x?");
        var report = new Report(List.of(), List.of(result));

        assertThat(List.of(report.toText(), report.toJson().encode()))
                .allSatisfy(output -> assertThat(output).contains("'https://***@b/c?key=***'", "Did you mean x?"));
    }

    @Test
    void onlyFailuresChangeExitCode() {
        assertThat(new Report(List.of(), List.of(Result.warning("a", "", ""))).exitCode())
                .isZero();
        assertThat(new Report(List.of(), List.of(Result.failed("a", "", ""))).exitCode())
                .isOne();
    }

    @Test
    void listsOriginOfSettings(@TempDir Path directory) throws IOException {
        var file = Files.createDirectory(directory.resolve("config")).resolve("application.properties");
        Files.writeString(file, "incumbent.election.group=orders\nincumbent.signals.secrets[0]=hunter2\n");
        var files = new ConfigFiles(directory, Map.of("INCUMBENT_SOURCES_SHOP_MAX_IN_FLIGHT", "3"));

        assertThat(Setting.listAll(files.config()))
                .contains(
                        new Setting("incumbent.election.group", Optional.of("orders"), file.toString(), false),
                        new Setting("incumbent.signals.secrets[0]", Optional.of("***"), file.toString(), false),
                        new Setting("incumbent.sources.shop.max-in-flight", Optional.of("3"), "environment", false));
    }

    @Test
    void reportsUnreadableFile(@TempDir Path directory) throws IOException {
        var file = Files.createDirectory(directory.resolve("config")).resolve("application.properties");
        Files.writeString(file, "incumbent.election.group=orders\n", StandardCharsets.UTF_16);

        assertResult(
                ConfigChecks.files(() -> new ConfigFiles(directory, Map.of())),
                "config.files",
                FAILED,
                file + " (not UTF-8",
                "Correct the setting");
    }

    @Test
    void warnsAboutTracingAgent() {
        var agent = "-javaagent:/opt/opentelemetry-javaagent.jar";

        assertResult(
                ConfigChecks.environment(Map.of("JAVA_TOOL_OPTIONS", agent), Optional.empty(), List.of()),
                "config.tracing",
                WARNING,
                "",
                "OTEL_JAVAAGENT_ENABLED");
        assertThat(ConfigChecks.environment(
                        Map.of("JAVA_TOOL_OPTIONS", agent, "OTEL_JAVAAGENT_ENABLED", "false"),
                        Optional.empty(),
                        List.of()))
                .hasSize(1);
    }

    @Test
    void hangingCheckDoesNotHideOthers() {
        var released = new CountDownLatch(1);
        var hanging = new Check() {
            @Override
            public String name() {
                return "hanging";
            }

            @Override
            public void run(Consumer<Result> results) throws InterruptedException {
                released.await();
            }

            @Override
            public Duration timeout() {
                return Duration.ofMillis(50);
            }
        };

        var results = CheckRunner.run(List.of(hanging, SingleCheck.skipped("other", "")));
        released.countDown();

        assertResult(results, "hanging", FAILED, "did not finish");
        assertResult(results, "other", SKIPPED, "");
    }
}
