package io.incumbent.metrics;

import io.incumbent.election.WorkFailure;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.status.WorkHealth;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * Exposes the consecutive failures of the group's work, or NaN without a current sample. Standbys report it too,
 * because a leader whose program fails may exit before it is scraped.
 */
@Singleton
public class WorkMeter {

    private final Ticker ticker;
    private volatile Optional<Sample> latest = Optional.empty();

    private record Sample(double failures, Deadline expiry) {}

    WorkMeter(MeterRegistry registry, Ticker ticker) {
        this.ticker = ticker;
        Gauge.builder("incumbent.work.consecutive.failures", this::value).register(registry);
    }

    void update(WorkSnapshot work) {
        var expiry = Deadline.after(SampleMeters.MAX_SAMPLE_AGE, ticker.nanos());
        latest = Optional.of(new Sample((double) new WorkHealth(work).consecutiveFailures(), expiry));
    }

    /** Returns whether the group's work is failing, according to a current sample. */
    public boolean isFailing() {
        return value() >= WorkFailure.FAILURE_LIMIT;
    }

    private double value() {
        return latest.filter(sample -> !sample.expiry().hasPassed(ticker.nanos()))
                .map(Sample::failures)
                .orElse(Double.NaN);
    }
}
