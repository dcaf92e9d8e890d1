package io.incumbent.webhook.dispatch.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Verifies that dead-lettered signals are reported without flooding the log. */
class DeadSignalsTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final DeadSignals deadSignals = new DeadSignals(meters, System::nanoTime);

    @Test
    void warnsAboutFirstSignalOfEachCause() {
        try (var log = new LogCapture(DeadSignals.class)) {
            var first = deadLetter("410", 157);
            deadLetter("max-age", 2);

            assertThat(log.lines()).hasSize(2).startsWith("WARN signal dead-lettered cause=410 signal=" + first);
            assertThat(log.lines().getLast()).startsWith("WARN signal dead-lettered cause=max-age");
        }
    }

    @Test
    void countsEachCauseSeparately() {
        deadLetter("410", 3);
        deadLetter("max-age", 2);

        assertThat(deadLetterCount("410")).isEqualTo(3);
        assertThat(deadLetterCount("max-age")).isEqualTo(2);
        var summary = deadSignals.summary().orElseThrow();
        assertThat(summary.causes()).containsExactly(Map.entry("410", 3L), Map.entry("max-age", 2L));
        assertThat(summary.count()).isEqualTo(5);
    }

    @Test
    void hasNoSummaryBeforeFirstDeadLetter() {
        assertThat(deadSignals.summary()).isEmpty();
    }

    private double deadLetterCount(String cause) {
        return meters.get("incumbent.dispatch.dead")
                .tag("cause", cause)
                .counter()
                .count();
    }

    private UUID deadLetter(String cause, int count) {
        var signal = UUID.randomUUID();
        for (int i = 0; i < count; i++) {
            deadSignals.add(signal, new Outcome.Dead(cause, cause + " detail"));
        }
        return signal;
    }
}
