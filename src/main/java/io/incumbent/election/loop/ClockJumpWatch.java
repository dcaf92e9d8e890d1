package io.incumbent.election.loop;

import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Ticker;
import io.incumbent.platform.time.WallClockJumpDetector;
import java.time.InstantSource;

/** Notices when the wall clock jumps ahead of the monotonic clock, which indicates that the machine was suspended. */
public final class ClockJumpWatch {

    private static final Log LOG = Log.of(ClockJumpWatch.class);

    private final Ticker ticker;
    private final InstantSource wallClock;
    private final WallClockJumpDetector detector;

    public ClockJumpWatch(Ticker ticker, InstantSource wallClock, Timing timing) {
        this.ticker = ticker;
        this.wallClock = wallClock;
        // A smaller wall clock jump cannot be distinguished from clock drift, and is absorbed by the safety margin.
        this.detector = new WallClockJumpDetector(timing.margin().dividedBy(2));
    }

    /** Returns whether the clock has jumped since the previous call. */
    boolean hasJumped() {
        long before = ticker.nanos();
        var jump = detector.detectJump(before, wallClock.instant(), ticker.nanos());
        jump.ifPresent(ahead -> LOG.warn(LogMessage.of("the wall clock jumped ahead of the monotonic clock. If this"
                        + " machine was suspended, its lease and term may have expired, so a leader stays inactive"
                        + " until its next lease renewal.")
                .with("aheadMs", ahead.toMillis())));
        return jump.isPresent();
    }
}
