package io.incumbent.webhook.dispatch;

import io.incumbent.platform.time.Backoff;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;

/** The threads and the backoff that the database calls of this package share. */
final class DatabaseCalls {

    /** Creates the threads on which database calls run. */
    static final ThreadFactory THREADS = Thread.ofVirtual().name("dispatch-", 0).factory();

    /** The backoff after a failed database call. */
    static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2), () -> ThreadLocalRandom.current()
                    .nextLong());

    private DatabaseCalls() {}
}
