package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.queue.ClaimStatement.Claimed;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Counts this instance's claims and outcomes, and measures the time from storing a signal to completing it. */
@Singleton
class ClaimMeters {

    private static final int MAX_TRACKED_CLAIMS = 10_000;

    private final MeterRegistry registry;
    private final Counter claimedCounter;
    private final Counter takenOverCounter;
    private final Timer lagTimer;
    private final Counter retryCounter;
    private final Timer latencyTimer;
    private final Ticker ticker;
    private final DeadSignals deadSignals;

    /**
     * The monotonic time at which each recently claimed signal was stored, used to measure latency. The oldest entries
     * are evicted, because some outcomes are never reported to this instance.
     */
    private final LinkedHashMap<ClaimHandle, Long> storedAtNanos = new LinkedHashMap<>();

    ClaimMeters(MeterRegistry registry, DeadSignals deadSignals, Ticker ticker) {
        this.registry = registry;
        this.ticker = ticker;
        this.deadSignals = deadSignals;
        retryCounter = registry.counter("incumbent.dispatch.retries");
        latencyTimer = registry.timer("incumbent.dispatch.latency");
        // Register the counters at zero, because Prometheus would otherwise miss the first increment. The other
        // causes of dead-lettering are HTTP statuses, which are too many to register in advance.
        Stream.of("max-age", "worker").forEach(cause -> DeadSignals.counter(registry, cause));
        claimedCounter = registry.counter("incumbent.dispatch.claimed");
        takenOverCounter = registry.counter("incumbent.dispatch.taken.over");
        lagTimer = registry.timer("incumbent.dispatch.lag");
        Stream.of("completed", "failed", "dead", "given_back", "late").forEach(this::settledCounter);
    }

    private Counter settledCounter(String outcome) {
        return registry.counter("incumbent.dispatch.settled", "outcome", outcome);
    }

    void recordClaimed(Claimed batch) {
        if (!batch.signals().isEmpty()) {
            claimedCounter.increment(batch.signals().size());
            takenOverCounter.increment(batch.takenOver());
            lagTimer.record(batch.lag());
            batch.signals().forEach(this::trackClaim);
        }
    }

    private synchronized void trackClaim(ClaimedSignal signal) {
        if (!signal.isFresh()) {
            retryCounter.increment();
        }
        storedAtNanos.put(signal.handle(), ticker.nanos() - signal.age().toNanos());
        if (storedAtNanos.size() > MAX_TRACKED_CLAIMS) {
            storedAtNanos.pollFirstEntry();
        }
    }

    void recordSettled(Map<ClaimHandle, Outcome> outcomes, Set<ClaimHandle> settled) {
        outcomes.forEach((handle, outcome) -> {
            if (settled.contains(handle)) {
                settledCounter(outcome.code().toLowerCase(Locale.ROOT)).increment();
                recordLatency(handle, outcome);
                if (outcome instanceof Outcome.Dead dead) {
                    deadSignals.add(handle.signal(), dead);
                }
            } else {
                settledCounter("late").increment();
            }
        });
    }

    private synchronized void recordLatency(ClaimHandle handle, Outcome outcome) {
        var storedNanos = storedAtNanos.remove(handle);
        if (storedNanos != null && outcome instanceof Outcome.Completed) {
            latencyTimer.record(Math.max(0, ticker.nanos() - storedNanos), TimeUnit.NANOSECONDS);
        }
    }
}
