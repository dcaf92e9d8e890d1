package io.incumbent.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.check.Result.Status;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.process.HttpReceiver;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.schedule.SchedulesConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetChecklistTest {

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void closeVertx() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            election.group=a                                  | SKIPPED | No delivery target
            sources.a.scheme=github                           | WARNING | queue: a.
            signals.authentication=none                       | WARNING | queue: default.
            schedules.a.cron=x                                | WARNING | queue: a.
            sources.a.scheme=github sources.b.url=URL         | WARNING | queue: a.
            sources.a.scheme=github access.workers-file=x     | SKIPPED | cannot tell
            sources.a.scheme=github dispatch.bearer-tokens=x  | SKIPPED | cannot tell
            sources.a.id=x dispatch.authentication=none       | SKIPPED | cannot tell
            sources.a.scheme=github dispatch.url=URL          | OK      | Connected
            schedules.a.cron=x sources.a.url=URL              | OK      | Connected
            signals.authentication=none sources.a.url=URL     | OK      | Connected
            """)
    void reportsSourcesThatNothingWouldProcess(String lines, Status status, String message) {
        try (var target = HttpReceiver.start()) {
            var settings = new HashMap<>(
                    Map.of("incumbent.dispatch.authentication", "bearer", "incumbent.delivery.connect-timeout", "9s"));
            for (var line : lines.replace("URL", target.url().toString()).split(" ", -1)) {
                var pair = line.split("=", 2);
                settings.put("incumbent." + pair[0], pair[1]);
            }
            var checklist = new TargetChecklist(
                    TestConfig.of(DispatchConfig.class, settings),
                    TestConfig.of(DeliveryConfig.class, settings),
                    TestConfig.of(SourcesConfig.class, settings),
                    TestConfig.of(SignalsConfig.class, settings),
                    TestConfig.of(SchedulesConfig.class, settings),
                    TestConfig.of(AccessConfig.class, settings),
                    vertx,
                    System::nanoTime);

            var first = CheckRunner.run(checklist.checks()).getFirst();

            assertThat(first.status()).isEqualTo(status);
            assertThat(first.message()).contains(message);
        }
    }
}
