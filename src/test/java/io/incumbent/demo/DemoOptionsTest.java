package io.incumbent.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.TestConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DemoOptionsTest {

    @Test
    void usesDefaultsForEmptyEnvironment() throws DemoException {
        var ttl = Duration.parse(TestConfig.DEFAULT.get("incumbent.election.ttl"));

        assertThat(DemoOptions.from(Map.of())).isEqualTo(new DemoOptions(3, ttl, Optional.empty(), DemoPorts.DEFAULT));
    }

    @Test
    void treatsEmptyVariablesAsUnset() throws DemoException {
        assertThat(DemoOptions.from(Map.of("INSTANCES", "", "TTL", " ", "DEMO_SECONDS", "")))
                .isEqualTo(DemoOptions.from(Map.of()));
    }

    @Test
    void readsOptionsFromEnvironment() throws DemoException {
        assertThat(DemoOptions.from(Map.of("INSTANCES", "5", "TTL", "3s", "DEMO_SECONDS", "30", "FIRST_PORT", "20000")))
                .isEqualTo(new DemoOptions(
                        5, Duration.ofSeconds(3), Optional.of(Duration.ofSeconds(30)), DemoPorts.consecutive(20_000)));
    }

    @ParameterizedTest
    @CsvSource({
        "INSTANCES, 0",
        "INSTANCES, 10",
        "INSTANCES, -1",
        "INSTANCES, x",
        "INSTANCES, 3.5",
        "INSTANCES, 99999999999",
        "TTL, banana",
        "TTL, 100ms",
        "TTL, 999ms",
        "TTL, 61s",
        "TTL, 2m",
        "TTL, 3",
        "TTL, -3s",
        "TTL, 99999999999s",
        "DEMO_SECONDS, 0",
        "DEMO_SECONDS, -5",
        "DEMO_SECONDS, 30s",
        "DEMO_SECONDS, 86401",
        "FIRST_PORT, 65001"
    })
    void rejectsInvalidValueWithOneLineMessage(String name, String value) {
        var error = catchThrowableOfType(DemoException.class, () -> DemoOptions.from(Map.of(name, value)));

        assertThat(error.exitCode()).isEqualTo(2);
        assertThat(error).hasMessageStartingWith(name + "=" + value + " is invalid. ");
        assertThat(error.getMessage()).doesNotContain("\n").contains("for example " + name + "=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3s", "9s", "60s"})
    void ridesThroughDatabaseOutageAndSetsNoTimingButTheTtl(String ttl) throws DemoException {
        assertThat(DemoOptions.from(Map.of("TTL", ttl)).electionEnvironment())
                .containsOnlyKeys("INCUMBENT_ELECTION_DATABASE_OUTAGE", "INCUMBENT_ELECTION_TTL")
                .containsEntry("INCUMBENT_ELECTION_DATABASE_OUTAGE", "ride-through");
    }

    @Test
    void stepsDownWithoutPostgresIfTtlIsTooShort() throws DemoException {
        assertThat(DemoOptions.from(Map.of("TTL", "2999ms")).electionEnvironment())
                .containsEntry("INCUMBENT_ELECTION_DATABASE_OUTAGE", "step-down");
    }

    @Test
    void explainsPortConflictAndSuggestsFix() throws Exception {
        try (var occupiedSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var ports = DemoPorts.consecutive(occupiedSocket.getLocalPort());

            assertThatThrownBy(() -> ports.requireFree(0))
                    .isInstanceOf(DemoException.class)
                    .hasMessageContainingAll(
                            "Port " + occupiedSocket.getLocalPort() + " is already in use (PostgreSQL).",
                            "FIRST_PORT=",
                            "  lsof -nP -iTCP:" + occupiedSocket.getLocalPort() + " -sTCP:LISTEN");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1s", "1500ms", "2999ms"})
    void derivesValidTimingFromVeryShortTtl(String ttl) throws DemoException {
        var timing = DemoOptions.from(Map.of("TTL", ttl)).electionEnvironment();

        var validated = new Timing(
                Duration.parse(timing.get("INCUMBENT_ELECTION_TTL")),
                Duration.parse(timing.get("INCUMBENT_ELECTION_RENEW_INTERVAL")),
                Duration.parse(timing.get("INCUMBENT_ELECTION_MARGIN")),
                Duration.parse(timing.get("INCUMBENT_ELECTION_CALL_TIMEOUT")),
                Duration.parse(timing.get("INCUMBENT_ELECTION_DRAIN_TIMEOUT")),
                Timing.RedisOutage.STEP_DOWN);
        assertThat(validated.trust()).isPositive();
    }
}
