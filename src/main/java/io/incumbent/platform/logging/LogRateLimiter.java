package io.incumbent.platform.logging;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Rate-limits log messages to one per kind and interval, and counts the suppressed messages. Entries are never evicted,
 * so the kinds must come from a small, fixed set.
 */
public final class LogRateLimiter {

    private final long intervalNanos;
    private final LongSupplier clock;
    private final Map<String, Window> windows = new ConcurrentHashMap<>();

    /** The current interval for one kind of message. It begins with the only message that is logged in it. */
    private record Window(long startedAt, int suppressedInPrevious, int suppressed) {}

    /** @param clock a monotonic clock, in nanoseconds */
    public LogRateLimiter(Duration interval, LongSupplier clock) {
        this.intervalNanos = interval.toNanos();
        this.clock = clock;
    }

    /** Returns whether a message of this kind may be logged now. If so, a new interval begins. */
    public boolean shouldLog(String kind) {
        return tryAcquire(kind).isPresent();
    }

    /**
     * Like {@link #shouldLog}, but returns the number of messages suppressed since the last allowed one, or empty if
     * this message is suppressed too.
     */
    public OptionalInt tryAcquire(String kind) {
        long now = clock.getAsLong();
        var window = windows.compute(kind, (_, current) -> {
            if (current == null) {
                return new Window(now, 0, 0);
            }
            return now - current.startedAt() >= intervalNanos
                    ? new Window(now, /* suppressedInPrevious= */ current.suppressed(), 0)
                    : new Window(current.startedAt(), current.suppressedInPrevious(), current.suppressed() + 1);
        });
        boolean isFirstInWindow = window.suppressed() == 0;
        return isFirstInWindow ? OptionalInt.of(window.suppressedInPrevious()) : OptionalInt.empty();
    }
}
