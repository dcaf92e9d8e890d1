package io.incumbent.metrics;

import io.incumbent.election.Leadership;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.RideThroughReport;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.util.ArrayList;

/**
 * Exposes whether a failover or a ride-through would work. These gauges need no query, so they remain available when
 * the leader cannot open a connection to count its standbys.
 */
@Singleton
@Startup // Registers the gauges before the first scrape.
class FailoverMeters {

    private final Leadership leadership;
    private final Advertisement advertisement;
    private final MultiGauge storeError;

    FailoverMeters(MeterRegistry registry, Leadership leadership, Advertisement advertisement) {
        this.leadership = leadership;
        this.advertisement = advertisement;
        this.storeError = MultiGauge.builder("incumbent.standby.store.error").register(registry);
        for (var state : RideThroughReport.State.values()) {
            Gauge.builder("incumbent.ride.through.state", () -> rideThroughValue(state))
                    .tag("state", state.code())
                    .register(registry);
        }
    }

    private double rideThroughValue(RideThroughReport.State state) {
        var current = advertisement.rideThrough().state();
        if (current.isEmpty() || leadership.term().isEmpty()) {
            return Double.NaN;
        }
        return current.get() == state ? 1 : 0;
    }

    /** Adds or removes the series of the store error, whose labels depend on the error. */
    void update() {
        var rows = new ArrayList<MultiGauge.Row<?>>();
        var error = advertisement.eligibility().current().storeError();
        if (error.isPresent() && leadership.term().isEmpty()) {
            var labels =
                    Tags.of("store", error.get().store(), "code", error.get().code());
            rows.add(MultiGauge.Row.of(labels, () -> 1));
        }
        storeError.register(rows);
    }
}
