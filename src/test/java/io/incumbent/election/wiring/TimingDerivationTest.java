package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.TestConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimingDerivationTest {

    /** The last column is the longest TTL that the default timings do not fit. */
    @ParameterizedTest
    @CsvSource({"database-outage=step-down, 7000", "database-outage=ride-through, 7666", "lease-store=postgresql, 7000"
    })
    void everyTtlFromThreeSecondsWorksAlone(String mode, int longestDerived) {
        var millis = Stream.concat(
                Stream.iterate(3000, ttl -> ttl <= 9000, ttl -> ttl + 125),
                Stream.of(longestDerived, longestDerived + 1));

        assertThat(millis).allSatisfy(ttl -> {
            var settings = mode + " ttl=" + ttl + "ms";
            var timing = timing(settings);
            if (ttl > longestDerived) {
                assertThat(describe(timing)).isEqualTo("3s 1s 1s");
                return;
            }
            assertThat(timing.margin()).hasMillis(ttl / 9);
            assertThat(timing.renewInterval()).isEqualTo(timing.callTimeout());
            assertThat(timing.ttl().minus(timing.renewInterval()))
                    .as("the time for the default fence limit")
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
            var longerTimeout = " call-timeout=" + timing.callTimeout().plusMillis(1);
            assertThat(timing.callTimeout().equals(Duration.ofSeconds(1))
                            || catchThrowable(() -> timing(settings + longerTimeout)) != null)
                    .as("the call timeout is the default, or else the longest possible")
                    .isTrue();
        });
    }

    /** The last column is the renew interval, the margin and the call timeout. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ttl=3s                                                    | 1s 333ms 1s
            ttl=3s database-outage=ride-through                       | 666ms 333ms 666ms
            ttl=3s margin=1s                                          | 999ms 1s 999ms
            ttl=5s renew-interval=1500ms                              | 1500ms 1s 1s
            ttl=5s renew-interval=2s                                  | 2s 555ms 1s
            ttl=5s renew-interval=2s database-outage=ride-through     | 2s 555ms 666ms
            ttl=5s call-timeout=100ms                                 | 1s 555ms 100ms
            ttl=3s call-timeout=600ms database-outage=ride-through    | 800ms 333ms 600ms
            ttl=30s call-timeout=5s                                   | 5s 1s 5s
            renew-interval=500ms                                      | 500ms 1s 500ms
            ttl=2s renew-interval=400ms call-timeout=400ms drain-timeout=1s | 400ms 1s 400ms
            """)
    void derivesOnlyUnsetTimingsOfRejectedCombination(String settings, String expected) {
        assertThat(describe(timing(settings))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ttl=2999ms               | of 3s or more          | call-timeout and drain-timeout to fit it
            ttl=5s renew-interval=3s | renew-interval (3s)    | remove incumbent.election.renew-interval
            ttl=3s call-timeout=2s   | less than half of ttl  | remove incumbent.election.call-timeout
            ttl=3s margin=2900ms     | (3s - 2.9s)            | remove incumbent.election.margin
            ttl=3s margin=0s         | greater than zero      | remove incumbent.election.margin
            renew-interval=100ms     | call-timeout (0.3s)    | remove incumbent.election.renew-interval
            ttl=3s drain-timeout=3s  | drain-timeout (3s)     | shorter than incumbent.election.ttl (3s)
            ttl=2h                   | must not be longer     | after a crash
            ttl=0s                   | greater than zero      | but is 0s
            ttl=3s call-timeout=1s database-outage=ride-through | (3s) to be | remove incumbent.election.call-timeout
            """)
    void explainsImpossibleCombination(String settings, String cause, String ending) {
        assertThatThrownBy(() -> timing(settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(cause)
                .hasMessageEndingWith(ending);
    }

    private static Timing timing(String settings) {
        Map<String, String> values = Arrays.stream(settings.split(" "))
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> "incumbent.election." + pair[0], pair -> pair[1]));
        return TimingDerivation.of(TestConfig.of(ElectionConfig.class, values), values::containsKey)
                .timing();
    }

    private static String describe(Timing timing) {
        return Stream.of(timing.renewInterval(), timing.margin(), timing.callTimeout())
                .map(ConfigRules::formatDuration)
                .collect(Collectors.joining(" "));
    }
}
