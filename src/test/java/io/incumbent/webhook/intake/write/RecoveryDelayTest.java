package io.incumbent.webhook.intake.write;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryDelayTest {
    private static final Duration LONG_UPTIME = Duration.ofDays(1);

    private long now;
    private final RecoveryDelay delay =
            new RecoveryDelay(() -> this.postgresql, () -> now, InstantSource.fixed(Instant.EPOCH));
    private Optional<OutageLog.Status> postgresql =
            Optional.of(new OutageLog.Status(true, Instant.EPOCH, Optional.empty(), Optional.empty()));

    @Test
    void delaysOnlyForFiveSecondsAfterFailedWrite() {
        assertThat(delay.forBatch(now, LONG_UPTIME)).isZero();

        delay.recordFailedWrite();
        now += ofSeconds(2).toNanos();
        assertThat(delay.forBatch(now, LONG_UPTIME)).isEqualTo(ofSeconds(3));
        now += ofSeconds(3).toNanos();
        assertThat(delay.forBatch(now, LONG_UPTIME)).isZero();
    }

    @Test
    void delaysAfterSlowWrite() {
        assertThat(delay.forBatch(now - ofSeconds(2).toNanos(), LONG_UPTIME)).isEqualTo(ofSeconds(5));
    }

    @Test
    void delaysAfterRestartThatThisInstanceMissed() {
        assertThat(delay.forBatch(now, LONG_UPTIME.negated())).isZero();
        assertThat(delay.forBatch(now, ofSeconds(1))).isEqualTo(ofSeconds(4));
    }

    @ParameterizedTest
    @CsvSource({"false, 60, 5", "true, 2, 3", "true, 60, 0"})
    void delaysAfterOutageThatOnlyTheElectionNoticed(boolean reachable, int secondsAgo, int expectedSeconds) {
        var since = Instant.EPOCH.minusSeconds(secondsAgo);
        postgresql = Optional.of(new OutageLog.Status(
                reachable, since, Optional.empty(), Optional.of(new OutageLog.LastError("timeout", since))));

        assertThat(delay.forBatch(now, LONG_UPTIME)).isEqualTo(ofSeconds(expectedSeconds));
    }
}
