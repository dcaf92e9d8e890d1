package io.incumbent.quarkus;

import io.incumbent.client.SessionStatistics;
import io.smallrye.health.api.Wellness;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/** The status is always UP, because probes often use the overall health, and a standby is healthy. */
@Wellness
@Singleton
@RequiresClass("io.quarkus.smallrye.health.runtime.SmallRyeHealthRecorder")
class SessionHealth implements HealthCheck {

    private final SessionStatistics statistics;

    SessionHealth(GatedMethods methods) {
        this.statistics = methods.gate().statistics();
    }

    @Override
    public HealthCheckResponse call() {
        return new HealthCheckResponse("incumbent", HealthCheckResponse.Status.UP, Optional.of(statistics.details()));
    }
}
