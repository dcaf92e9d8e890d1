package io.incumbent.metrics;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.status.WorkHealth;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Exposes the consecutive failures of the group's work. Standbys report it too, because a leader whose program fails
 * may exit before it is scraped. Without a current sample, the value is NaN. The exception is a leader whose own work
 * keeps failing: it reports the failure limit, so that alerts also fire while it rides through a PostgreSQL outage.
 */
@Singleton
public class WorkMeter {

    private final Ticker ticker;
    private final Predicate<Term> failsLocally;
    private volatile Optional<Sample> latest = Optional.empty();

    private record Sample(double failures, Deadline expiry) {}

    @Inject
    WorkMeter(MeterRegistry registry, Ticker ticker, Leadership leadership, WorkMonitor work) {
        this(registry, ticker, leadership::term, work::keepsFailing);
    }

    WorkMeter(MeterRegistry registry, Ticker ticker, Supplier<Optional<Term>> ownTerm, Predicate<Term> failsLocally) {
        this.ticker = ticker;
        this.failsLocally = failsLocally;
        Gauge.builder("incumbent.work.consecutive.failures", () -> value(ownTerm.get()))
                .register(registry);
    }

    void update(WorkSnapshot work) {
        var expiry = Deadline.after(SampleMeters.MAX_SAMPLE_AGE, ticker.nanos());
        latest = Optional.of(new Sample((double) new WorkHealth(work).consecutiveFailures(), expiry));
    }

    /**
     * Returns whether the group's work is known to be failing.
     *
     * @param ownTerm the term of this instance, or empty if it is not the leader
     */
    public boolean isFailing(Optional<Term> ownTerm) {
        return value(ownTerm) >= WorkFailure.FAILURE_LIMIT;
    }

    private double value(Optional<Term> ownTerm) {
        var sample = latest;
        if (sample.isPresent() && !sample.get().expiry().hasPassed(ticker.nanos())) {
            return sample.get().failures();
        }
        boolean ownWorkKeepsFailing = ownTerm.isPresent() && failsLocally.test(ownTerm.get());
        return ownWorkKeepsFailing ? WorkFailure.FAILURE_LIMIT : Double.NaN;
    }
}
