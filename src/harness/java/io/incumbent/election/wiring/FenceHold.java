package io.incumbent.election.wiring;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A breakpoint in fenced work. It blocks the work at a chosen point to simulate a process pause. */
public final class FenceHold {

    public enum Point {
        BEFORE_FENCE,
        AFTER_FENCE,
        BEFORE_COMMIT
    }

    private final Point point;
    private final CountDownLatch reached = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    public FenceHold(Point point) {
        this.point = point;
    }

    /**
     * Waits until fenced work reaches the hold point.
     *
     * @throws IllegalStateException if no fenced work reaches it in time
     */
    public void awaitReached() throws InterruptedException {
        if (!reached.await(60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no fenced work reached " + point);
        }
    }

    /** Unblocks the waiting work. Work that arrives later is no longer blocked. */
    public void release() {
        released.countDown();
    }

    public void blockIfAt(Point current) {
        if (current != point) {
            return;
        }
        reached.countDown();
        try {
            if (!released.await(30, TimeUnit.SECONDS)) {
                throw new IllegalStateException("never released");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
