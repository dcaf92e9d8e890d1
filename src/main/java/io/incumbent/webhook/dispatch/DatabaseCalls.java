package io.incumbent.webhook.dispatch;

import io.incumbent.platform.time.Backoff;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/** The threads and the backoff that the database calls of this package share. */
final class DatabaseCalls {

    /** The backoff after a failed database call. */
    static final Backoff BACKOFF = new Backoff(
            Duration.ofMillis(50),
            Duration.ofSeconds(2),
            () -> ThreadLocalRandom.current().nextLong());

    private DatabaseCalls() {}

    /**
     * Creates an executor that starts each call at once. It uses platform threads, because a virtual thread that waits
     * for a response is woken through the poller and the scheduler, which adds latency to every call.
     */
    static Executor newExecutor() {
        var pool = Executors.newCachedThreadPool(
                Thread.ofPlatform().name("dispatch-", 0).daemon().factory());
        return call -> {
            try {
                pool.execute(call);
            } catch (OutOfMemoryError _) {
                // The operating system has refused a new thread. Callers assume that every call runs.
                Thread.startVirtualThread(call);
            }
        };
    }
}
