package io.incumbent.api.intake;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReadDelaysTest {
    private final AtomicLong seconds = new AtomicLong();
    private final ReadDelays delays =
            new ReadDelays(() -> Duration.ofSeconds(seconds.get()).toNanos());

    @Test
    void reportsPauseOnlyForRequestsThatQueuedUpDuringIt() {
        seconds.set(2);
        assertThat(delays.tick()).isZero();

        seconds.set(12);
        assertThat(delays.tick()).hasSeconds(10);
        assertThat(delays.tick())
                .as("a request that is read after the timer has run")
                .hasSeconds(10);

        seconds.set(30);
        assertThat(delays.tick()).as("a second pause interrupts the backlog").hasSeconds(28);

        LongStream.rangeClosed(31, 40).forEach(second -> {
            seconds.set(second);
            delays.tick();
        });
        assertThat(delays.tick()).isZero();
    }
}
