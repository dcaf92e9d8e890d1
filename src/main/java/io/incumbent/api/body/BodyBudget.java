package io.incumbent.api.body;

import jakarta.inject.Singleton;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the total memory used by request bodies that are being received or parsed, across all connections. */
@Singleton
public class BodyBudget {

    /** One eighth of the heap, which holds two of the largest webhooks. */
    private final long maxBytes = Runtime.getRuntime().maxMemory() / 8;

    private final AtomicLong reservedBytes = new AtomicLong();

    /** Returns false and reserves nothing if the bytes would exceed the budget. */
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
