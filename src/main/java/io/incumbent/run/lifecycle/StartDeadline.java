package io.incumbent.run.lifecycle;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * When an invocation gives up on starting its job. The wait after a promotion of PostgreSQL does not count. It begins
 * only when an instance first sees the promotion, so an invocation would otherwise fail although both stores work.
 *
 * @param extension how much the deadline has been extended
 * @param waitSeenAt the time of the latest observation, if the election was waiting then
 */
public record StartDeadline(Deadline at, Duration extension, Optional<Long> waitSeenAt) {

    /** Observations are at most a second apart, so a longer interval means that the process was paused. */
    private static final Duration MAX_STEP = Duration.ofSeconds(2);

    static StartDeadline after(Duration limit, long now) {
        return new StartDeadline(Deadline.after(limit, now), Duration.ZERO, Optional.empty());
    }

    StartDeadline afterObservation(boolean awaitsPromotion, long now) {
        var waited = Duration.ofNanos(Math.min(now - waitSeenAt.orElse(now), MAX_STEP.toNanos()));
        return new StartDeadline(
                Deadline.after(waited, at.nanos()),
                extension.plus(waited),
                awaitsPromotion ? Optional.of(now) : Optional.empty());
    }
}
