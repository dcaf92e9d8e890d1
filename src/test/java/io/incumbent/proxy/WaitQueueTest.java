package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitQueueTest {

    private final WaitQueue<Integer> queue = new WaitQueue<>();

    @Test
    void releasesFewRequestsAtFirstAndMoreWithResponsesAndTime() {
        IntStream.range(0, 1000).forEach(queue::add);

        assertThat(queue.release(0)).containsExactly(0, 1, 2, 3);
        assertThat(queue.release(1)).isEmpty();
        assertThat(queue.remove(2)).isTrue();
        assertThat(queue.release(2)).containsExactly(4);
        assertThat(queue.release(Duration.ofSeconds(4).toNanos())).hasSize(995);
    }

    @Test
    void startsOverWithSameRequestAfterFailedAttempt() {
        IntStream.range(0, 1000).forEach(queue::add);

        queue.add(queue.release(0).getFirst());

        assertThat(queue.release(Duration.ofSeconds(4).toNanos())).containsExactly(0, 4, 5, 6);
    }
}
