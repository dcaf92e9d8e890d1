package io.incumbent.client;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * A point in time, as read from two clocks. {@link System#nanoTime()} stands still while the machine is suspended, and
 * the wall clock can be set back. Elapsed time is the larger of the two differences, so a fault of either clock can
 * make a deadline earlier, but never later.
 */
record Moment(long monotonicNanos, long wallMillis) {

    /** Timed waits do not count suspension either, so a thread that waits for a deadline checks at least this often. */
    private static final long MAX_WAIT_MILLIS = 100;

    static final Supplier<Moment> CLOCK = Moment::now;

    static Moment now() {
        return new Moment(System.nanoTime(), System.currentTimeMillis());
    }

    Duration since(Moment earlier) {
        var monotonic = Duration.ofNanos(monotonicNanos - earlier.monotonicNanos);
        var wall = Duration.ofMillis(wallMillis - earlier.wallMillis);
        return monotonic.compareTo(wall) >= 0 ? monotonic : wall;
    }

    Duration elapsed() {
        return now().since(this);
    }

    /** Returns the timeout for one step of a wait. It is never 0, which would mean no timeout. */
    static long waitMillis(Duration remaining) {
        return Math.max(1, Math.min(MAX_WAIT_MILLIS, remaining.toMillis()));
    }
}
