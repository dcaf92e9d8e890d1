package io.incumbent.run.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StartGateTest {

    private long now;
    private final StartGate gate = new StartGate(() -> now);

    @Test
    void runsKeepStartingUntilNoneIsLeft() {
        gate.enter();
        var quiet = gate.closeIfQuiet().orElseThrow().toCompletableFuture();

        assertThat(gate.enter()).isTrue();
        gate.leave();
        assertThat(quiet).isNotDone();
        gate.leave();
        assertThat(quiet).isDone();

        assertThat(gate.closeIfQuiet()).isEmpty();
        assertThat(gate.enter()).isFalse();
        gate.open();
        assertThat(gate.enter()).isTrue();
    }

    @Test
    void handoverDoesNotBeginJustBeforeARun() {
        gate.expect(Optional.of(Deadline.after(Duration.ofMillis(900), now)));
        var quiet = gate.closeIfQuiet().orElseThrow().toCompletableFuture();

        now += Duration.ofSeconds(1).toNanos();
        gate.checkQuiet();
        assertThat(quiet).isNotDone();
        assertThat(gate.waitedFor()).contains(Duration.ofSeconds(1));

        now += Duration.ofSeconds(1).toNanos(); // An outage keeps the run from starting.
        gate.checkQuiet();
        assertThat(quiet).isDone();
    }

    @Test
    void releaseWaitsForEveryRun() {
        gate.enter();
        var empty = gate.whenEmpty();
        gate.enter();
        gate.leave();

        assertThat(empty).isNotDone();
        gate.leave();
        assertThat(empty).isDone();
    }

    @Test
    void canceledHandoverDoesNotUndoAForcedShutdown() {
        gate.close(true);
        gate.open();

        assertThat(gate.enter()).isFalse();
    }
}
