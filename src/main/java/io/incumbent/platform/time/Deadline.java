package io.incumbent.platform.time;

import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * A point in time on this process's monotonic clock. The clock has an arbitrary origin and can wrap around, so two
 * readings must be compared by their difference.
 *
 * @param nanos the value of {@link Ticker#nanos()} at the deadline
 */
public record Deadline(long nanos) {

    /** The maximum delay, about 100 years. The cap prevents the difference between two readings from overflowing. */
    public static final Duration MAX_DELAY = Duration.ofDays(36_500);

    public static Deadline after(Duration delay, long now) {
        return new Deadline(now + ComparableUtils.min(delay, MAX_DELAY).toNanos());
    }

    public static boolean isDue(Optional<Deadline> deadline, long now) {
        return deadline.isPresent() && deadline.get().hasPassed(now);
    }

    public static boolean isPending(Optional<Deadline> deadline, long now) {
        return deadline.isPresent() && !deadline.get().hasPassed(now);
    }

    /** Returns whether {@code now} is at or after the deadline. */
    public boolean hasPassed(long now) {
        return now - nanos >= 0;
    }

    /** Returns the time remaining until the deadline, or zero if it has passed. */
    public Duration remaining(long now) {
        return hasPassed(now) ? Duration.ZERO : Duration.ofNanos(nanos - now);
    }

    public boolean isAfter(Deadline other) {
        return nanos - other.nanos > 0;
    }

    public Deadline earlier(Deadline other) {
        return nanos - other.nanos <= 0 ? this : other;
    }

    public Deadline later(Deadline other) {
        return nanos - other.nanos >= 0 ? this : other;
    }
}
