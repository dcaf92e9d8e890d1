package io.incumbent.platform.time;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects when the wall clock jumps ahead of the monotonic clock ({@link Ticker}). When a hypervisor pauses a virtual
 * machine, none of the guest's clocks count the pause, and the later correction of the wall clock is the only evidence
 * of it.
 *
 * <p>Only consecutive readings are compared, so drift and slewing never add up to a jump, and each jump is reported
 * once. Backward jumps are ignored. This class is not thread-safe.
 */
public final class WallClockJumpDetector {

    private final Duration tolerance;
    private @Nullable Reading lastReading;

    private record Reading(long before, Instant wall) {}

    /** Creates a detector that ignores forward jumps of up to {@code tolerance}. */
    public WallClockJumpDetector(Duration tolerance) {
        this.tolerance = tolerance;
    }

    /**
     * Records a reading of both clocks and checks it for a jump. The wall clock reading is bracketed by two monotonic
     * readings, so a thread that stalls between the reads does not cause a false positive.
     *
     * @param before the monotonic clock, read immediately before the wall clock
     * @param after the monotonic clock, read immediately after the wall clock
     * @return how far the wall clock has jumped ahead since the previous reading, or empty if the jump is within the
     *     tolerance or this is the first reading
     */
    public Optional<Duration> detectJump(long before, Instant wall, long after) {
        var previous = lastReading;
        lastReading = new Reading(before, wall);
        if (previous == null) {
            return Optional.empty();
        }
        var maxElapsed = Duration.ofNanos(after - previous.before());
        var ahead = Duration.between(previous.wall(), wall).minus(maxElapsed);
        return Optional.of(ahead).filter(jump -> jump.compareTo(tolerance) > 0);
    }
}
