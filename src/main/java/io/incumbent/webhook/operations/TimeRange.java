package io.incumbent.webhook.operations;

import java.time.Instant;
import java.util.Optional;

/**
 * A range of time. An empty bound is unlimited.
 *
 * @param after the inclusive start. If it is later than the end, the range is empty.
 * @param before the exclusive end
 */
public record TimeRange(Optional<Instant> after, Optional<Instant> before) {

    public TimeRange {
        // PostgreSQL rejects reversed bounds, so a start that is later than the end is moved to the end.
        after = after.map(start -> earlier(start, before));
    }

    /** Returns the part of this range before the given time. */
    TimeRange endingBy(Instant end) {
        return new TimeRange(after, Optional.of(earlier(end, before)));
    }

    private static Instant earlier(Instant time, Optional<Instant> bound) {
        return bound.isPresent() && bound.get().isBefore(time) ? bound.get() : time;
    }
}
