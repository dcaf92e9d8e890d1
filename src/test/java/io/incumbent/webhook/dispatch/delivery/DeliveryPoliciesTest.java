package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which delivery settings apply to a source. The source {@code tv} has the scheme {@code tradingview}. */
class DeliveryPoliciesTest {

    /** The expected values are the initial and maximum backoff, maximum age, expiry, breaker delay and claim lease. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                          | PT1S PT2S PT2M ALWAYS PT2S PT3S
            delivery.max-age=76h delivery.expire=failed                 | PT1S PT2S PT76H FAILED PT2S PT3S
            delivery.breaker-max-delay=30s dispatch.claim-lease=15s     | PT1S PT2S PT2M ALWAYS PT30S PT15S
            delivery.max-age=1h sources.tv.max-age=30s                  | PT1S PT2S PT30S ALWAYS PT2S PT3S
            sources.tv.expire=failed sources.tv.claim-lease=1m          | PT1S PT2S PT2M FAILED PT2S PT1M
            sources.tv.breaker-max-delay=500ms                          | PT1S PT2S PT2M ALWAYS PT0.5S PT3S
            delivery.max-backoff=1m                                     | PT1S PT1M PT2M ALWAYS PT2S PT3S
            delivery.initial-backoff=10s                                | PT10S PT10S PT2M ALWAYS PT2S PT3S
            sources.tv.initial-backoff=10s                              | PT10S PT10S PT2M ALWAYS PT2S PT3S
            sources.tv.max-backoff=500ms                                | PT0.5S PT0.5S PT2M ALWAYS PT2S PT3S
            delivery.max-backoff=6s sources.tv.initial-backoff=9s       | PT9S PT9S PT2M ALWAYS PT2S PT3S
            delivery.initial-backoff=9s sources.tv.max-backoff=6s       | PT6S PT6S PT2M ALWAYS PT2S PT3S
            delivery.breaker-initial-delay=10s                          | PT1S PT2S PT2M ALWAYS PT10S PT3S
            """)
    void prefersSourceThenExplicitGlobalSettingThenScheme(String settings, String expected) {
        var policy = policies(settings).of("tv");

        assertThat(List.of(
                        policy.initialBackoff(),
                        policy.maxBackoff(),
                        policy.maxAge().value(),
                        policy.expire(),
                        policy.breakerMaxDelay(),
                        policy.claimLease()))
                .map(String::valueOf)
                .containsExactly(expected.split(" ", -1));
    }

    @Test
    void otherSourcesKeepGlobalSettings() {
        var policies = policies("sources.github.scheme=github");

        assertThat(policies.of("github")).isEqualTo(policies.of("default"));
        assertThat(policies.of("github").maxBackoff()).hasHours(10);
        assertThat(policies.maxAge("github")).isEmpty();
        assertThat(policies.probeIntervals(SourceSelection.ALL)).isEqualTo(Map.of("tv", Duration.ofSeconds(2)));
        assertThat(policies.probeIntervals(SourceSelection.except(List.of("tv"))))
                .isEmpty();
        assertThat(policies.claimLeases(SourceSelection.of(List.of("github"))))
                .isEqualTo(ClaimLeases.uniform(Duration.ofSeconds(15)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""                    | 2 min (the scheme's default for incumbent.sources.tv.max-age)
            delivery.max-age=3m   | 3 min (incumbent.delivery.max-age)
            sources.tv.max-age=4m | 4 min (incumbent.sources.tv.max-age)
            """)
    void deadLetterNamesSettingThatApplied(String settings, String expected) {
        var schedule = new RetrySchedule(policies(settings), DeliverySettingsTest.config(Map.of()));

        var outcome = schedule.retryOrDeadLetter("tv", Duration.ofHours(1), Duration.ZERO, Duration.ZERO, "500");

        assertThat(outcome.detail()).isEqualTo("dead-lettered after retrying for " + expected + "; last error: 500");
    }

    @ParameterizedTest
    @CsvSource({
        "sources.tv.initial-backoff=0s, initial-backoff",
        "sources.tv.max-backoff=25d, max-backoff",
        "sources.tv.initial-backoff=5s sources.tv.max-backoff=4s, initial-backoff",
        "sources.tv.max-age=0s, max-age",
        "sources.tv.breaker-max-delay=0s, breaker-max-delay",
        "sources.tv.breaker-max-delay=31s, breaker-max-delay",
        "sources.tv.claim-lease=999ms, claim-lease"
    })
    void rejectsInvalidSettingOfSource(String settings, String name) {
        assertThatThrownBy(() -> policies(settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.sources.tv." + name);
    }

    private static DeliveryPolicies policies(String settings) {
        var values = new HashMap<String, String>();
        for (var setting : ("sources.tv.scheme=tradingview " + settings).strip().split(" ", -1)) {
            var parts = setting.split("=", 2);
            values.put("incumbent." + parts[0], parts[1]);
        }
        return TestDelivery.policies(values);
    }
}
