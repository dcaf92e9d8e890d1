package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jboss.logging.Logger.Level;

/** Counts dead-lettered signals by cause, and logs a warning at most once a minute for each cause. */
@Singleton
public class DeadSignals {

    private final MeterRegistry registry;
    private final RateLimitedLog log;
    private final SortedMap<String, Long> causes = new TreeMap<>();
    private Instant lastAt = Instant.EPOCH;

    /**
     * A summary of the signals that this process has dead-lettered since it started.
     *
     * @param causes the count for each cause, never empty. A cause is an HTTP status, {@code max-age}, or
     *     {@code worker}.
     * @param lastAt when the last signal was dead-lettered, according to the local clock
     */
    public record Summary(SortedMap<String, Long> causes, Instant lastAt) {

        public long count() {
            return causes.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    DeadSignals(MeterRegistry registry, Ticker ticker) {
        this.registry = registry;
        this.log = new RateLimitedLog(Log.of(DeadSignals.class), ticker::nanos);
    }

    static Counter counter(MeterRegistry registry, String cause) {
        return registry.counter("incumbent.dispatch.dead", "cause", cause);
    }

    public synchronized void add(UUID signal, Outcome.Dead dead) {
        counter(registry, dead.cause()).increment();
        causes.merge(dead.cause(), 1L, Long::sum);
        lastAt = Instant.now();
        var message = LogMessage.of("signal dead-lettered")
                .with("cause", dead.cause())
                .with("signal", signal);
        log.log(Level.WARN, dead.cause(), message, null);
    }

    /** Returns the summary, or empty if no signal has been dead-lettered. */
    public synchronized Optional<Summary> summary() {
        return causes.isEmpty()
                ? Optional.empty()
                : Optional.of(new Summary(Collections.unmodifiableSortedMap(new TreeMap<>(causes)), lastAt));
    }
}
