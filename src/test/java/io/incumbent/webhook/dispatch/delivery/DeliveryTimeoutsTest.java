package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.intake.schedule.SchedulesConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryTimeoutsTest {

    private final DeliveryTimeouts timeouts = DeliveryTimeouts.of(
            TestConfig.of(SourcesConfig.class, Map.of("incumbent.sources.billing.timeout", "2m")),
            TestConfig.of(
                    SchedulesConfig.class,
                    Map.of(
                            "incumbent.schedules.report.cron", "@daily",
                            "incumbent.schedules.sync.cron", "@daily",
                            "incumbent.schedules.sync.source", "shop",
                            "incumbent.schedules.invoice.cron", "@daily",
                            "incumbent.schedules.invoice.source", "billing")));

    /** An empty timeout means that the default applies. */
    @ParameterizedTest
    @CsvSource({
        "report, report@2026-11-30T05:00:00Z, P1D",
        "shop, sync@2026-11-30T05:00:00Z, P1D",
        "shop, order-17,",
        "shop, sync@example.com,",
        "shop, report@2026-11-30T05:00:00Z,",
        "other, sync@2026-11-30T05:00:00Z,",
        "billing, order-17, PT2M",
        "billing, invoice@2026-11-30T05:00:00Z, PT2M",
    })
    void appliesJobTimeoutOnlyToScheduledSignals(String source, String key, Duration timeout) {
        assertThat(timeouts.find(source, key)).isEqualTo(Optional.ofNullable(timeout));
    }
}
