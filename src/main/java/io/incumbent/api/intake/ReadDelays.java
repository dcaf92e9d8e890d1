package io.incumbent.api.intake;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;

/**
 * Estimates how long a request may have waited in its socket. If the process has been paused, it reads requests whose
 * senders gave up long ago, and may since have retried on another instance.
 */
final class ReadDelays {

    static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    /** A longer gap between two ticks is a pause. Senders wait at least this long for a response. */
    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    /** How long the requests that queued up during a pause can take to be read. */
    private static final Duration BACKLOG_TIME = Duration.ofSeconds(10);

    private final Ticker ticker;
    private long lastTickNanos;
    private long pauseStartNanos;
    private Deadline backlogEnd;

    ReadDelays(Ticker ticker) {
        this.ticker = ticker;
        this.lastTickNanos = ticker.nanos();
        this.backlogEnd = new Deadline(lastTickNanos);
    }

    /** Records that the process is running, and returns the possible delay of a request that is read now. */
    synchronized Duration tick() {
        long now = ticker.nanos();
        if (now - lastTickNanos > MAX_GAP.toNanos()) {
            if (backlogEnd.hasPassed(lastTickNanos)) { // Otherwise, requests from the previous pause may be unread.
                pauseStartNanos = lastTickNanos;
            }
            backlogEnd = Deadline.after(BACKLOG_TIME, now);
        }
        lastTickNanos = now;
        return backlogEnd.hasPassed(now) ? Duration.ZERO : Duration.ofNanos(now - pauseStartNanos);
    }
}
