package io.incumbent.webhook.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.signal.SignalBody;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DeliveryTaskTest {

    /**
     * After a brief loss of leadership, both the handler and the dispatcher try to requeue the signal. Only one of them
     * may succeed, because the signal can be claimed again as soon as it is requeued.
     */
    @Test
    void cannotBeCanceledAfterHandlerFinishes() {
        var task = newTask();

        assertThat(task.markFinished()).isTrue();
        assertThat(task.cancelBeforeSend()).isFalse();
        assertThat(task.maySend()).isFalse();
    }

    @Test
    void ignoresHandlerOutcomeAfterCancellation() {
        var task = newTask();

        assertThat(task.cancelBeforeSend()).isTrue();
        assertThat(task.markFinished()).isFalse();
        assertThat(task.maySend()).isFalse();
    }

    private static DeliveryTask newTask() {
        var signal = new ClaimedSignal(
                new ClaimHandle(new UUID(0, 1), "web-0", 1),
                0,
                "",
                "key",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                true,
                new SignalBody(new byte[0]),
                Instant.EPOCH,
                Duration.ZERO,
                Duration.ZERO,
                Optional.empty());
        return new DeliveryTask(signal, Deadline.after(Duration.ofMinutes(1), 0), () -> 0, () -> true);
    }
}
