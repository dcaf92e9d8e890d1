package io.incumbent.quarkus;

import io.incumbent.client.SessionMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Registers the session's metrics. */
@Singleton
@RequiresClass("io.quarkus.micrometer.runtime.MicrometerRecorder")
class MetricsProducer {

    @Produces
    @Singleton
    MeterBinder sessionMetrics(GatedMethods methods) {
        return new SessionMetrics(methods.gate());
    }
}
