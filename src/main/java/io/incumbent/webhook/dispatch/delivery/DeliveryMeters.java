package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.webhook.dispatch.queue.Outcome;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Records the outcomes and durations of the deliveries to one target. */
final class DeliveryMeters {

    private final MeterRegistry registry;
    private final Tags tags;
    private final Timer duration;

    DeliveryMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
        this.duration = registry.timer("incumbent.delivery", tags);
        // Register the counters at zero, because Prometheus would otherwise miss the first increment.
        List.of("completed", "failed", "dead", "given_back").forEach(this::counter);
    }

    void countOutcome(Outcome outcome) {
        counter(outcome.code().toLowerCase(Locale.ROOT)).increment();
    }

    void recordDuration(Duration elapsed) {
        duration.record(elapsed);
    }

    private Counter counter(String outcome) {
        return registry.counter("incumbent.deliveries", tags.and("outcome", outcome));
    }
}
