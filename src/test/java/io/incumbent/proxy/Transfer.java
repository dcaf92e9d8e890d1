package io.incumbent.proxy;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/** One message on its way. The sender can wait for the receiver, which makes the result of a disconnect repeatable. */
final class Transfer {

    private static final int STALL_MILLIS = 100;

    private final ScriptedMessage sent;
    private final CountDownLatch head = new CountDownLatch(1);
    private final CountDownLatch end = new CountDownLatch(1);
    private final Semaphore bodyBytes = new Semaphore(0);

    Transfer(ScriptedMessage sent) {
        this.sent = sent;
    }

    void receive(ReceivedMessage message) throws IOException, InterruptedException {
        head.countDown();
        if (sent.body.length >= ScriptedExchange.LARGE) {
            Thread.sleep(STALL_MILLIS); // Causes backpressure. No result depends on the duration.
        }
        message.readBody(sent, bodyBytes::release);
        end.countDown();
    }

    void awaitEnd() throws InterruptedException {
        assertThat(end.await(Wire.TIMEOUT_MILLIS, MILLISECONDS))
                .as("the message ends")
                .isTrue();
    }

    /** Waits until the receiver has everything before the given position. A proxy cannot pass on a partial head. */
    void awaitArrival(int position) throws InterruptedException {
        if (position >= sent.headLength) {
            assertThat(head.await(Wire.TIMEOUT_MILLIS, MILLISECONDS))
                    .as("the head arrives")
                    .isTrue();
            int count = sent.bodyBytesBefore(position);
            assertThat(bodyBytes.tryAcquire(count, Wire.TIMEOUT_MILLIS, MILLISECONDS))
                    .as("%d bytes of the body arrive", count)
                    .isTrue();
            bodyBytes.release(count);
        }
    }
}
