package io.incumbent.api.body;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the total memory used by request bodies that are being received or parsed, across all connections. */
@Singleton
public class BodyBudget {

    private final long maxBytes;
    private final AtomicLong reservedBytes = new AtomicLong();

    /** Sets the budget to one eighth of the heap, which holds two of the largest webhooks. */
    @Inject
    BodyBudget() {
        this(Runtime.getRuntime().maxMemory() / 8);
    }

    BodyBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reserves the given number of bytes. Returns false and reserves nothing if that would exceed the budget. */
    boolean tryReserve(int bytes) {
        if (reservedBytes.addAndGet(bytes) <= maxBytes) {
            return true;
        }
        reservedBytes.addAndGet(-bytes);
        return false;
    }

    void release(int bytes) {
        reservedBytes.addAndGet(-bytes);
    }
}
