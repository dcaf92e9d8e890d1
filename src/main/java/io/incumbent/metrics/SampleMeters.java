package io.incumbent.metrics;

import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Exposes the latest {@link QueueSample} as gauges. They report NaN if this instance is not the leader or the sample
 * has expired.
 */
@Singleton
class SampleMeters {

    private static final String SIGNALS = "incumbent.queue.signals";

    /** Long enough that a sample expires only after several consecutive samples have been missed. */
    static final Duration MAX_SAMPLE_AGE = Duration.ofSeconds(30);

    private final MeterRegistry registry;
    private final Ticker ticker;
    private volatile Optional<CachedSample> latest = Optional.empty();

    private record CachedSample(QueueSample sample, Deadline expiry) {}

    SampleMeters(MeterRegistry registry, Ticker ticker) {
        this.registry = registry;
        this.ticker = ticker;
        gauge(SIGNALS, sample -> sample.queue().queued(), "state", "queued");
        gauge(SIGNALS, sample -> sample.queue().failed(), "state", "failed");
        gauge(SIGNALS, sample -> sample.queue().processing(), "state", "processing");
        gauge(SIGNALS, sample -> sample.queue().held(), "state", "held");
        gauge(SIGNALS, sample -> sample.queue().dead(), "state", "dead");
        gauge("incumbent.queue.expired.claims", sample -> sample.queue().expiredClaims());
        gauge("incumbent.queue.oldest.due.age", sample -> sample.queue().oldestDueSeconds());
        gauge("incumbent.instances.known", QueueSample::instances);
        gauge("incumbent.instances.stale", QueueSample::stale);
        gauge("incumbent.instances.may.take.over", QueueSample::mayTakeOver);
        gauge("incumbent.connections.demanded", QueueSample::connectionsDemanded);
        gauge("incumbent.connections.available", QueueSample::connectionsAvailable);
    }

    private void gauge(String name, ToDoubleFunction<QueueSample> value, String... tags) {
        Gauge.builder(name, () -> currentSample().map(value::applyAsDouble).orElse(Double.NaN))
                .tags(tags)
                .register(registry);
    }

    /** Returns the latest sample, or empty if there is none or it has expired. */
    Optional<QueueSample> currentSample() {
        long now = ticker.nanos();
        return latest.filter(cached -> !cached.expiry().hasPassed(now)).map(CachedSample::sample);
    }

    void update(QueueSample sample) {
        latest = Optional.of(new CachedSample(sample, Deadline.after(MAX_SAMPLE_AGE, ticker.nanos())));
    }

    void clear() {
        latest = Optional.empty();
    }
}
