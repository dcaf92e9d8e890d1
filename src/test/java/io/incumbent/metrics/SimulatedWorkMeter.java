package io.incumbent.metrics;

import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Optional;

/** Lets the simulation feed the real {@link WorkMeter}, as the {@link Sampler} does. */
public final class SimulatedWorkMeter {

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final WorkMeter meter;

    public SimulatedWorkMeter(Ticker ticker) {
        this.meter = new WorkMeter(registry, ticker, Optional::empty, _ -> false);
    }

    public void sample(WorkSnapshot work) {
        meter.update(work);
    }

    /** Returns the value that the alert reads. */
    public double gauge() {
        return registry.get("incumbent.work.consecutive.failures").gauge().value();
    }

    /** Returns the value that an instance reports to the upgrade hook. */
    public boolean isFailing() {
        return meter.isFailing(Optional.empty());
    }
}
