package io.incumbent.platform.logging;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Logs events that clients can trigger, at most once a minute for each kind of event, so that clients cannot flood the
 * log. The {@code leftOut} field reports how many events of the same kind were suppressed since the previous line.
 */
public final class RateLimitedLog {

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Log log;
    private final LogRateLimiter limit;

    /** @param clock a monotonic clock, in nanoseconds */
    public RateLimitedLog(Log log, LongSupplier clock) {
        this.log = log;
        this.limit = new LogRateLimiter(INTERVAL, clock);
    }

    /**
     * @param kind the rate-limiting key, which must come from a small, fixed set
     * @param cause the error whose stack trace is logged, or null
     * @return whether the message was logged
     */
    public boolean log(Level level, String kind, LogMessage message, @Nullable Throwable cause) {
        var suppressed = limit.tryAcquire(kind);
        suppressed.ifPresent(count -> log.log(level, count == 0 ? message : message.with("leftOut", count), cause));
        return suppressed.isPresent();
    }
}
