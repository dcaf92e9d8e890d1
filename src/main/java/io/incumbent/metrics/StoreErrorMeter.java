package io.incumbent.metrics;

import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.store.StoreError;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Exposes why this standby cannot use a store. It needs no query, unlike the leader's number of standbys, which is
 * unknown once the leader cannot open a connection either.
 */
@Singleton
class StoreErrorMeter {
    private final Advertisement advertisement;
    private final MultiGauge gauge;

    StoreErrorMeter(MeterRegistry registry, Advertisement advertisement) {
        this.advertisement = advertisement;
        this.gauge = MultiGauge.builder("incumbent.standby.store.error").register(registry);
    }

    void update(boolean isLeader) {
        var error = isLeader ? Optional.<StoreError>empty() : advertisement.storeError();
        var rows = new ArrayList<MultiGauge.Row<?>>();
        error.ifPresent(it -> rows.add(MultiGauge.Row.of(Tags.of("store", it.store(), "code", it.code()), () -> 1)));
        gauge.register(rows);
    }
}
